//! YAML of a compose file, as a tree of texts with their lines. Readers remove the entries that they convert, and the
//! remaining ones are listed as left out.

use super::{ComposeError, Result};
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_saphyr::Spanned;
use std::fmt;

/// A value and the line in which it begins.
#[derive(Clone, Default)]
pub(super) struct Node {
    pub(super) line: usize,
    pub(super) value: Value,
}

#[derive(Clone, Default)]
pub(super) enum Value {
    #[default]
    Null,
    /// A string, number or boolean.
    Text(String),
    List(Vec<Node>),
    Map(Vec<(String, Node)>),
}

impl Node {
    /// Parses a document, with its anchors and merge keys resolved.
    pub(super) fn parse(text: &str) -> Result<Node> {
        let options = serde_saphyr::options! { strict_booleans: true, with_snippet: false, legacy_octal_numbers: true };
        serde_saphyr::from_str_with_options(text, options).map_err(|error| {
            let (line, what) = (error.location().map_or(1, |it| it.line() as usize), error.to_string());
            ComposeError::at(line, what.split(" at line ").next().unwrap_or_default())
        })
    }

    /// Replaces each text by the result of `fill`, which also gets its line.
    pub(super) fn fill_texts(&mut self, fill: &mut impl FnMut(&str, usize) -> Result<String>) -> Result<()> {
        match &mut self.value {
            Value::Null => Ok(()),
            Value::Text(text) => fill(text, self.line).map(|filled| *text = filled),
            Value::List(items) => items.iter_mut().try_for_each(|it| it.fill_texts(fill)),
            Value::Map(entries) => entries.iter_mut().try_for_each(|(_, it)| it.fill_texts(fill)),
        }
    }

    pub(super) fn error(&self, what: impl Into<String>) -> ComposeError {
        ComposeError::at(self.line, what)
    }

    /// Removes and returns an entry of a mapping. A missing one is null.
    pub(super) fn take(&mut self, key: &str) -> Node {
        let Value::Map(entries) = &mut self.value else { return Node { line: self.line, value: Value::Null } };
        let at = entries.iter().position(|(name, _)| name == key);
        at.map_or(Node { line: self.line, value: Value::Null }, |at| entries.remove(at).1)
    }

    pub(super) fn take_text(&mut self, key: &str) -> Result<Option<String>> {
        let node = self.take(key);
        if node.is_null() { Ok(None) } else { node.text().map(Some) }
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(self.value, Value::Null)
    }

    pub(super) fn is_map(&self) -> bool {
        matches!(self.value, Value::Map(_))
    }

    pub(super) fn text(&self) -> Result<String> {
        if let Value::Text(text) = &self.value { Ok(text.clone()) } else { Err(self.error("expected a single value")) }
    }

    /// Returns the items of a list. Another value is a list of one.
    pub(super) fn items(self) -> Vec<Node> {
        match self.value {
            Value::Null => Vec::new(),
            Value::List(items) => items,
            _ => vec![self],
        }
    }

    pub(super) fn texts(self) -> Result<Vec<String>> {
        self.items().iter().map(Node::text).collect()
    }

    /// Returns the entries of a mapping, or of a list of `NAME` and `NAME=VALUE`.
    pub(super) fn entries(self) -> Result<Vec<(String, Node)>> {
        let split = |item: Node| {
            let text = item.text()?;
            let (name, value) =
                text.split_once('=').map_or((&*text, Value::Null), |it| (it.0, Value::Text(it.1.into())));
            Ok((name.to_owned(), Node { value, ..item }))
        };
        if let Value::Map(entries) = self.value { Ok(entries) } else { self.items().into_iter().map(split).collect() }
    }
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Node, D::Error> {
        Spanned::<Value>::deserialize(from).map(|it| Node { line: it.defined.line() as usize, value: it.value })
    }
}

impl<'de> Deserialize<'de> for Value {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Value, D::Error> {
        from.deserialize_any(Value::Null)
    }
}

macro_rules! visit_as_text {
    ($($method:ident: $kind:ty),*) => {
        $(fn $method<E>(self, value: $kind) -> Result<Value, E> {
            Ok(Value::Text(value.to_string()))
        })*
    };
}

impl<'de> Visitor<'de> for Value {
    type Value = Value;

    visit_as_text!(visit_bool: bool, visit_i64: i64, visit_u64: u64, visit_f64: f64, visit_str: &str);

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value, a list or a mapping")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        std::iter::from_fn(|| items.next_element().transpose()).collect::<Result<_, _>>().map(Value::List)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        // A list or mapping begins in the line after its key.
        let at_key =
            |(key, node): (Spanned<String>, Node)| (key.value, Node { line: key.defined.line() as usize, ..node });
        let next = || entries.next_entry().transpose().map(|it| it.map(at_key));
        std::iter::from_fn(next).collect::<Result<_, _>>().map(Value::Map)
    }
}
