//! HTTP form of requests and responses. The path of a request is its name, such as `/status`.

use super::{ControlRequest, ControlResponse, Refusal, Right};
use crate::RefusedChange;
use serde::de::{Deserialize, DeserializeOwned, Deserializer, Error};
use serde_json::{Map, Value};
use std::str::FromStr;

/// Field with the name of a request in its JSON form.
pub(super) const NAME: &str = "request";

/// Field with which a client asks for a [`ControlRequest::DryRun`].
pub(super) const DRY_RUN: &str = "dry_run";

/// Returns the JSON pointer of a field below `at` in the JSON form of a request that the request does not have. `known`
/// is what the request writes itself, without default values. Serde cannot refuse these fields, because messages
/// between nodes of different releases have the same types.
fn find_unknown_field(given: &Value, known: &Value, at: &str) -> Option<String> {
    given.pointer(at)?.as_object()?.keys().find_map(|name| {
        let at = format!("{at}/{}", name.replace('~', "~0").replace('/', "~1"));
        if known.pointer(&at).is_some() {
            return find_unknown_field(given, known, &at);
        }
        // No field accepts this value.
        let mut trial = given.clone();
        *trial.pointer_mut(&at)? = Value::from(-0.5);
        serde_json::from_value::<ControlRequest>(trial).is_ok().then_some(at)
    })
}

/// Returns the fields in a query and a body.
fn read_fields(query: &str, body: &[u8]) -> serde_json::Result<Map<String, Value>> {
    let mut fields: Map<String, Value> =
        if body.trim_ascii().is_empty() { Map::new() } else { serde_json::from_slice(body)? };
    for (name, value) in form_urlencoded::parse(query.as_bytes()) {
        if fields.insert(name.to_string(), Value::String(value.into_owned())).is_some() {
            return Err(Error::custom(format!("duplicate field `{name}`")));
        }
    }
    Ok(fields)
}

fn read_request(name: &str, mut fields: Map<String, Value>) -> serde_json::Result<ControlRequest> {
    let is_dry_run = fields.remove(DRY_RUN).map(from_text).transpose()?.unwrap_or(false);
    if fields.insert(NAME.to_owned(), name.into()).is_some_and(|given| given != name) {
        return Err(Error::custom(format!("the field `{NAME}` differs from the path")));
    }
    let given = Value::Object(fields);
    let request = ControlRequest::deserialize(&given)?;
    if let Some(pointer) = find_unknown_field(&given, &serde_json::to_value(&request)?, "") {
        return Err(Error::custom(format!("unknown field `{}`", &pointer[1..])));
    }
    Ok(if is_dry_run { request.into_dry_run() } else { request })
}

impl ControlRequest {
    /// Reads a request. The query and the JSON object in the body contain its fields.
    ///
    /// # Errors
    /// Fails if there is no such request, or if a field is invalid or unknown.
    pub fn from_http(path: &str, query: &str, body: &[u8]) -> Result<ControlRequest, RefusedChange> {
        let name = path.trim_start_matches('/');
        read_fields(query, body).and_then(|fields| read_request(name, fields)).map_err(|error| {
            let hint = Some("to list the requests of this node's release, run there: paceline generate openapi");
            if name == "dry-run" || super::openapi::is_request(name) {
                RefusedChange::new(Refusal::Invalid, format!("invalid request: {error}"), hint)
            } else {
                RefusedChange::new(Refusal::NotFound, format!("there is no request {path}"), hint)
            }
        })
    }

    /// Returns the request that shows the effects of this one, and changes nothing.
    #[must_use]
    pub fn into_dry_run(self) -> ControlRequest {
        match self {
            ControlRequest::Upgrade { .. } => ControlRequest::Upgrade { dry_run: true },
            request => ControlRequest::DryRun { of: Box::new(request) },
        }
    }

    /// Returns the path and the body of the request, for the method `POST`.
    ///
    /// # Panics
    /// Never: each request is a JSON object with a name.
    #[must_use]
    pub fn to_http(&self) -> (String, Vec<u8>) {
        let mut fields = serde_json::to_value(self).expect("a request is valid JSON");
        let name = fields.as_object_mut().and_then(|fields| fields.remove(NAME));
        let name = name.as_ref().and_then(Value::as_str).expect("a request has a name");
        (format!("/{name}"), fields.to_string().into_bytes())
    }

