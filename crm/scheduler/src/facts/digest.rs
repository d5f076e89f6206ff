//! Detects parameter changes since a recorded operation.
//!
//! A history contains digests instead of parameters: the MD5 of an XML element with the parameters as attributes,
//! sorted by name. For recurring operations, they include the timeout (`CRM_meta_timeout`, milliseconds):
//!
//! ```text
//! " <parameters CRM_meta_timeout=\"20000\" ip=\"192.0.2.1\"/>\n"
//! ```
//!
//! One digest covers all parameters. If the agent supports reloading, a second one covers only the parameters whose
//! change requires a restart. The history lists their names (`op-force-restart`).

use super::sets::Texts;
use super::{Facts, operation, sets, timeout};
use crate::index::{NodeIx, ResourceIx};
use crate::rule::RuleContext;
use crate::situation::OperationHistory;
use md5::{Digest, Md5};
use std::collections::BTreeMap;

/// Change of a resource's parameters since a recorded operation, ordered by its effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ParameterChange {
    /// No change, except perhaps of secrets.
    Same,
    /// The history has no digest of the parameters.
    Unknown,
    /// The agent can reload the changed parameters while the service runs.
    Reload,
    /// The change requires a restart of the resource. A recurring operation is only scheduled again.
    Restart,
}

impl ParameterChange {
    /// Returns `true` if a parameter is known to have changed.
    #[must_use]
    pub fn is_changed(self) -> bool {
        matches!(self, ParameterChange::Reload | ParameterChange::Restart)
    }
}

/// Compares the recorded parameters of `operation` on `node` with the current ones.
#[must_use]
pub fn compare(facts: &Facts<'_>, resource: ResourceIx, node: NodeIx, operation: &OperationHistory) -> ParameterChange {
    let Some(recorded) = &operation.digest else { return ParameterChange::Unknown };
    let today = current_texts(facts, resource, node, operation.name.as_str(), operation.interval_ms);
    if matches_digest(recorded, today.iter()) {
        return ParameterChange::Same;
    }
    if let Some(recorded) = &operation.restart_digest {
        let named = operation.restart_params.as_deref();
        // If no names are listed, all parameters count.
        let names = |name: &str| named.is_none_or(|named| named.split_whitespace().any(|named| named == name));
        let reloadable = |name: &str| operation.reloadable.iter().any(|reloadable| reloadable == name);
        let relevant = today.iter().filter(|(name, _)| names(name) && !reloadable(name));
        if !matches_digest(recorded, relevant) {
            return ParameterChange::Restart;
        }
    }
    if same_but_for_secrets(&today, operation) {
        ParameterChange::Same
    } else if operation.interval_ms == 0
        && operation.restart_digest.is_some()
        && !has_own_params(facts, resource, operation)
    {
        ParameterChange::Reload
    } else {
        ParameterChange::Restart
    }
}

/// Returns `true` if the operation is configured with parameters of its own. A reload would not receive them.
fn has_own_params(facts: &Facts<'_>, resource: ResourceIx, operation: &OperationHistory) -> bool {
    let configured = operation::find(&facts[resource], operation.name.as_str(), operation.interval_ms);
    configured.is_some_and(|found| !found.params.is_empty())
}

/// Returns `true` if the secrets are masked (`****`) or missing, as in published CIBs, and all other parameters are
/// unchanged. Only histories from a Pacemaker CIB have the digest for this.
fn same_but_for_secrets(today: &Texts<'_>, operation: &OperationHistory) -> bool {
    let Some(recorded) = &operation.secure_digest else { return false };
    let secret = operation.secure_params.as_deref().unwrap_or_default();
    let is_masked = |name: &str| today.get(name).is_none_or(|value| value.bytes().all(|byte| byte == b'*'));
    if !secret.split_whitespace().all(is_masked) {
        return false;
    }
    // Parameters of the cluster manager and of its fencing service do not count either.
    let left_out = |name: &str| name.starts_with("CRM_meta_") || name.starts_with("pcmk_");
    let secret = |name: &str| left_out(name) || secret.split_whitespace().any(|named| named == name);
    matches_digest(recorded, today.iter().filter(|(name, _)| !secret(name)))
}

/// Returns the digest to record for an operation with these [parameters].
#[must_use]
pub fn compute<T: AsRef<str>>(parameters: &BTreeMap<T, T>) -> String {
    compute_digest(parameters.iter())
}

/// Returns the current parameters of operation `name`, as covered by digests: those that the agent receives and, for
/// recurring operations, the timeout (`CRM_meta_timeout`, milliseconds).
#[must_use]
pub fn parameters(
    facts: &Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
    name: &str,
    interval_ms: u64,
) -> BTreeMap<String, String> {
    let texts = current_texts(facts, resource, node, name, interval_ms);
    texts.into_iter().map(|(name, value)| (name.into_owned(), value.into_owned())).collect()
}

/// Returns the parameters that the configuration sets only for operation `name`.
#[must_use]
pub fn operation_parameters(
    facts: &Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
    name: &str,
    interval_ms: u64,
) -> BTreeMap<String, String> {
    let own = own_texts(facts, resource, node, name, interval_ms);
    own.into_iter().map(|(name, value)| (name.into_owned(), value.into_owned())).collect()
}

