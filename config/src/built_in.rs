//! Kinds of service whose agent is a part of the program `paceline`. Each is a row of [`BUILT_IN`], in a file of its
//! own, and a package in `agents/`. All other code reads the row, and does not know its name.

mod postgresql;
#[cfg(test)]
mod toy;
mod volume;

use crate::agent::AgentRef;
use crate::option::Opt;
use crate::parse::Fields;
use crate::report::Report;

/// Provider of the OCF agents of these kinds. Cluster files name them without it.
pub const OWN_PROVIDER: &str = "paceline";

/// All built-in kinds of service.
pub static BUILT_IN: &[BuiltIn] = &[
    postgresql::ROW,
    volume::ROW,
    #[cfg(test)]
    toy::ROW,
];

/// Kind of service that needs no outside agent.
#[derive(Debug)]
pub struct BuiltIn {
    /// Value of `agent` in the cluster file.
    pub name: &'static str,
    /// Number and roles of the instances.
    pub shape: Shape,
    /// `true` if the agent cannot run on a remote node.
    pub(crate) needs_member: bool,
    /// Options of a resource that are valid only for this kind.
    pub(crate) options: &'static [Opt],
    /// Reports wrong values of these options.
    pub(crate) check: fn(&Fields<'_>, &mut Report<'_>),
    /// Converts these options to parameters of the agent.
    pub(crate) parameters: fn(&Fields<'_>) -> Vec<DerivedParameter>,
    /// Texts for the risks that the agent reports. It sends only values, so no node can invent a remedy.
    pub risks: &'static [RiskText],
    /// Prefixes of the attributes in which the agent publishes values that change all the time.
    pub measurements: &'static [&'static str],
    /// Noun for what a promotion can lose, if the agent reports that. Its name follows.
    pub promotion_loss: &'static str,
}

/// Number and roles of the instances of a built-in kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// One instance.
    Single,
    /// Any number of equal instances.
    Replicas,
    /// One primary, whose writes a standby confirms. With fewer than three instances, the file must set
    /// [`WITHOUT_STANDBY`].
    OnePrimary,
    /// An instance on each member. Two of them have a copy, and the promoted one mounts it. `[volumes.NAME]` defines
    /// it.
    Volume,
}

impl Shape {
    /// Returns `true` if a resource of this shape can have `replicas`.
    pub(crate) fn has_replicas(self) -> bool {
        matches!(self, Shape::Replicas | Shape::OnePrimary)
    }
}

/// Parameter that decides whether the writes of a primary without a standby `wait` or `continue`.
pub const WITHOUT_STANDBY: &str = "without_standby";

/// Parameter of an agent that follows from an option.
pub(crate) struct DerivedParameter {
    pub(crate) name: &'static str,
    pub(crate) option: &'static str,
    /// Lines of the value. Without any, the parameter is not set.
    pub(crate) lines: Vec<String>,
}

/// Description of a risk that an agent reports. In its texts, `{resource}` stands for the name of the resource,
/// `{place}` for that with its nodes, `{NAME}` for a reported value or list, and `{NAME.first}` for its start.
#[derive(Debug)]
pub struct RiskText {
    /// Name by which the agent reports the risk.
    pub kind: &'static str,
    /// Part of the key of the problem, before "of RESOURCE". It must never change.
    pub topic: &'static str,
    /// Cause and effect.
    pub text: &'static str,
    /// Instruction for the operator, and the command that follows it.
    pub remedy: Option<(&'static str, Option<&'static str>)>,
}

impl BuiltIn {
    /// Returns the kind with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<&'static BuiltIn> {
        BUILT_IN.iter().find(|kind| kind.name == name)
    }

    /// Returns the kind whose OCF agent has this provider and name.
    #[must_use]
    pub fn of_ocf(provider: &str, name: &str) -> Option<&'static BuiltIn> {
        BuiltIn::named(name).filter(|_| provider == OWN_PROVIDER)
    }
}

impl AgentRef {
    /// Returns the built-in kind that this agent belongs to.
    #[must_use]
    pub fn built_in(&self) -> Option<&'static BuiltIn> {
        if let AgentRef::Ocf { provider, kind } = self { BuiltIn::of_ocf(provider, kind) } else { None }
    }

    /// Returns `true` for a built-in kind with one primary.
    #[must_use]
    pub fn has_one_primary(&self) -> bool {
        self.built_in().is_some_and(|kind| kind.shape == Shape::OnePrimary)
    }
}
