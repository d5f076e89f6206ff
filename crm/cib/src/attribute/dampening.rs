//! Dampened attributes (`attrd_updater --delay`): a new value waits before the scheduler sees it. If the old value
//! returns meanwhile, nothing has happened.

use crate::{ChangeNews, Cib};
use api::{Attribute, AttributeTarget, RefusedChange};
use config::NodeId;
use membership::Incarnation;
use serde::{Deserialize, Serialize};

/// Value of a temporary attribute that waits for the end of its delay.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DampenedValue {
    /// New value; `None` deletes the attribute.
    pub value: Option<String>,
    /// Delay since the first value that differed from the active one.
    pub delay_ms: u32,
}

/// Change of a dampened attribute.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Dampening {
    /// This incarnation of the node has a new value.
    Hold(Option<Incarnation>, DampenedValue),
    /// The waiting value becomes active, if there still is one.
    Release,
}

impl Cib {
    pub(crate) fn dampen(
        &mut self,
        node: &NodeId,
        name: &str,
        change: &Dampening,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        let subject = AttributeTarget::Transient { node: node.clone() };
        let attribute = |value| Attribute { subject, name: name.to_owned(), value };
        let Dampening::Hold(incarnation, new) = change else {
            let Some(status) = self.status.nodes.get_mut(node) else { return Ok(None) };
            let Some(attribute) = status.dampened.remove(name).map(|it| attribute(it.value)) else { return Ok(None) };
            return Ok(attribute.set_in(&mut status.attributes)?.then_some(ChangeNews::Noted(attribute)));
        };
        let attribute = attribute(new.value.clone());
        self.check_note(&attribute, *incarnation)?;
        let status = self.status.nodes.get_mut(node).expect("check_note() requires an online node");
        // Waiting values count towards the limit of attributes.
        let names = status.attributes.keys().chain(status.dampened.keys());
        attribute.set_in(&mut names.map(|name| (name.clone(), String::new())).collect())?;
        if status.attributes.get(name) == new.value.as_ref() {
            status.dampened.remove(name);
        } else {
            status.dampened.insert(attribute.name, new.clone());
        }
        Ok(None)
    }
}