fn own_texts<'f>(facts: &'f Facts<'_>, resource: ResourceIx, node: NodeIx, name: &str, interval_ms: u64) -> Texts<'f> {
    let Some(written) = operation::find(&facts[resource], name, interval_ms) else { return Texts::default() };
    let node = Some(&facts[node].attributes);
    let context = RuleContext { now_ms: facts.situation.now_ms, node, ..RuleContext::default() };
    sets::merged_values(&written.params, &context)
}

/// Like [`parameters`], with text borrowed from the facts.
fn current_texts<'f>(
    facts: &'f Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
    name: &str,
    interval_ms: u64,
) -> Texts<'f> {
    let mut parameters = operation::parameters(facts, resource, Some(node));
    parameters.extend(own_texts(facts, resource, node, name, interval_ms));
    parameters.retain(|name| !name.starts_with("CRM_meta_") && name != "crm_feature_set");
    if interval_ms > 0 {
        let timeout_ms = timeout::timeout_ms(facts, resource, name, interval_ms);
        parameters.insert("CRM_meta_timeout".into(), timeout_ms.to_string().into());
        // A running monitor gets another limit, PID file or check only with a new order.
        if let Some(limit) = facts[resource].meta.tolerated_failures {
            parameters.insert("CRM_meta_tolerated_failures".into(), limit.to_string().into());
        }
        if let Some(path) = &facts[resource].meta_attributes.pid_file {
            parameters.insert("CRM_meta_pid_file".into(), path.as_str().into());
        }
        if let Some(check) = facts[resource].written.and_then(|it| it.check.as_ref()) {
            parameters.insert("CRM_meta_check".into(), check.as_str().into());
        }
    }
    parameters
}

/// Digest of an empty parameter list, which is the most common case.
const EMPTY_DIGEST: &str = "f2317cad3d54cec5d7d7aa7d0bf35cf8";

/// Returns `true` if `recorded` is the digest of these parameters.
fn matches_digest<'p, T: AsRef<str> + 'p>(recorded: &str, parameters: impl Iterator<Item = (&'p T, &'p T)>) -> bool {
    compute_digest(parameters) == recorded
}

fn compute_digest<'p, T: AsRef<str> + 'p>(parameters: impl Iterator<Item = (&'p T, &'p T)>) -> String {
    let mut parameters = parameters.peekable();
    if parameters.peek().is_none() { EMPTY_DIGEST.to_owned() } else { md5_hex(&format_element(parameters)) }
}

/// Returns the MD5 digest of a text in hexadecimal.
fn md5_hex(text: &str) -> String {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    let mut hex = Vec::with_capacity(32);
    for byte in Md5::digest(text) {
        hex.extend_from_slice(&[DIGITS[usize::from(byte >> 4)], DIGITS[usize::from(byte & 15)]]);
    }
    String::from_utf8(hex).expect("hexadecimal digits are valid UTF-8")
}

/// Initial capacity, in bytes, for the XML element that a digest covers. Few are longer.
const ELEMENT_CAPACITY: usize = 500;

/// Formats the parameters as an XML element.
fn format_element<'p, T: AsRef<str> + 'p>(parameters: impl Iterator<Item = (&'p T, &'p T)>) -> String {
    let mut text = String::with_capacity(ELEMENT_CAPACITY);
    text.push_str(" <parameters");
    for (name, value) in parameters {
        text.push(' ');
        text.push_str(name.as_ref());
        text.push_str("=\"");
        escape(value.as_ref(), &mut text);
        text.push('"');
    }
    text.push_str("/>\n");
    text
}

fn escape(value: &str, into: &mut String) {
    // Most values need no escaping.
    if !value.bytes().any(|byte| matches!(byte, b'&' | b'<' | b'>' | b'"' | b'\n' | b'\t' | b'\r')) {
        into.push_str(value);
        return;
    }
    for letter in value.chars() {
        match letter {
            '&' => into.push_str("&amp;"),
            '<' => into.push_str("&lt;"),
            '>' => into.push_str("&gt;"),
            '"' => into.push_str("&quot;"),
            '\n' => into.push_str("&#10;"),
            '\t' => into.push_str("&#9;"),
            '\r' => into.push_str("&#13;"),
            other => into.push(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_are_serialised_as_recorded() {
        let none = BTreeMap::<String, String>::new();
        assert_eq!(md5_hex(&format_element(none.iter())), EMPTY_DIGEST);
        let timeout = BTreeMap::from([("CRM_meta_timeout".to_string(), "20000".to_string())]);
        assert_eq!(md5_hex(&format_element(timeout.iter())), "4811cef7f7f94e3a35a70be7916cb2fd");
        let quoted = BTreeMap::from([("a".to_string(), "<\"&\">".to_string())]);
        assert_eq!(format_element(quoted.iter()), " <parameters a=\"&lt;&quot;&amp;&quot;&gt;\"/>\n");
    }
}
