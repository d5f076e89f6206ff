//! Replies of a board, and the error messages that they contain.

use resource_agents::single_line;
use serde_json::Value;

/// Identifiers of messages that report a temporary error (DSP0268, and the registries of iLO and iDRAC).
const TEMPORARY_ERRORS: [&str; 6] =
    ["NotReady", "InStandby", "TemporarilyUnavailable", "SessionLimitExceeded", "ServiceInUnknownState", "SWC0700"];

/// Maximum number of characters quoted from the error messages of a board.
const MAX_QUOTED: usize = 90;

/// Reply of the management board to an HTTP request.
#[derive(Clone, Debug, Default)]
pub struct BoardReply {
    /// HTTP status code.
    pub status: u16,
    /// Header `Location`.
    pub location: Option<String>,
    /// Header `X-Auth-Token`.
    pub token: Option<String>,
    /// Header `ETag`.
    pub etag: Option<String>,
    /// Body of the reply, normally JSON.
    pub body: Vec<u8>,
}

impl BoardReply {
    /// Returns the body if it is a JSON object.
    pub(super) fn json_body(&self) -> Option<Value> {
        serde_json::from_slice(&self.body).ok().filter(Value::is_object)
    }

    /// Returns `true` if the same request may succeed later.
    pub(super) fn is_busy(&self) -> bool {
        matches!(self.status, 408 | 429 | 500 | 502 | 503 | 504)
            || self.status >= 400 && TEMPORARY_ERRORS.iter().any(|id| self.has_message(id))
    }

    /// Returns `true` if the reply is an error and `id` is part of a message identifier.
    pub(super) fn has_message(&self, id: &str) -> bool {
        self.status >= 400 && self.messages().iter().any(|message| text_member(message, "MessageId").contains(id))
    }

    /// Returns `true` if the reply contains an error message.
    pub(super) fn has_words(&self) -> bool {
        !self.words().is_empty()
    }

    /// Returns the status code, with the error messages of the board if there are any.
    pub(super) fn describe_error(&self) -> String {
        if self.has_words() { format!("{} ({})", self.status, self.words()) } else { self.status.to_string() }
    }

    fn words(&self) -> String {
        let text = self.messages().into_iter().map(|message| {
            let (words, id) = (text_member(&message, "Message"), text_member(&message, "MessageId"));
            if words.is_empty() { id } else { words }
        });
        single_line(&text.collect::<Vec<_>>().join(" ")).chars().take(MAX_QUOTED).collect()
    }

    /// Returns the error messages. Old boards put them next to the member `error` and not into it.
    fn messages(&self) -> Vec<Value> {
        let document = self.json_body().unwrap_or_default();
        let info = match (&document["error"]["@Message.ExtendedInfo"], &document["Messages"]) {
            (Value::Null, Value::Null) => &document["error"],
            (Value::Null, old) => old,
            (info, _) => info,
        };
        match info {
            Value::Array(messages) => messages.clone(),
            message => vec![message.clone()],
        }
    }
}

/// Returns a text member of a message. Case is ignored: old boards write `MessageID`, or only `message`.
fn text_member(message: &Value, name: &str) -> String {
    let Some(members) = message.as_object() else { return String::new() };
    let found = members.iter().find(|(key, _)| key.eq_ignore_ascii_case(name));
    found.and_then(|(_, value)| value.as_str()).unwrap_or_default().to_owned()
}
