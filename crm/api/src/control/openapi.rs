//! Description of the interface for other programs (OpenAPI 3.1), generated from the types of requests and responses.

use super::{ControlRequest, ControlResponse, INTERFACE_VERSION, http};
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value, json};
use std::sync::LazyLock;

/// Path of the shared schemas in the description.
const SCHEMAS: &str = "/components/schemas";

/// Text at the start of the description.
const INTRODUCTION: &str = "\
The daemon of each node listens at /run/paceline/control.sock. Only local users with a role in [access] of the cluster \
file can use it. Requests with the method GET can also be sent with POST and a JSON object.";

/// Response to requests whose attributes name no other.
const USUAL_RESPONSE: &str = "done";

/// Requests with that response which do not change the state of the cluster, and have no dry run.
const WITHOUT_DRY_RUN: [&str; 4] = ["apply-offline", "end-agent", "monitor-now", "set-private-attribute"];

/// Returns `true` if a request has this name.
pub(super) fn is_request(name: &str) -> bool {
    static NAMES: LazyLock<Vec<String>> = LazyLock::new(|| {
        variants::<ControlRequest>(&mut SchemaGenerator::default(), http::NAME).into_iter().map(|it| it.0).collect()
    });
    NAMES.iter().any(|it| it == name)
}

/// Returns the description.
///
/// # Panics
/// Never: each request and response has a name.
#[must_use]
pub fn describe_interface() -> Value {
    let settings = SchemaSettings::draft2020_12().with(|settings| settings.definitions_path = SCHEMAS.into());
    let mut generator = settings.into_generator();
    let requests = variants::<ControlRequest>(&mut generator, http::NAME);
    let responses = variants::<ControlResponse>(&mut generator, "response");
    let mut schemas = generator.take_definitions(true);
    schemas.extend(responses.into_iter().map(|(name, schema)| (schema_name(&name), join_reference(schema))));
    name_nested_schemas(&mut schemas);
    let paths = requests.into_iter().map(|(name, schema)| (format!("/{name}"), describe_request(&name, schema)));
    let mut description = json!({
        "openapi": "3.1.0",
        "info": { "title": "paceline", "version": INTERFACE_VERSION.to_string(), "description": INTRODUCTION },
        "servers": [{ "url": "http://localhost" }],
        "paths": paths.collect::<Map<_, _>>(),
        "components": { "schemas": schemas },
    });
    simplify(&mut description);
    description
}

/// Returns the name and schema of each variant of an enum. The field `tag` contains the name.
fn variants<T: JsonSchema>(generator: &mut SchemaGenerator, tag: &str) -> Vec<(String, Map<String, Value>)> {
    let mut schema = T::json_schema(generator).to_value();
    let Value::Array(variants) = schema["oneOf"].take() else { panic!("the schema of an enum lists its variants") };
    let name = |variant: &Value| variant["properties"][tag]["const"].as_str().expect("a variant has a name").to_owned();
    variants.into_iter().map(|variant| (name(&variant), variant.as_object().cloned().unwrap_or_default())).collect()
}

/// Returns the name of a response's schema, such as `MissedIncidentsResponse`.
fn schema_name(response: &str) -> String {
    join_capitalized(response) + "Response"
}

/// Joins words that hyphens separate: `NodeUtilization` for `node-utilization`.
fn join_capitalized(words: &str) -> String {
    words.split('-').map(|word| word[..1].to_uppercase() + &word[1..]).collect()
}

/// Gives the fields of each enum variant a schema with a name, such as `RebootActionStart`. `openapi-python-client`
/// drops nested schemas that contain references.
fn name_nested_schemas(schemas: &mut Map<String, Value>) {
    let mut nested = Vec::new();
    for (name, schema) in schemas.iter_mut() {
        let variants = schema.get_mut("oneOf").and_then(Value::as_array_mut).into_iter().flatten();
        let fields = variants.filter_map(|variant| variant.get_mut("properties")?.as_object_mut()).flatten();
        for (variant, schema) in fields.filter(|(_, schema)| schema.get("properties").is_some()) {
            let name = name.clone() + &join_capitalized(variant);
            let reference = json!({ "$ref": format!("#{SCHEMAS}/{name}") });
            nested.push((name, std::mem::replace(schema, reference)));
        }
    }
    schemas.extend(nested);
}

/// Separates a reference to another schema from further fields. Few generators of clients support both in one schema.
fn join_reference(mut schema: Map<String, Value>) -> Value {
    match schema.remove("$ref") {
        Some(reference) => json!({ "allOf": [{ "$ref": reference }, schema] }),
        None => Value::Object(schema),
    }
}

