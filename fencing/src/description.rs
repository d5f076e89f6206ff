//! Capabilities of a fence agent, read from its metadata. Without metadata, an agent is assumed to support all actions
//! and parameters.

use crate::agent::Command;
use crate::unfencing::UnfencingMode;
use resource_agents::metadata::{ParameterKind, parse_bool};
use resource_agents::{Exit, InvocationResult, Metadata};
use std::collections::BTreeMap;

/// Parameter that selects how a reboot works: `onoff` or `cycle`.
const METHOD: &str = "method";

/// Value of [`METHOD`] for which a reboot is one command of the device.
const CYCLE: &str = "cycle";

/// Capabilities of a fence agent that matter for fencing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Description {
    reboots: bool,
    /// `true` unless the agent supports only `reboot`.
    pub(crate) can_switch_off: bool,
    /// `true` if the agent supports `on`, or lists no actions.
    pub(crate) can_switch_on: bool,
    /// `true` if the agent lists both `off` and `on`.
    has_halves: bool,
    /// `true` if the agent supports `validate-all`, which checks parameters without contacting the device.
    pub can_validate: bool,
    /// `true` if the plug parameter has its older name, `port`.
    says_port: bool,
    method: Option<String>,
    /// Set if the devices of this agent unfence nodes: they require an `on` call for every node that joins.
    pub automatic_on: Option<UnfencingMode>,
    /// Action that only reads the state of a node, if there is one.
    pub(crate) state_command: Option<Command>,
    /// Default values of the boolean parameters. In the names, `-` is replaced by `_`.
    switches: BTreeMap<String, bool>,
}

/// Method by which an agent reboots a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RebootMethod {
    /// One `reboot` call to the agent.
    Whole,
    /// `off`, which confirms fencing, then `on`. If the device [cuts the power](config::Device::cuts_power), a `reboot`
    /// call does the same, but returns only after the node has power again.
    Halves,
    /// No reboot: the node is switched off and stays off.
    Off,
}

impl Description {
    /// Reads the capabilities of an agent from its metadata.
    #[must_use]
    pub fn from_metadata(metadata: &Metadata) -> Description {
        let action = |name: &str| metadata.actions.iter().find(|action| action.name == name);
        let on = action("on").filter(|on| on.automatic);
        let switches = metadata.parameters.iter().filter(|parameter| parameter.kind == ParameterKind::Boolean);
        let can = |name: &str| metadata.actions.is_empty() || action(name).is_some();
        let default = |text: &Option<String>| text.as_deref().and_then(parse_bool).unwrap_or(false);
        Description {
            // If no actions are listed, the agent is assumed to support the power actions.
            reboots: action("reboot").is_some() || action("off").is_none(),
            can_switch_off: action("off").is_some() || action("reboot").is_none(),
            can_switch_on: can("on"),
            has_halves: action("off").is_some() && action("on").is_some(),
            can_validate: action("validate-all").is_some(),
            says_port: metadata.parameter("plug").is_none() && metadata.parameter("port").is_some(),
            method: metadata.parameter(METHOD).and_then(|method| method.default.clone()),
            state_command: match () {
                () if can("status") => Some(Command::Status),
                () if can("monitor") => Some(Command::Monitor),
                () => None,
            },
            automatic_on: on.map(|on| if on.on_target { UnfencingMode::OnTarget } else { UnfencingMode::Anywhere }),
            switches: switches.map(|it| (normalize_name(&it.name), default(&it.default))).collect(),
        }
    }

    /// Reads the output of `action=metadata`. Returns `None` if the call failed or its output is no valid metadata.
    pub(crate) fn from_output(finished: &InvocationResult) -> Option<Description> {
        let printed = Some(&finished.stdout).filter(|_| finished.exit == Exit::Code(0))?;
        Metadata::parse(printed).ok().map(|metadata| Description::from_metadata(&metadata))
    }

