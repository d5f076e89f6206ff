//! Hides from a reader what its role must not get, in any reply or report: private values of the cluster file, and the
//! output of services and jobs. Both can be part of any message.

use config::{Config, SecretValue, SecretValues};
use resource_agents::{Mask, OUTPUT_LEADS};
use serde_json::Value;

/// Minimum length in bytes of a value that is masked in messages. Shorter ones are part of too many words.
const MIN_LENGTH: usize = 4;

/// Text in place of output.
const NO_OUTPUT: &str = "the output needs the role operator";

/// Values to hide from the readers of one cluster file.
pub struct Veil(Mask);

impl std::fmt::Debug for Veil {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Veil")
    }
}

impl Veil {
    /// Creates the veil of a cluster file. Older messages can have the values of `secrets` from a time when they were
    /// in the file.
    #[must_use]
    pub fn new(config: &Config, secrets: &SecretValues) -> Veil {
        let values = config.private_values().into_iter().chain(secrets.values().map(SecretValue::expose));
        Veil(Mask::new(values.filter(|it| it.len() >= MIN_LENGTH)))
    }

    /// Returns lines of JSON or of a log without the values. Only a reader who `may_read_logs` keeps the output.
    #[must_use]
    pub fn cover_lines(&self, text: &str, may_read_logs: bool) -> String {
        let has_output =
            |line: &str| OUTPUT_LEADS.iter().chain(&["\"log\":[{", "\"output\":"]).any(|it| line.contains(it));
        let cover = |line: &str| {
            if !self.0.is_in(line) && (may_read_logs || !has_output(line)) {
                return line.to_owned();
            }
            let Ok(mut value) = serde_json::from_str(line) else { return self.0.apply(line) };
            self.cover(&mut value, may_read_logs);
            format!("{value}{}", if line.ends_with('\n') { "\n" } else { "" })
        };
        text.split_inclusive('\n').map(cover).collect()
    }

    /// Removes the values from the messages and logs in a reply. Names have no blanks, and stay as they are.
    pub fn cover(&self, value: &mut Value, may_read_logs: bool) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|it| self.cover(it, may_read_logs)),
            Value::Object(fields) => {
                let is_log_line = fields.contains_key("priority");
                for (name, value) in fields {
                    match (name.as_str(), value) {
                        ("log", Value::Array(lines)) if !may_read_logs => lines.clear(),
                        ("output", Value::String(text)) if !may_read_logs => text.clear(),
                        (name, Value::String(text)) if name == "output" || name == "text" && is_log_line => {
                            *text = self.0.apply(text);
                        }
                        (_, value) => self.cover(value, may_read_logs),
                    }
                }
            }
            Value::String(text) if text.contains(' ') => {
                *text = self.0.apply(&if may_read_logs { std::mem::take(text) } else { without_output(text) });
            }
            _ => {}
        }
    }
}

/// Returns a message up to the output that it quotes.
pub(crate) fn without_output(text: &str) -> String {
    let Some(at) = OUTPUT_LEADS.iter().filter_map(|it| text.find(it)).min() else { return text.to_owned() };
    let is_open = text[..at].matches('(').count() > text[..at].matches(')').count();
    format!("{}{NO_OUTPUT}{}", &text[..at], if is_open { ")" } else { "" })
}
