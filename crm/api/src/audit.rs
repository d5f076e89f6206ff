//! Records of the requests of operators. Every request that needs more than the right to read is recorded, unless it is
//! listed here. Its fields are recorded only if it is listed as free of secrets.

use crate::Revision;
use crate::control::{ControlRequest, ControlResponse, Refusal, Right};
use config::{NodeId, is_secret, mask_line};
use resource_agents::single_line;
use serde::{Deserialize, Serialize};

/// HTTP header with a [`ClientClaim`].
pub const CLAIM_HEADER: &str = "paceline-client";

/// Requests whose fields cannot contain secrets.
const WITHOUT_SECRETS: [&str; 17] = [
    "change-keys",
    "cleanup",
    "confirm-fenced",
    "confirm-stopped",
    "delete-secret",
    "fence",
    "force-quorum",
    "leave",
    "override",
    "reset-job",
    "restart",
    "restart-daemon",
    "revoke",
    "run-agent",
    "run-job",
    "suspend-job",
    "switch-on",
];

/// Maximum number of words of a command, and length of each in bytes.
const MAX_WORDS: usize = 40;
const MAX_WORD_BYTES: usize = 80;

/// Request of an operator. It is recorded before it runs, because it may end the daemon, and again with its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct AuditRecord {
    /// Wall clock of the node, milliseconds since 1970.
    pub wall_ms: u64,
    /// Node that received the request.
    pub node: NodeId,
    /// Random number that distinguishes requests with the same time.
    pub id: u32,
    /// User of the connection.
    pub user: String,
    /// User who has logged in on the node, if that is another one, as with `sudo`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub login: Option<String>,
    /// Name of the request, with its fields if they cannot contain secrets.
    pub request: String,
    /// User and host of the client, as reported by the client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Command line without secrets, as reported by the client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// Result; `None` if the client or the daemon has ended before it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<AuditResult>,
}

/// Result of a request. The text of a refusal is not recorded, because it may quote the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AuditResult {
    /// The cluster has accepted the request.
    Accepted,
    /// The cluster has accepted a cluster file, which has this revision.
    Applied(Revision),
    /// The request was refused, or has failed.
    Failed,
    /// The request may or may not have taken effect.
    Unknown,
}

impl AuditRecord {
    /// Returns the record with the result that the client gets.
    #[must_use]
    pub fn with_result(self, response: &ControlResponse) -> AuditRecord {
        let result = match response {
            ControlResponse::Refused { kind: Refusal::Unknown, .. } => AuditResult::Unknown,
            ControlResponse::Refused { .. } | ControlResponse::Invalid { .. } => AuditResult::Failed,
            ControlResponse::Done { revision, changed: true, .. } if self.request == "apply" => {
                AuditResult::Applied(*revision)
            }
            _ => AuditResult::Accepted,
        };
        AuditRecord { result: Some(result), ..self }
    }
}

/// Sorts records, newest first, and keeps the most complete one of each request.
pub fn merge_records(records: &mut Vec<AuditRecord>) {
    let key = |it: &AuditRecord| (it.wall_ms, it.node.clone(), it.id);
    records.sort_by_cached_key(|it| std::cmp::Reverse((key(it), it.result.is_some())));
    records.dedup_by_key(|it| key(it));
}

/// Description that a client gives of itself. The daemon cannot check it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientClaim {
    /// `true` if an agent runs the client.
    pub is_agent: bool,
    /// `true` if the cluster file of the request is the active one with changes.
    pub is_edit: bool,
    /// User and host, such as `alice@laptop`.
    pub from: Option<String>,
    /// Command line without secrets.
    pub command: Option<String>,
}

impl ClientClaim {
    /// Returns the value for [`CLAIM_HEADER`].
    #[must_use]
    pub fn to_header(&self) -> String {
        let all = [
            ("agent", self.is_agent.then_some("")),
            ("edit", self.is_edit.then_some("")),
            ("from", self.from.as_deref()),
            ("command", self.command.as_deref()),
        ];
        let given = all.into_iter().filter_map(|(name, value)| Some((name, value?)));
        form_urlencoded::Serializer::new(String::new()).extend_pairs(given).finish()
    }

