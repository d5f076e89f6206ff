//! Risks that the agent of a replicated service reports for an instance. The row of its kind has their texts.

use crate::join_some;
use crate::problem::{ProblemKind, Remedy, Topic};
use crate::risk::Risk;
use config::{NodeId, ResourceId, RiskText};
use resource_agents::single_line;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// Text for a risk that the row does not have, for example one of a later release.
const UNKNOWN: RiskText = RiskText {
    kind: "",
    topic: "state",
    text: "{place} reports a risk",
    remedy: Some(("See", Some("paceline logs {resource}"))),
};

/// Condition of an instance that costs data or service later.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ReportedRisk {
    /// Name of the risk, such as "low-space".
    pub kind: String,
    /// Details, each a text or a list of texts. Lists are complete up to a limit.
    #[serde(flatten)]
    pub values: BTreeMap<String, Value>,
}

impl ReportedRisk {
    /// Converts it to a risk of the instances on these nodes, with one of these texts.
    #[must_use]
    pub fn to_risk(&self, texts: &[RiskText], resource: &ResourceId, nodes: &[&NodeId]) -> Risk {
        let RiskText { topic, text, remedy, .. } = texts.iter().find(|it| it.kind == self.kind).unwrap_or(&UNKNOWN);
        let value_of = |name: &str| match (name, name.strip_suffix(".first")) {
            ("resource", _) => resource.to_string(),
            ("place", _) => format!("{resource} on {}", join_some(nodes)),
            (_, Some(list)) => self.texts(list).take(1).collect(),
            (name, None) => join_some(self.texts(name)),
        };
        let fill = |pattern: &str| {
            let pieces = pattern.split('{').map(|piece| match piece.split_once('}') {
                Some((name, rest)) => value_of(name) + rest,
                None => piece.to_owned(),
            });
            single_line(&String::from_iter(pieces))
        };
        let remedy = remedy.map(|(advice, command)| Remedy {
            advice: fill(advice),
            command: command.map(fill),
            can_lose_data: false,
        });
        Risk { remedy, ..Risk::new(ProblemKind::Database, Topic::Label(format!("{topic} of {resource}")), fill(text)) }
    }

    fn texts(&self, name: &str) -> impl Iterator<Item = &str> {
        let value = self.values.get(name).into_iter();
        value.flat_map(|it| it.as_array().map_or(std::slice::from_ref(it), Vec::as_slice)).filter_map(Value::as_str)
    }
}

#[cfg(test)]
mod tests {
    use super::{ReportedRisk, RiskText};

    #[test]
    fn a_report_gets_the_text_of_its_kind_and_its_values_stay_text() {
        let text = "{place} has lost {wheels}: {error}";
        let toy = [RiskText { kind: "loose", topic: "wheels", text, remedy: Some(("Fit {wheels.first}", None)) }];
        let describe = |report: &str| {
            let report: ReportedRisk = serde_json::from_str(report).unwrap();
            let risk = report.to_risk(&toy, &"car".parse().unwrap(), &[&"alpha".parse().unwrap()]);
            format!("{}: {risk}", risk.kind.key(&risk.subject))
        };
        assert_eq!(
            describe(r#"{"kind":"loose","wheels":["a"],"error":"{resource}"}"#),
            "database/wheels of car: car on alpha has lost a: {resource}. Fit a"
        );
        let unknown = "database/state of car: car on alpha reports a risk. See: paceline logs car";
        assert_eq!(describe(r#"{"kind":"later","size":1}"#), unknown);
    }
}
