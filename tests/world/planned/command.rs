//! Random commands, each with the previews that the command line shows for it.

use super::PlannedWork;
use super::file::{APP, PlannedFile, SERVICES, host_name};
use crate::cluster::MACHINES;
use api::OverrideEdit;
use api::control::{ControlRequest, PreviewCommand, RebootAction};
use config::{JobId, NodeId, NodeMode, ResourceId, TargetRole};

#[derive(Clone, Debug)]
pub(super) struct Command {
    pub(super) previews: Vec<ControlRequest>,
    pub(super) request: ControlRequest,
    /// Host that must get the request.
    pub(super) host: Option<usize>,
    /// File that the command applies.
    pub(super) file: Option<PlannedFile>,
}

impl Command {
    fn new(previews: impl IntoIterator<Item = PreviewCommand>, request: ControlRequest) -> Command {
        let previews = previews.into_iter().map(|command| ControlRequest::Preview { command }).collect();
        Command { previews, request, host: None, file: None }
    }

    fn with_dry_run(request: ControlRequest) -> Command {
        Command { previews: vec![request.clone().into_dry_run()], request, host: None, file: None }
    }

    fn edit(edit: OverrideEdit) -> Command {
        Command::with_dry_run(ControlRequest::Override { edit })
    }

    fn apply(file: PlannedFile) -> Command {
        let previews = vec![ControlRequest::Plan { text: file.text() }];
        Command { previews, request: ControlRequest::apply(file.text(), None), host: None, file: Some(file) }
    }

    fn cleanup(name: Option<&str>) -> Command {
        let resource = name.map(|it| ResourceId::new(it).expect("a valid name"));
        Command::with_dry_run(ControlRequest::Cleanup { resource, node: None })
    }

    pub(super) fn cancel_reboots() -> Command {
        Command::with_dry_run(ControlRequest::Reboot { action: RebootAction::Cancel })
    }
}

fn node_id(host: usize) -> NodeId {
    NodeId::new(host_name(host)).expect("names in the simulation are valid")
}

impl PlannedWork {
    /// Draws a command. While a node reboots or leaves (`!is_complete`), operators change no overrides.
    pub(super) fn draw_command(&mut self, is_at_rest: bool, is_complete: bool) -> Command {
        let (rng, mut file) = (&mut self.rng, self.file.clone());
        let (host, service) = (file.hosts[rng.usize(..file.hosts.len())], rng.usize(..SERVICES.len()));
        let (node, resource) = (node_id(host), ResourceId::new(SERVICES[service]).expect("a valid name"));
        let (edit, undo) = match rng.u32(..if is_complete { 22 } else { 7 }) {
            0..=1 if self.truth.is_some() => return Command::cleanup(None),
            0..=1 => {
                return Command::new([], ControlRequest::RunJob { job: JobId::new("backup").expect("a valid name") });
            }
            2..=5 => {
                // A new member may restart all instances at once, so no roll-out could contain a bad release.
                let is_added = service % 2 == APP && !file.releases[APP].is_bad() && file.add_sidecar(rng);
                if is_added && rng.bool() {
                    return Command::apply(file);
                }
                let is_bad = is_at_rest && !is_added && !self.announced.has_fault(service) && rng.bool();
                file.releases[service % 2] = file.releases[service % 2].next(is_bad, rng);
                return Command::apply(file);
            }
            6 if is_complete || file.is_in_maintenance => {
                file.is_in_maintenance ^= true;
                return Command::apply(file);
            }
            6..=8 => return Command::with_dry_run(ControlRequest::Restart { resource: resource.into() }),
            9..=11 => {
                rng.shuffle(&mut file.hosts);
                let nodes: Vec<NodeId> = file.hosts[rng.usize(..2)..].iter().map(|host| node_id(*host)).collect();
                let previews: Vec<_> = nodes.iter().map(|node| PreviewCommand::Reboot(node.clone())).collect();
                return Command::new(
                    previews,
                    ControlRequest::Reboot { action: RebootAction::Start { nodes, command: None } },
                );
            }
            12 if host < MACHINES.len() => {
                let previews = vec![ControlRequest::Leave { nodes: [node].into(), hold: false }.into_dry_run()];
                return Command { previews, request: ControlRequest::Shutdown, host: Some(host), file: None };
            }
            13..=15 if let Some(undo) = self.undo.pop_front() => return undo,
            16 => {
                // The address follows the whole group. It would rightly stay with the members before a disabled one.
                let is_group = service == APP && !file.members.is_empty();
                let resource = if is_group { ResourceId::new("pod").expect("a valid name") } else { resource };
                let set = |role| OverrideEdit::TargetRole { resource: resource.clone(), role };
                (set(Some(TargetRole::Stopped)), set(None))
            }
            17..=18 => (
                OverrideEdit::MoveOnce { resource: resource.clone(), to: node },
                OverrideEdit::Move { resource, to: None },
            ),
            number => {
                let set = |mode| OverrideEdit::Node { node: node.clone(), mode };
                (set(Some(if number == 19 { NodeMode::Maintenance } else { NodeMode::Standby })), set(None))
            }
        };
        self.undo.push_back(Command::edit(undo));
        Command::edit(edit)
    }

    /// Returns the command that replaces bad releases and ends the maintenance mode, if one is needed.
    pub(super) fn draw_repair(&mut self) -> Option<Command> {
        let releases = self.file.releases.map(|it| if it.is_bad() { it.next(false, &mut self.rng) } else { it });
        let is_needed = self.file.is_in_maintenance || releases != self.file.releases;
        if let Some(truth) = self.truth.as_mut().filter(|_| !is_needed) {
            truth.failing_start = None;
            if std::mem::take(&mut truth.needs_cleanup) {
                self.undo.extend([None, Some("datas"), Some("apps")].map(Command::cleanup));
            }
        }
        is_needed.then(|| Command::apply(PlannedFile { releases, is_in_maintenance: false, ..self.file.clone() }))
    }
}
