//! Checks of applications in containers: their data must move with them, and a group must not undo `wait-for`.

use super::Check;
use super::pair::{collect_aliases, resolve_members, resolve_name};
use crate::agent::{AgentRef, Service};
use crate::constraint::{OrderAction, OrderKind};
use crate::mount::is_within;
use crate::written::{Resource, ResourceKind};
use std::collections::{BTreeMap, BTreeSet};

/// Resources that each resource needs directly.
#[derive(Default)]
struct Needs<'c>(BTreeMap<&'c str, Vec<&'c str>>);

impl<'c> Needs<'c> {
    fn add(&mut self, resource: &'c str, needed: &'c str) {
        self.0.entry(resource).or_default().push(needed);
    }

    /// Returns a resource with all that it needs. A needed group or clone stands for its contents.
    fn of(&self, name: &'c str, chains: &BTreeMap<&'c str, Vec<&'c Resource>>) -> BTreeSet<&'c str> {
        let (mut found, mut next) = (BTreeSet::from([name]), vec![name]);
        while let Some(name) = next.pop() {
            let around = chains.get(name).into_iter().flatten().filter_map(|it| self.0.get(it.id.as_str()));
            let needed = around.flatten().filter_map(|it| chains.get(it)?.last()).flat_map(|it| it.with_contents());
            next.extend(needed.map(|it| it.id.as_str()).filter(|it| found.insert(it)));
        }
        found
    }
}

impl<'c> Check<'c, '_, '_> {
    /// Reports directories and volumes that would stay behind when their container moves.
    pub(super) fn check_container_data(&mut self) {
        if self.spots.data.is_empty() || self.report.has_broken_lines() {
            return;
        }
        let tops = &self.config.written.resources;
        let parts = || tops.iter().flat_map(|top| top.with_contents().into_iter().map(move |it| (top, it)));
        let chains = BTreeMap::from_iter(parts().filter_map(|(top, it)| Some((it.id.as_str(), top.chain(&it.id)?))));
        let disks = Vec::from_iter(parts().filter_map(|(_, it)| Some((it.id.as_str(), mount_point(it)?))));
        let (with, after) = self.find_needs();
        for (name, source, span) in &self.spots.data {
            let Some(around) = chains.get(name.as_str()) else { continue };
            let (with, after) = (with.of(name, &chains), after.of(name, &chains));
            let above = || disks.iter().filter(|(_, directory)| is_within(source, directory));
            let deepest = above().map(|(_, directory)| directory.len()).max();
            let mut disks = above().filter(|(_, it)| Some(it.len()) == deepest).map(|(disk, _)| *disk);
            let (message, hint) = match disks.clone().next() {
                _ if disks.any(|disk| with.contains(disk) && after.contains(disk)) => continue,
                Some(disk) => (
                    format!("`{name}` could start although `{disk}` has not mounted {source}"),
                    format!("add with = [\"{disk}\"] and after = [\"{disk}\"] to `{}`", around[0].id),
                ),
                None if !self.may_move(around, &with) => continue,
                None => (
                    format!("{source} would stay behind when `{name}` moves to another node"),
                    format!(
                        "put it below `mount` of a [volumes.NAME]; or write shared-mounts = [{source:?}] if all nodes \
                         have the same data, or disposable-mounts = [{source:?}] if it may be lost"
                    ),
                ),
            };
            self.report.reject_new(span.clone(), message, Some(hint));
        }
    }

    /// Returns `false` if a resource has one node, or if each of its nodes has an instance of its own.
    fn may_move(&self, around: &[&Resource], primaries: &BTreeSet<&str>) -> bool {
        let each = primaries.iter().map(|name| self.config.allowed_nodes(name));
        let nodes = each.reduce(|common, nodes| &common & &nodes).unwrap_or_default().len();
        let options = || around[0].meta.iter().map(|set| &set.values);
        let is_everywhere = matches!(around[0].kind, ResourceKind::Clone(_))
            && options().all(|it| it.globally_unique != Some(true) && it.clone_max.is_none_or(|it| it >= nodes as i64));
        nodes > 1 && !is_everywhere
    }