/// Returns the description of a path.
fn describe_request(name: &str, mut schema: Map<String, Value>) -> Value {
    let by_method = |method| Some((method, schema.get(method)?.as_str()?.to_owned()));
    let (method, response) =
        by_method("get").or_else(|| by_method("post")).unwrap_or(("post", USUAL_RESPONSE.to_owned()));
    schema.remove(method);
    let mut operation = json!({ "operationId": name.replace('-', "_"), "description": schema.remove("description") });
    let required = schema.get("required").cloned().unwrap_or_default();
    let is_required = |field: &str| required.as_array().is_some_and(|fields| fields.iter().any(|it| it == field));
    let fields = schema.get_mut("properties").and_then(Value::as_object_mut).expect("a request has a name");
    fields.remove(http::NAME);
    let has_dry_run = (method, response.as_str()) == ("post", USUAL_RESPONSE)
        && !WITHOUT_DRY_RUN.contains(&name)
        && !fields.contains_key(http::DRY_RUN);
    if method == "get" {
        let parameters = fields.iter().map(
            |(field, schema)| json!({ "name": field, "in": "query", "required": is_required(field), "schema": schema }),
        );
        operation["parameters"] = parameters.collect();
    } else if !fields.is_empty() || schema.contains_key("$ref") {
        let required: Value =
            required.as_array().into_iter().flatten().filter(|it| *it != http::NAME).cloned().collect();
        schema.insert("required".to_owned(), required);
        let body = schema.get("$ref").map_or_else(|| json!(schema), |reference| json!({ "$ref": reference }));
        operation["requestBody"] = json!({ "required": true, "content": { "application/json": { "schema": body } } });
    }
    let content = |response: &str| json!({ "schema": { "$ref": format!("#{SCHEMAS}/{}", schema_name(response)) } });
    let media_type = if response == "event" { "text/event-stream" } else { "application/json" };
    operation["responses"] = json!({
        "200": { "description": "The request succeeded.", "content": { media_type: content(&response) } },
        "422": { "description": "The cluster file is invalid.", "content": { "application/json": content("invalid") } },
        "default": { "description": "The request failed.", "content": { "application/json": content("refused") } },
    });
    if has_dry_run {
        let schema = json!({ "type": "boolean", "description": "`true` to change nothing, and return the effects." });
        operation["parameters"] = json!([{ "name": http::DRY_RUN, "in": "query", "schema": schema }]);
        let both =
            [USUAL_RESPONSE, if name == "apply" { "plan" } else { "preview" }].map(|it| content(it)["schema"].take());
        operation["responses"]["200"]["content"][media_type]["schema"] = json!({ "oneOf": both });
    }
    json!({ method: operation })
}

/// Removes the links to Rust types from all texts, and joins words with their own descriptions into one list, because
/// few generators of clients support anything else.
fn simplify(value: &mut Value) {
    if let Value::Object(fields) = value {
        join_words(fields);
    }
    match value {
        Value::String(text) => *text = text.replace("[`", "`").replace("`]", "`").replace('\n', " "),
        Value::Array(items) => items.iter_mut().for_each(simplify),
        Value::Object(fields) => fields.values_mut().for_each(simplify),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Joins the words of an enum into one list, if the schema describes an enum without fields.
fn join_words(schema: &mut Map<String, Value>) {
    let variants = schema.get("oneOf").and_then(Value::as_array).into_iter().flatten();
    let words: Option<Vec<(Value, Value)>> =
        variants.map(|word| Some((word.get("const")?.clone(), word.get("description")?.clone()))).collect();
    let Some(words) = words.filter(|words| !words.is_empty()) else { return };
    let mut text = schema.get("description").and_then(Value::as_str).unwrap_or_default().to_owned();
    for (word, description) in &words {
        text.push_str(&format!(" {word}: {}", description.as_str().unwrap_or_default()));
    }
    schema.remove("oneOf");
    schema.insert("type".to_owned(), json!("string"));
    schema.insert("enum".to_owned(), words.into_iter().map(|(word, _)| word).collect());
    schema.insert("description".to_owned(), json!(text));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_request_that_is_read_with_get_changes_nothing() {
        let description = describe_interface();
        for (path, methods) in description["paths"].as_object().unwrap() {
            let fields = methods["get"]["parameters"].as_array().into_iter().flatten();
            let required = fields.filter(|field| field["required"] == true);
            let query: Vec<String> = required.map(|field| format!("{}=1", field["name"].as_str().unwrap())).collect();
            if methods.get("get").is_some() {
                let request = ControlRequest::from_http(path, &query.join("&"), b"").unwrap();
                assert!(request.allows_get(), "{path}");
            }
        }
    }
}
