//! Changes a cluster file: the one given with `--file`, or the active configuration, which is fetched, changed, and
//! applied as by `paceline apply`.
//!
//! Changes by others are never overwritten: the file is applied only if the active configuration is still the one that
//! was fetched. Otherwise, the change is repeated in the new one.

use super::Context;
use super::apply::{FilePlan, check_dry_run, check_environment};
use super::protection::Protections;
use super::run_options::RunOptions;
use super::settle::{ExpectedResult, request_status_once_joined, wait_and_check};
use crate::cluster_file::{ClusterFile, replace_file};
use crate::installed::AgentCheck;
use api::OverrideEdit;
use api::control::{ControlRequest, ControlResponse, Interruption, OutageKind, Refusal};
use client::{CHANGE_TIMEOUT, ChangeResult, Client, Failure};
use config::{Config, Protection, Severity};
use config_edit::{Constraint, EditError, Editor, FileChange};
use screens::render;
use screens::render::text::wrap;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Maximum attempts if the active configuration is changed by others in the meantime.
const TRIES: u32 = 10;

/// Each pause between attempts is longer by this time. Together, they outlast a change that waits for probes.
const PAUSE_STEP: Duration = Duration::from_millis(150);

/// Name of the active configuration in messages.
const ACTIVE_CONFIG: &str = "the active configuration";

/// Options for changing a cluster file.
#[derive(clap::Args, Clone, Debug, Default)]
#[command(next_help_heading = "Change options")]
pub(crate) struct EditOptions {
    /// Change only this cluster file; `-` reads standard input and writes standard output
    #[arg(short, long, value_name = "FILE", conflicts_with = "wait")]
    file: Option<PathBuf>,
    #[command(flatten)]
    pub(super) run: RunOptions,
    /// Skip the checks with agents on this host and with new fence devices
    #[arg(long)]
    force: bool,
}

impl EditOptions {
    /// Returns the options that change only this file.
    pub(super) fn for_file(file: PathBuf, run: RunOptions) -> EditOptions {
        EditOptions { file: Some(file), run, force: false }
    }

    /// Returns `true` if an option is set that needs a cluster file.
    pub(super) fn is_about_file(&self) -> bool {
        self.file.is_some() || self.force
    }

    /// Returns `true` if the running cluster is changed.
    pub(super) fn is_cluster_change(&self) -> bool {
        self.file.is_none() && !self.run.dry_run
    }

    /// Returns `true` if `--force` is set.
    pub(super) fn is_forced(&self) -> bool {
        self.force
    }

    /// Returns the options that show the file to be changed.
    pub(super) fn show_options(&self, json: bool) -> ShowOptions {
        ShowOptions { names: Vec::new(), file: self.file.clone(), json }
    }
}

/// Options for showing a cluster file.
#[derive(clap::Args, Clone, Debug)]
pub(crate) struct ShowOptions {
    /// Names of the entries to show; all if omitted
    names: Vec<String>,
    /// Show this cluster file instead of the active configuration; `-` for standard input
    #[arg(short, long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl ShowOptions {
    /// Prints a part of the file.
    pub(super) fn show(&self, part: config_edit::FilePart, context: &Context<'_>) -> Result<(), Failure> {
        let editor = match part {
            config_edit::FilePart::Properties if self.file.is_none() => active_properties(context)?,
            _ => self.editor(context)?,
        };
        let shown = editor.show(part, &self.names).map_err(edit_failure)?;
        if self.json {
            let mut tables = toml_to_json(&shown)?;
            if part == config_edit::FilePart::Fencing && self.names.is_empty() {
                let levels =
                    config::parse_stored(&editor.to_string()).config.into_iter().flat_map(|config| config.levels);
                tables["levels"] = levels
                    .map(|(node, all)| (node.to_string(), Value::from_iter(all.iter().map(|it| json!(it.devices)))))
                    .collect();
            }
            context.output.json(&tables);
            return Ok(());
        }
        context.output.line(if shown.is_empty() { "nothing is configured" } else { &shown });
        Ok(())
    }