    /// Returns the mandatory colocations and orders, including those of groups.
    fn find_needs(&self) -> (Needs<'c>, Needs<'c>) {
        let (written, mut with, mut after) = (&self.config.written, Needs::default(), Needs::default());
        let colocations = &written.constraints.colocations;
        for pair in
            self.pairs().iter().filter(|it| it.score.is_mandatory() && colocations[it.rule].node_attribute.is_none())
        {
            with.add(pair.dependent, pair.primary);
        }
        for group in written.resources.iter().flat_map(Resource::with_contents) {
            for pair in group.parts().windows(2) {
                with.add(&pair[1].id, &pair[0].id);
                group.is_ordered_group().then(|| after.add(&pair[1].id, &pair[0].id));
            }
        }
        let aliases = collect_aliases(written);
        for order in written.constraints.orders.iter().filter(|it| it.kind == OrderKind::Mandatory) {
            let mut steps = vec![resolve_name(&order.first, &aliases), resolve_name(&order.then, &aliases)];
            for set in &order.sets {
                let members = resolve_members(set, &aliases);
                steps.extend(members.chunks(if set.sequential { 1 } else { members.len().max(1) }).map(<[_]>::to_vec));
            }
            for pair in steps.windows(2).filter(|_| order.first_action != OrderAction::Stop) {
                pair[1].iter().for_each(|then| pair[0].iter().for_each(|first| after.add(then, first)));
            }
        }
        (with, after)
    }

