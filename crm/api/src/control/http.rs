//! HTTP form of requests and responses. The path of a request is its name, such as `/status`.

use super::{ControlRequest, ControlResponse, Refusal, Right};
use serde::de::{Deserialize, DeserializeOwned, Deserializer, Error};
use serde_json::{Map, Value};
use std::str::FromStr;

/// Field with the name of a request in its JSON form.
pub(super) const NAME: &str = "request";

impl ControlRequest {
    /// Reads a request. The query and the JSON object in the body contain its fields.
    ///
    /// # Errors
    /// Fails if there is no such request, or if its fields are invalid.
    pub fn from_http(path: &str, query: &str, body: &[u8]) -> serde_json::Result<ControlRequest> {
        let mut fields: Map<String, Value> =
            if body.trim_ascii().is_empty() { Map::new() } else { serde_json::from_slice(body)? };
        let parameters = form_urlencoded::parse(query.as_bytes());
        fields.extend(parameters.map(|(name, value)| (name.into_owned(), Value::String(value.into_owned()))));
        fields.insert(NAME.to_owned(), Value::String(path.trim_start_matches('/').to_owned()));
        serde_json::from_value(Value::Object(fields))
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
