//! Checks the clone around a built-in kind whose safety needs [one primary](crate::Shape::OnePrimary).

use super::Check;
use crate::built_in::WITHOUT_STANDBY;
use crate::constraint::LocationPreference;
use crate::meta::MetaAttributes;
use crate::position::ConfigPart;
use crate::written::{Resource, ResourceKind, certainly_applies, possible_values};

impl Check<'_, '_, '_> {
    pub(super) fn check_primaries(&mut self) {
        let written = &self.config.written;
        for (name, _) in self.config.resources.iter().filter(|(_, agent)| agent.has_one_primary()) {
            let Some(around) = written.chain(name.as_str()) else { continue };
            let is_always = |holds: fn(&MetaAttributes) -> Option<bool>, default| {
                possible_values(written, &around[..1], holds).into_iter().all(|it| it.unwrap_or(default))
            };
            let has_choice =
                around.iter().flat_map(|it| &it.params).flat_map(|it| &it.values).any(|it| it.name == WITHOUT_STANDBY);
            let (message, hint) = if !matches!(around[0].kind, ResourceKind::Clone(_))
                || !is_always(|it| it.promotable, false)
            {
                ("needs `replicas`, or a promotable clone", "write replicas = 3".to_owned())
            } else if !(is_always(|it| Some(it.promoted_max? <= 1), true)
                && is_always(|it| Some(it.clone_node_max? <= 1), true)
                && is_always(|it| Some(!it.globally_unique?), true))
            {
                (
                    "can only have one primary, and one instance on each node",
                    "remove `promoted-max`, `replicas-per-node` and `globally-unique`".to_owned(),
                )
            } else if !has_choice
                && (self.count_allowed_nodes(&around) < 3 || !is_always(|it| Some(it.clone_max? >= 3), true))
            {
                let hint = "with \"wait\", writes stop until a standby is back; with \"continue\", they are lost if the \
                            disk of the primary then fails";
                ("has fewer than three instances, so it needs the parameter `without_standby`", hint.to_owned())
            } else {
                continue;
            };
            self.report.error(
                self.spots.position(&ConfigPart::Resource(name.clone())),
                format!("`{name}` {message}"),
                Some(hint),
            );
        }
    }

    /// Returns the number of members that the cluster file does not certainly ban a resource from.
    fn count_allowed_nodes(&self, around: &[&Resource]) -> usize {
        let locations = self.config.written.constraints.locations.iter();
        let own = locations.filter(|it| it.role.is_none() && certainly_applies(&it.subject, around));
        let is_banned = |node: &str| {
            own.clone().any(
                |it| matches!(&it.preference, LocationPreference::Node(it) if it.node == node && it.score.is_never()),
            )
        };
        self.config.ring_nodes().filter(|node| !node.is_vote_only() && !is_banned(node.name.as_str())).count()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_database_needs_one_primary_and_a_choice_for_two_instances() {
        let nodes = String::from_iter((1..4).map(|at| format!("nodes.n{at}.addresses = [\"10.0.0.{at}\"]\n")));
        let file = format!(
            "cluster.name = \"x\"\n{nodes}resources.pg.agent = \"postgresql\"\n[clones.db]\nresource = \"pg\"\n"
        );
        for (options, expected) in [
            ("", Some("or a promotable clone")),
            ("promotable = true", None),
            ("promotable = true\npromoted-max = 2", Some("one primary")),
            ("promotable = true\nreplicas = 2", Some("without_standby")),
            ("promotable = true\navoid = \"n3\"", Some("without_standby")),
            ("promotable = true\navoid = \"n3\"\n[resources.pg.params]\nwithout_standby = \"wait\"", None),
        ] {
            let problems = crate::parse(&format!("{file}{options}")).problems;
            let error = problems.iter().find(|it| it.severity == crate::Severity::Error).map(|it| &it.message);
            assert!(
                expected.map_or(error.is_none(), |text| error.is_some_and(|it| it.contains(text))),
                "{options}: {error:?}"
            );
        }
        let mistyped = format!("cluster.name = 'x'\n{nodes}resources.pg = {{ agent = 'postgresql', replicas = '3' }}");
        let problems = crate::parse(&mistyped).problems;
        assert!(problems.iter().all(|it| !it.message.contains("without_standby")), "{problems:?}");
    }
}