    /// Warns about optional orders between members of a group, whose own order is mandatory.
    pub(super) fn check_optional_orders(&mut self) {
        let written = &self.config.written;
        let orders = written.constraints.orders.iter().zip(&self.spots.orders);
        for (order, span) in orders.filter(|(it, _)| it.kind == OrderKind::Optional) {
            let around = written.chain(&order.then).unwrap_or_default();
            if let [.., group, _] = around[..]
                && group.is_ordered_group()
                && group.parts().iter().any(|it| it.id == order.first)
            {
                let message = format!("`{}` still restarts with `{}`, because of their group", order.then, order.first);
                self.report.warning(span.clone(), message, Some(format!("add meta.ordered = false to `{}`", group.id)));
            }
        }
    }
}

/// Returns the directory at which a resource mounts a file system.
fn mount_point(resource: &Resource) -> Option<String> {
    match resource.agent()? {
        agent if agent.is_volume() => Some(resource.volume()?.mount.to_owned()),
        AgentRef::Ocf { kind, .. } if kind == "Filesystem" => {
            resource.params.iter().flat_map(|set| &set.values).find(|it| it.name == "directory")?.value.clone()
        }
        // systemd names the unit after the path.
        AgentRef::Service(Service::Unit(unit)) => {
            Some(format!("/{}", unit.strip_suffix(".mount")?.replace('-', "/").replace("\\x2d", "-")))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    const DISK: &str = "[resources.disk]\nagent = 'ocf:heartbeat:Filesystem'\nparams.directory = '/srv/shop/'\n";

    /// Returns the problems of a file with the container `app`, except those of the cluster.
    fn problems(app: &str) -> String {
        let nodes =
            "[nodes]\na.addresses = ['a']\nb.addresses = ['b']\nc = { addresses = ['c'], role = 'vote-only' }\n";
        let text = format!("cluster.name = 't'\n{nodes}[resources.app]\nimage = 'app'\n{app}");
        let problems = crate::parse(&text).problems.into_iter().map(|it| it.message);
        problems.filter(|it| !it.contains("fenc")).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn data_on_one_node_is_refused() {
        for (app, source) in [
            ("mounts = ['git:/data']", "git"),
            ("mounts = ['/srv/site:/www:ro']", "/srv/site"),
            ("mounts = ['/etc/shop:/etc/shop']", "/etc/shop"),
            ("mounts = ['/run/../srv:/data']", "/run/../srv"),
            ("mounts = ['/srv/a:/a', '/srv/ab:/b']\nshared-mounts = ['/srv/a']", "/srv/ab"),
            ("engine-options = ['-v', 'git:/data']", "git"),
            ("engine-options = ['--mount=type=volume,src=git,dst=/data']", "git"),
            ("mounts = ['/srv/{replica}:/data']\nreplicas = 2", "/srv/{replica}"),
            ("mounts = ['git:/data']\nprefer.a = 'mandatory'", "git"),
            ("mounts = ['git:/data']\n[clones.all]\nresource = 'app'\nreplicas = 1", "git"),
            (&format!("mounts = ['/srv/shop2:/data']\n{DISK}[groups.g]\nmembers = ['disk', 'app']"), "/srv/shop2"),
        ] {
            assert_eq!(problems(app), format!("{source} would stay behind when `app` moves to another node"), "{app}");
        }
    }

    #[test]
    fn data_may_be_marked_or_stay_with_its_container() {
        for app in [
            "mounts = ['git:/data', '/cache']\ndisposable-mounts = ['git', '/cache']",
            "mounts = ['/nfs/a/b:/data']\nshared-mounts = ['/nfs']",
            "mounts = ['/etc/localtime:/etc/localtime:ro', '/var/run/docker.sock:/s', '${secret:key}:/key']",
            "mounts = ['git:/data']\navoid = ['b']",
            "mounts = ['git:/data']\nwith = ['x']\n[resources.x]\nrun = 'x'\navoid = ['a']",
            "mounts = ['git:/data']\nprefer.a = 1\n[properties]\nsymmetric-cluster = false",
            "mounts = ['git:/data']\n[clones.all]\nresource = 'app'",
        ] {
            assert_eq!(problems(app), "", "{app}");
        }
        assert_eq!(problems("mounts = ['/data']\navoid = ['b']"), "/data would be empty at each start");
        assert!(problems("mounts = ['git:/data']\nshared-mounts = ['git']").contains("cannot be shared"));
        assert_eq!(problems("shared-mounts = ['/nfs']"), "`app` mounts nothing from \"/nfs\"");
    }

    #[test]
    fn a_file_system_must_be_mounted_on_the_same_node_and_before() {
        let problems = |rest: &str| problems(&format!("mounts = ['/srv/shop/data:/data']\n{rest}"));
        for right in [
            format!("with = ['disk']\nafter = ['disk']\n{DISK}"),
            format!("{DISK}[resources.x]\nrun = 'x'\n[groups.g]\nmembers = ['disk', 'x', 'app']"),
            format!("{DISK}[groups.d]\nmembers = ['disk']\n[groups.g]\nmembers = ['app']\nwith = ['d']\nafter = ['d']"),
            format!("with = ['disk']\n{DISK}[[order]]\nsets = [{{ members = ['disk', 'app'] }}]"),
            "with = ['disk']\nafter = ['disk']\n[resources.disk]\nagent = 'systemd:srv-shop.mount'".to_owned(),
        ] {
            assert_eq!(problems(&right), "", "{right}");
        }
        for wrong in [
            DISK.to_owned(),
            format!("with = ['disk']\nwait-for = ['disk']\n{DISK}"),
            format!("after = ['disk']\n{DISK}"),
            format!("{DISK}[groups.g]\nmembers = ['app', 'disk']"),
            format!("{DISK}[groups.g]\nmembers = ['disk', 'app']\nmeta.ordered = false"),
        ] {
            assert_eq!(problems(&wrong), "`app` could start although `disk` has not mounted /srv/shop/data", "{wrong}");
        }
    }

    #[test]
    fn wait_for_needs_a_group_without_an_order() {
        let group = "wait-for = ['x']\n[resources.x]\nimage = 'x'\n[groups.g]\n";
        let ordered = problems(&format!("{group}members = ['x', 'app']"));
        assert_eq!(ordered, "`app` still restarts with `x`, because of their group");
        assert_eq!(problems(&format!("{group}members = ['app', 'x']\nmeta.ordered = false")), "");
    }

    #[test]
    fn secrets_can_be_parts_of_variables_only() {
        assert_eq!(problems("args = ['--save', '']\nenv.URL = '${secret:user}:${file:/key}@db'"), "");
        assert_eq!(problems("args = ['--key=${secret:key}']"), "a secret cannot be used here");
        assert!(problems("env.URL = 'x${command:cat /key}'").contains("a command must be the whole value"));
        assert!(problems("[resources.x]\nrun = 'x'\nenv.URL = 'x${secret:key}'").contains("cannot contain a secret"));
    }
}