    /// Prints all constraints, or those for the given resources and nodes.
    pub(super) fn show_constraints(&self, context: &Context<'_>) -> Result<(), Failure> {
        let constraints = self.editor(context)?.constraints_of(&self.names).map_err(edit_failure)?;
        let now_ms = std::time::UNIX_EPOCH.elapsed().map_or(0, config::to_millis).cast_signed();
        let has_expired = |it: &Constraint| it.rule().is_some_and(|rule| scheduler::rule::has_expired(&rule, now_ms));
        if self.json {
            let values = constraints.iter().map(|it| {
                let (kind, options) = it.to_toml();
                let (options, expired) = (toml_to_json(&options)?, has_expired(it));
                Ok(json!({ "id": it.id, "kind": kind, "options": options, "text": it.sentence, "expired": expired }))
            });
            context.output.json(&values.collect::<Result<Value, Failure>>()?);
            return Ok(());
        }
        if constraints.is_empty() {
            context.output.line("there are no constraints");
        }
        let width = render::text::max_width(constraints.iter().map(|it| it.id.as_str()), 10, 40);
        for constraint in constraints {
            let mark = if has_expired(&constraint) { " (expired)" } else { "" };
            let id = render::text::cell(&constraint.id, width.max(constraint.id.len()));
            context.output.print(&wrap(&format!("{id}  "), &format!("{}{mark}", constraint.sentence)));
        }
        Ok(())
    }

    fn editor(&self, context: &Context<'_>) -> Result<Editor, Failure> {
        let text = match &self.file {
            Some(path) => ClusterFile::read(path)?.text,
            None => context.connect()?.request_config_text()?.0,
        };
        Editor::parse(&text).map_err(edit_failure)
    }
}

/// Returns the active configuration, with a maintenance mode that a command has set.
fn active_properties(context: &Context<'_>) -> Result<Editor, Failure> {
    let mut client = context.connect()?;
    let mut editor = Editor::parse(&client.request_config_text()?.0).map_err(edit_failure)?;
    if client.request_status()?.protections.contains(&Protection::MaintenanceMode) {
        let mode = FileChange::SetProperties(vec!["maintenance-mode=true".to_owned()]);
        editor.apply_change(&mode).map_err(edit_failure)?;
        context.output.note("a command has set maintenance-mode, outside the cluster file");
    }
    Ok(editor)
}

/// Change, with the command line that requested it.
pub(super) struct EditRequest<'a> {
    /// `None` if all settings of the command are ignored.
    change: Option<FileChange>,
    /// Words of the command line. Resources that they name can be interrupted without confirmation.
    words: Vec<String>,
    how: &'a EditOptions,
}

/// Makes a change in a file or in the running cluster.
pub(super) fn edit_config(
    make: impl FnOnce(Vec<String>) -> FileChange,
    words: Vec<String>,
    how: &EditOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let mut change = make(words.clone());
    let change = super::pcs::translate_change(&mut change, context.output)?.then_some(change);
    let asked = EditRequest { change, words, how };
    match &how.file {
        Some(path) => asked.change_file(path, context),
        None => asked.change_with_overrides(context).inspect(|()| asked.report_unmanaged(context)),
    }
}