    /// Reads the value of [`CLAIM_HEADER`].
    #[must_use]
    pub fn from_header(header: &[u8]) -> ClientClaim {
        let field =
            |name| form_urlencoded::parse(header).find(|it| it.0 == name).map(|it| mask_line(&single_line(&it.1)));
        ClientClaim {
            is_agent: field("agent").is_some(),
            is_edit: field("edit").is_some(),
            from: field("from"),
            command: field("command"),
        }
    }
}

/// Returns a command line with only its names and options. Any value of a setting, URL or text may be a secret.
#[must_use]
pub fn mask_command(words: &[String]) -> String {
    let is_name = |word: &str| {
        word.len() <= MAX_WORD_BYTES
            && !word.contains("//")
            && word.chars().all(|c| c.is_alphanumeric() || "-_./:,#".contains(c))
    };
    let mut is_value = false;
    let masked = words.iter().take(MAX_WORDS).map(|word| {
        let (name, rest) = word.split_once('=').map_or((word.as_str(), ""), |(name, _)| (name, "=***"));
        let is_verb = matches!(word.as_str(), "set" | "delete" | "remove") || word.starts_with("--");
        let is_hidden = is_value && !is_verb || !is_name(name);
        // Options may come between the name of an attribute and its value.
        is_value = is_value && word.starts_with("--") || rest.is_empty() && is_secret(name);
        if is_hidden { "***".to_owned() } else { format!("{name}{rest}") }
    });
    mask_line(&Vec::from_iter(masked).join(" "))
}

impl ControlRequest {
    /// Returns the text for [`AuditRecord::request`]; `None` if the request is not recorded.
    #[must_use]
    pub fn audit_text(&self, claim: &ClientClaim) -> Option<String> {
        use ControlRequest as R;
        let text = match self {
            _ if self.required_right() == Right::Read => return None,
            R::DryRun { .. } | R::Upgrade { dry_run: true } | R::CheckHosts { .. } | R::Query { .. } => return None,
            // Agents repeat these in each monitor.
            R::SetAttribute { .. }
            | R::SetPrivateAttribute { .. }
            | R::SetDampenedAttribute { .. }
            | R::EndAgent { .. }
            | R::MonitorNow { .. }
                if claim.is_agent =>
            {
                return None;
            }
            R::SetSecret { name, .. } => format!("set-secret {name}"),
            R::SetAttribute { attribute } => format!("set-attribute {}", attribute.name),
            _ => {
                let (path, body) = self.to_http();
                let fields = if WITHOUT_SECRETS.contains(&&path[1..]) { &body[..] } else { b"" };
                format!("{} {}", &path[1..], String::from_utf8_lossy(fields))
            }
        };
        Some(single_line(&text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_recorded_without_its_values() {
        for (words, shown) in [
            ("resource|move|web|beta|--wait", "resource move web beta --wait"),
            ("resource|update|db|env.A=hunter2|--env|B=hunter2", "resource update db env.A=*** --env B=***"),
            ("node|attribute|beta|api-token|--yes|hunter2", "node attribute beta api-token --yes ***"),
            ("alert|create|https://chat/hunter2", "alert create ***"),
            ("cluster|reboot|--run|login hunter2", "cluster reboot --run ***"),
            ("secret|set|db-password", "secret set db-password"),
        ] {
            let command = Some(mask_command(&Vec::from_iter(words.split('|').map(str::to_owned))));
            let header = ClientClaim { command, ..ClientClaim::default() }.to_header();
            assert_eq!(ClientClaim::from_header(header.as_bytes()).command.unwrap(), shown);
        }
    }

    #[test]
    fn a_change_is_recorded_whatever_its_client_claims() {
        let agent = ClientClaim { is_agent: true, ..ClientClaim::default() };
        let apply = ControlRequest::apply("hunter2".to_owned(), None);
        assert_eq!(apply.audit_text(&agent).unwrap(), "apply");
        assert_eq!(apply.into_dry_run().audit_text(&agent), None);
        let confirm = ControlRequest::ConfirmFenced { node: "beta".parse().unwrap() };
        assert_eq!(confirm.audit_text(&agent).unwrap(), r#"confirm-fenced {"node":"beta"}"#);
    }
}