    /// Returns `true` if the method `GET` is allowed: it must change nothing.
    #[must_use]
    pub fn allows_get(&self) -> bool {
        self.required_right() == Right::Read
    }

    /// Returns `true` if the response is a stream of events.
    #[must_use]
    pub fn has_events(&self) -> bool {
        matches!(self, ControlRequest::Events(_) | ControlRequest::StoredEvents)
    }
}

impl ControlResponse {
    /// Returns the status code of the response.
    #[must_use]
    pub fn http_status(&self) -> u16 {
        match self {
            ControlResponse::Invalid { .. } => 422,
            ControlResponse::Refused { kind, .. } => match kind {
                Refusal::Invalid => 400,
                Refusal::Forbidden => 403,
                Refusal::NotFound => 404,
                Refusal::Conflict => 409,
                Refusal::NotQuorate | Refusal::Unavailable => 503,
                Refusal::Unknown => 504,
            },
            _ => 200,
        }
    }
}

/// Reads a value, or its text in the query of a path.
pub(super) fn from_text<'de, D, T>(deserializer: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: DeserializeOwned + FromStr,
{
    match Value::deserialize(deserializer)? {
        Value::String(text) => text.parse().map_err(|_| D::Error::custom(format!("invalid value {text:?}"))),
        value => serde_json::from_value(value).map_err(D::Error::custom),
    }
}

/// Reads an optional value like [`from_text`].
pub(super) fn from_optional_text<'de, D, T>(deserializer: D) -> Result<Option<T>, D::Error>
where
    D: Deserializer<'de>,
    T: DeserializeOwned + FromStr,
{
    from_text(deserializer).map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;
    use config::ResourceId;

    #[test]
    fn no_field_is_ignored() {
        let read = |path, query, body: &str| ControlRequest::from_http(path, query, body.as_bytes());
        for (path, query, body, field) in [
            ("/cleanup", "", r#"{"resouce":"site"}"#, "resouce"),
            ("/shutdown", "node=beta", "", "node"),
            ("/events", "", r#"{"abuot":null}"#, "abuot"),
            ("/restart", "resource=a", r#"{"resource":"b"}"#, "resource"),
            ("/restart", "dry-run=true", r#"{"resource":"b"}"#, "dry-run"),
            ("/shutdown", "", r#"{"request":"status"}"#, "request"),
            ("/reboot", "", r#"{"action":{"start":{"nodes":["a"],"dry_run":true}}}"#, "action/start/dry_run"),
        ] {
            let refused = read(path, query, body).unwrap_err();
            assert!(refused.kind == Refusal::Invalid && refused.message.contains(&format!("`{field}`")), "{refused:?}");
        }
        assert_eq!(read("/explode", "", "").unwrap_err().kind, Refusal::NotFound);
        assert!(read("/restart-daemon", "", r#"{"node":"a","wait":false,"dry_run":false}"#).is_ok());
        assert!(read("/shutdown", "dry_run=yes", "").is_err());
        assert_eq!(read("/shutdown", "dry_run=true", "").unwrap(), ControlRequest::Shutdown.into_dry_run());
    }

    #[test]
    fn a_request_has_the_same_fields_in_query_and_body() {
        let read = |path, query, body: &str| ControlRequest::from_http(path, query, body.as_bytes());
        let operations = ControlRequest::Operations { node: None, resource: Some(ResourceId::new("7").unwrap()) };
        assert_eq!(read("/operations", "resource=7", "").unwrap(), operations);
        assert_eq!(read("/operations", "", r#"{"resource":"7"}"#).unwrap(), operations);
        let wait = ControlRequest::WaitIdle { timeout_ms: 7 };
        assert_eq!(read("/wait-idle", "timeout_ms=7", "").unwrap(), wait);
        for request in [operations, wait, ControlRequest::Status, ControlRequest::Plan { text: "\"ä\n".to_owned() }] {
            let (path, body) = request.to_http();
            assert_eq!(ControlRequest::from_http(&path, "", &body).unwrap(), request);
        }
        for (path, query, body) in
            [("/", "", ""), ("/explode", "", ""), ("/status", "", "[]"), ("/wait-idle", "timeout_ms=x", "")]
        {
            assert!(read(path, query, body).is_err(), "{path}");
        }
    }
}