impl EditRequest<'_> {
    /// Returns the text with the change.
    fn edit_text(&self, text: &str, context: &Context<'_>) -> Result<String, Failure> {
        let mut editor = Editor::parse(text).map_err(edit_failure)?;
        self.change.iter().try_for_each(|change| editor.apply_change(change)).map_err(edit_failure)?;
        editor.notes().iter().for_each(|note| context.output.note(note));
        Ok(editor.to_string())
    }

    /// Checks the changed file. Problems that existed before are not reported again.
    fn check_result(
        &self,
        old: &ClusterFile,
        new: String,
        shown: &str,
        context: &Context<'_>,
    ) -> Result<ClusterFile, Failure> {
        let mut file = ClusterFile::from_text(shown, new);
        if self.how.file.is_none() {
            file.accept_leftovers(|| context.connect());
        }
        let is_understood = file.parsed.config.is_some();
        if !self.how.force {
            let may_run = self.how.is_cluster_change() && context.place.is_this_host();
            let depth = if may_run { AgentCheck::Parameters } else { AgentCheck::Descriptions };
            file.check_with_agents(old.parsed.config.as_ref(), depth);
        }
        let known: BTreeSet<&str> = old.parsed.problems.iter().map(|problem| problem.message.as_str()).collect();
        file.parsed.problems.retain(|problem| !known.contains(problem.message.as_str()));
        if file.parsed.problems.iter().any(|problem| problem.severity == Severity::Error) {
            // If the text itself is valid, the error comes from an agent.
            let hint = if is_understood {
                "to skip the agent's check, add --force"
            } else {
                "the invalid lines are shown above"
            };
            file.check(context.output).map_err(|_| {
                Failure::refused(format!("nothing was changed: {shown} would become invalid")).hint(hint)
            })?;
        }
        Ok(file)
    }

    fn change_file(&self, path: &Path, context: &Context<'_>) -> Result<(), Failure> {
        let old = ClusterFile::read(path)?;
        let is_stream = path == Path::new("-");
        let new = self.edit_text(&old.text, context)?;
        let file = self.check_result(&old, new, &old.shown, context)?;
        if is_stream && !self.how.run.dry_run {
            context.output.print(&file.text);
            return Ok(());
        }
        if file.text == old.text {
            context.output.line("nothing changed: already up to date");
            return Ok(());
        }
        if let (Some(before), Some(after)) = (&old.parsed.config, &file.parsed.config) {
            let differences = config::diff(before, after);
            differences.iter().for_each(|difference| context.output.print(&wrap("  ", difference)));
        }
        if self.how.run.dry_run {
            context.output.line(&format!("{} would change", old.shown));
            return Ok(());
        }
        replace_file(path, &file.text)
            .map_err(|error| Failure::refused(format!("cannot write {}", old.shown)).because(error))?;
        context.output.line(&format!("changed {0}; next: paceline apply {0}", old.shown));
        Ok(())
    }

    /// After `resource manage`, names the resources that are still unmanaged for another reason.
    fn report_unmanaged(&self, context: &Context<'_>) {
        if !matches!(self.change, Some(FileChange::Manage(_))) || self.how.run.dry_run {
            return;
        }
        let Ok(summary) = context.connect().and_then(|mut client| client.request_status()) else {
            return context.output.note("the change is stored. To see whether it has taken effect: paceline status");
        };
        let parts = self.words.iter().flat_map(|name| super::wait::find_parts(&summary, name)).flatten();
        for name in parts.filter(|it| !it.managed).map(|it| &it.name) {
            context.output.note(&format!("{name} is still unmanaged. To see why: paceline explain {name}"));
        }
    }

    /// Changes the running cluster. Protections begin before a change of its file, and end after it.
    fn change_with_overrides(&self, context: &Context<'_>) -> Result<(), Failure> {
        let client = &mut context.connect()?;
        let Some(change) = self.change.clone().filter(Protections::concern) else {
            return self.change_cluster(client, context);
        };
        let (config, (text, _)) = (client.request_config()?, client.request_config_text()?);
        // An invalid word must not leave a part of the command done.
        Editor::parse(&text).and_then(|mut editor| editor.apply_change(&change)).map_err(edit_failure)?;
        let (begin, change, end) = Protections::split(change, &config, &client.request_status()?.protections);
        if self.how.run.dry_run && change.is_some() && (begin.is_some() || end.is_some()) {
            context.output.note("this changes an override and the cluster file; each preview shows only its part");
        }
        let config = Some(config);
        let named = self.named_resources([&config, &None]);
        let send = |client: &mut Client, edit: OverrideEdit, wait: bool| {
            let (done, request) = (edit.to_string(), ControlRequest::Override { edit });
            if self.how.run.dry_run {
                return super::outage::show_preview(client, &request, context);
            }
            let yes = self.how.run.yes;
            let preview = super::outage::confirm_command(client, &request, yes, context)?;
            super::outage::report_outages(&preview.outages, context);
            let stops_others = super::outage::confirm_others(client, &preview, |it| named.contains(it), yes)?;
            let expected =
                ExpectedResult::Changed { names: named.iter().map(|&it| it.to_owned()).collect(), stops_others };
            context.request_change_with(client, &request, &done, wait.then_some(expected))
        };
        let mut how = self.how.clone();
        how.run.wait &= end.is_none();
        begin.map_or(Ok(()), |edit| send(client, edit, how.run.wait && change.is_none()))?;
        if change.is_some() {
            EditRequest { change, words: self.words.clone(), how: &how }.change_cluster(client, context)?;
        }
        end.map_or(Ok(()), |edit| send(client, edit, self.how.run.wait))
    }

    /// Returns the error for a user who gets only a masked file. A preview would take each mask for a new value.
    fn refuse_masked(&self, client: &mut Client, request: ControlRequest) -> Failure {
        if self.how.run.dry_run {
            return Failure::refused(
                "cannot preview this change: the cluster file has values that only admins may read",
            )
            .hint("run it as an admin, or preview a file of your own: paceline apply FILE --dry-run");
        }
        // The daemon refuses a masked file from anyone, and names the missing role.
        client.request(&request, CHANGE_TIMEOUT).map_or_else(|failure| failure, |reply| Failure::unexpected(&reply))
    }

    fn change_cluster(&self, client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
        let before =
            if self.how.run.wait && !self.how.run.dry_run { Some(request_status_once_joined(client)?) } else { None };
        for attempt in 0..TRIES {
            std::thread::sleep(PAUSE_STEP * attempt);
            let (text, base) = client.request_config_text()?;
            if config::is_masked(&text) {
                return Err(self.refuse_masked(client, ControlRequest::edit(text, base)));
            }
            let old = ClusterFile::from_stored(ACTIVE_CONFIG, text);
            let new = self.edit_text(&old.text, context)?;
            if new == old.text {
                context.output.line("nothing changed: already up to date");
                let names = self.named_resources([&old.parsed.config, &None]).into_iter().map(str::to_owned).collect();
                let expected = ExpectedResult::Changed { names, stops_others: false };
                return before.map_or(Ok(()), |before| wait_and_check(client, context, &expected, &before));
            }
            let file = self.check_result(&old, new, ACTIVE_CONFIG, context)?;
            // In a sandbox, the text must be adapted again only if nodes, addresses or fence devices changed.
            let text = if has_same_nodes(&old, &file) {
                file.check(context.output)?;
                file.text.clone()
            } else {
                file.text_for_daemon(client, context.output)?
            };
            let plan = FilePlan::request(client, text.clone())?;
            let FilePlan { differences, preview, stopped, .. } = &plan;
            if self.how.run.dry_run {
                context.output.print(&render::plan::format_plan(differences, preview, stopped, context.output.paint));
                return check_dry_run(
                    client,
                    (&text, file.valid_config(context.output)?),
                    &plan,
                    self.how.force,
                    context,
                );
            }
            super::outage::confirm_preview(client, preview, self.how.run.yes, context)?;
            if preview.roll_out_ms.is_some() {
                let describe = |it: &Interruption| {
                    format!("{} is interrupted ({})", it.resource, render::plan::format_downtime(it))
                };
                preview.interruptions.iter().for_each(|it| context.output.note(&describe(it)));
            }
            super::outage::report_outages(&preview.outages, context);
            let named = self.named_resources([&old.parsed.config, &file.parsed.config]);
            // The name of its group or neighbor is no reason for a new resource to end a service.
            let is_lost = |name: &str| {
                matches!(self.change, Some(FileChange::CreateResource(_)))
                    && preview.outages.iter().any(|it| it.kind == OutageKind::Stops && it.resource.as_str() == name)
            };
            let has_others = super::outage::confirm_others(
                client,
                preview,
                |it| named.contains(it) && !is_lost(it),
                self.how.run.yes,
            )?;
            if !self.how.force {
                check_environment(
                    client,
                    (&text, file.valid_config(context.output)?),
                    &plan,
                    AgentCheck::Parameters,
                    context,
                )?;
            }
            let expected = ExpectedResult::Changed {
                names: named.into_iter().map(str::to_owned).collect(),
                stops_others: has_others,
            };
            match client.request(&ControlRequest::edit(text, base), CHANGE_TIMEOUT)? {
                ControlResponse::Done { revision, changed, only_copy } => {
                    differences.iter().for_each(|difference| context.output.print(&wrap("  ", difference)));
                    let storage = ChangeResult { revision, changed, only_copy }.describe_storage();
                    let storage = if only_copy { format!(", and {storage}") } else { String::new() };
                    if let (Some(old), Some(new)) = (&old.parsed.config, &file.parsed.config) {
                        crate::units::note_released_units(old, new, context.output);
                    }
                    context.output.line(&format!("active as configuration {revision}{storage}"));
                    return before.map_or(Ok(()), |before| wait_and_check(client, context, &expected, &before));
                }
                ControlResponse::Refused { kind: Refusal::Conflict, .. } => {
                    context.output.note("another change came first: trying again");
                }
                other => return Err(Failure::unexpected(&other)),
            }
        }
        Err(Failure::refused(format!("nothing was changed: other changes came first in {TRIES} attempts"))
            .hint("to see other changes: paceline events; then try again"))
    }

    /// Returns the resources that the command line names, including members of groups and cloned resources.
    fn named_resources<'c>(&self, configs: [&'c Option<Config>; 2]) -> BTreeSet<&'c str> {
        let resources = configs.into_iter().flatten().flat_map(|config| &config.written.resources);
        let all = resources.flat_map(|resource| resource.with_contents());
        let named = all.filter(|resource| self.words.contains(&resource.id));
        named.flat_map(|resource| resource.with_contents()).map(|resource| resource.id.as_str()).collect()
    }
}

/// Returns `true` if two files have the same cluster options, nodes, addresses, fence devices and levels.
fn has_same_nodes(one: &ClusterFile, other: &ClusterFile) -> bool {
    let configs = one.parsed.config.as_ref().zip(other.parsed.config.as_ref());
    configs.is_some_and(|(one, other)| {
        one.has_same_ring(other) && one.devices == other.devices && one.levels == other.levels
    })
}

pub(super) fn toml_to_json(text: &str) -> Result<Value, Failure> {
    toml::from_str(text).map_err(|error| Failure::refused("the cluster file is not valid TOML").because(error))
}

fn edit_failure(error: EditError) -> Failure {
    let failure = Failure::refused(error.message);
    match error.hint {
        Some(hint) => failure.hint(hint),
        None => failure,
    }
}