    /// Returns the method by which the agent reboots a node with these parameters.
    #[must_use]
    pub fn reboot_method(&self, params: &BTreeMap<String, String>) -> RebootMethod {
        let method = params.get(METHOD).or(self.method.as_ref());
        match method {
            _ if !self.reboots || self.automatic_on.is_some() => RebootMethod::Off,
            Some(method) if method.eq_ignore_ascii_case(CYCLE) => RebootMethod::Whole,
            _ if self.has_halves => RebootMethod::Halves,
            _ => RebootMethod::Whole,
        }
    }

    /// Returns the name of the parameter that selects the plug.
    #[must_use]
    pub fn plug_parameter(&self) -> &'static str {
        if self.says_port { "port" } else { "plug" }
    }

    /// Returns the value to pass for a parameter, or `None` if it must be omitted. Many agents treat a boolean
    /// parameter as true if it is present, whatever its value. They read the value only if the default is true.
    pub(crate) fn parameter_value<'v>(&self, name: &str, value: &'v str) -> Option<&'v str> {
        match self.switches.get(&normalize_name(name)) {
            Some(default) if parse_bool(value) == Some(false) => default.then_some("0"),
            _ => Some(value),
        }
    }
}

/// Replaces `-` by `_`: agents accept both in parameter names.
fn normalize_name(name: &str) -> String {
    name.replace('-', "_")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn described(actions: &str, method: &str) -> Description {
        let text = format!(
            "<resource-agent name=\"fence_x\"><parameters><parameter name=\"missing_as_off\"><content \
             type=\"boolean\"/></parameter><parameter name=\"lanplus\"><content type=\"boolean\" default=\"1\"/>\
             </parameter><parameter name=\"delay\"><content type=\"second\" default=\"0\"/></parameter>{method}\
             </parameters><actions>{actions}</actions></resource-agent>"
        );
        Description::from_metadata(&Metadata::parse(&text).unwrap())
    }

    #[test]
    fn a_switch_is_written_when_it_is_on_and_refused_where_it_would_be() {
        let agent = described("", "");
        for no in ["false", "0", "no", ""] {
            assert_eq!(agent.parameter_value("missing_as_off", no), None, "{no}");
            assert_eq!(agent.parameter_value("missing-as-off", no), None, "{no}");
            assert_eq!(agent.parameter_value("lanplus", no), Some("0"), "{no}");
        }
        assert_eq!(agent.parameter_value("missing_as_off", "true"), Some("true"));
        assert_eq!(agent.parameter_value("delay", "0"), Some("0"), "not a boolean parameter");
        assert_eq!(agent.parameter_value("unheard_of", "false"), Some("false"));
    }

    #[test]
    fn a_reboot_is_what_the_agent_can_do() {
        let none = BTreeMap::new();
        let port = described("<action name=\"on\" automatic=\"1\"/><action name=\"off\"/>", "");
        assert_eq!((port.reboot_method(&none), port.automatic_on), (RebootMethod::Off, Some(UnfencingMode::Anywhere)));
        let disk = described("<action name=\"on\" on_target=\"1\" automatic=\"1\"/><action name=\"off\"/>", "");
        assert_eq!(disk.automatic_on, Some(UnfencingMode::OnTarget));
        let all = "<action name=\"on\" automatic=\"0\"/><action name=\"off\"/><action name=\"reboot\"/>";
        let strip = described(all, "");
        assert_eq!((strip.reboot_method(&none), strip.automatic_on), (RebootMethod::Halves, None));
        let method = "<parameter name=\"method\"><content type=\"select\" default=\"onoff\"/></parameter>";
        let board = described(all, method);
        assert_eq!(board.reboot_method(&none), RebootMethod::Halves);
        assert_eq!(board.reboot_method(&[("method".to_owned(), "cycle".to_owned())].into()), RebootMethod::Whole);
        assert_eq!(described("", "").reboot_method(&none), RebootMethod::Whole, "no actions listed");
    }
}
