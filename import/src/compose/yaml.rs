//! YAML of a compose file, as a tree of texts with their lines. Readers remove the entries that they convert, and the
//! remaining ones are listed as left out.

use super::{ComposeError, Result};
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_saphyr::{Spanned, Tagged};
use std::fmt;
use std::path::Path;
use std::rc::Rc;

/// A line of a file, or with line 0 the whole file.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    /// `None` for the file that the operator has named.
    pub(super) file: Option<Rc<Path>>,
    pub(super) line: usize,
}

impl Place {
    pub(super) fn error(&self, what: impl Into<String>) -> ComposeError {
        ComposeError(format!("{self}: {}", what.into()))
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.file, self.line) {
            (Some(file), 0) => write!(f, "{}", file.display()),
            (Some(file), line) => write!(f, "line {line} of {}", file.display()),
            (None, line) => write!(f, "line {}", line.max(1)),
        }
    }
}

/// A value and the line in which it begins.
#[derive(Clone, Default)]
pub(super) struct Node {
    pub(super) place: Place,
    pub(super) value: Value,
    tag: Option<String>,
    /// Position of the value in its file, in bytes.
    offset: Option<u64>,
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
    /// Parses the documents of a file, with their anchors and merge keys resolved. Adds the values that Compose
    /// reads in another way to `notes`.
    pub(super) fn parse(text: &str, file: Option<&Rc<Path>>, notes: &mut Vec<(Place, &str)>) -> Result<Vec<Node>> {
        let text = text.trim_start_matches('\u{feff}');
        let options = serde_saphyr::options! { strict_booleans: true, with_snippet: false, legacy_octal_numbers: true };
        let mut documents: Vec<Node> =
            serde_saphyr::from_str_multiple_with_options(text, options).map_err(|error| {
                let (line, what) = (error.location().map_or(1, |it| it.line() as usize), error.to_string());
                Place { file: file.cloned(), line }.error(what.split(" at line ").next().unwrap_or_default())
            })?;
        let has_merge_key = text.contains("<<:");
        let mut complete = |node: &mut Node| {
            node.place.file = file.cloned();
            let has_inner_tag = node.children().any(|it| it.1.tag.is_some());
            if (has_merge_key || has_inner_tag) && (node.has_tag("!reset") || node.has_tag("!override")) {
                notes.push((node.place.clone(), "what Compose makes of this tag with `<<` or other tags: check it"));
            }
            let source = node.offset.and_then(|at| text.get(at as usize..)).unwrap_or_default();
            if let (Value::Text(word), None) = (&mut node.value, &node.tag)
                && source.starts_with(|it: char| it.is_ascii_digit() || "+-".contains(it))
            {
                // Compose takes more words for numbers and times than YAML 1.2 does.
                let shape = word.replace(|it: char| it.is_ascii_digit(), "0");
                if shape.starts_with("0000-0") && shape.chars().all(|it| "0-:.+TtZ ".contains(it)) {
                    notes.push((node.place.clone(), "the time that Compose adds to a date without quotes"));
                } else if word.trim_start_matches(['+', '-']).starts_with('0') || word.contains('_') {
                    *word = word.replace('_', "").parse().map_or(word.clone(), format_float);
                }
            }
            Ok(())
        };
        documents.iter_mut().try_for_each(|it| it.visit(&mut complete)).map(|()| documents)
    }

    /// Calls `change` for this node and all within it.
    pub(super) fn visit(&mut self, change: &mut impl FnMut(&mut Node) -> Result<()>) -> Result<()> {
        change(self)?;
        match &mut self.value {
            Value::List(items) => items.iter_mut().try_for_each(|it| it.visit(change)),
            _ => self.children().try_for_each(|(_, it)| it.visit(change)),
        }
    }

    /// Returns the entries of a mapping. Other values have none.
    pub(super) fn children(&mut self) -> impl Iterator<Item = (&str, &mut Node)> {
        let entries = if let Value::Map(entries) = &mut self.value { &mut entries[..] } else { &mut [] };
        entries.iter_mut().map(|(key, node)| (&**key, node))
    }

    /// Returns another value at the place of this one.
    pub(super) fn with(&self, value: Value) -> Node {
        Node { place: self.place.clone(), value, ..Node::default() }
    }

    pub(super) fn has_tag(&self, tag: &str) -> bool {
        self.tag.as_deref() == Some(tag)
    }

    pub(super) fn error(&self, what: impl Into<String>) -> ComposeError {
        self.place.error(what)
    }

    /// Removes and returns an entry of a mapping. A missing one is null.
    pub(super) fn take(&mut self, key: &str) -> Node {
        let missing = self.with(Value::Null);
        let Value::Map(entries) = &mut self.value else { return missing };
        entries.iter().position(|(name, _)| name == key).map_or(missing, |at| entries.remove(at).1)
    }

    /// Removes and returns a boolean, which Compose also accepts in the words of YAML 1.1.
    pub(super) fn take_flag(&mut self, key: &str) -> Result<Option<bool>> {
        let node = self.take(key);
        match if node.is_null() { return Ok(None) } else { node.text()?.to_lowercase() }.as_str() {
            "true" | "yes" | "y" | "on" => Ok(Some(true)),
            "false" | "no" | "n" | "off" => Ok(Some(false)),
            _ => Err(node.error(format!("`{key}` must be true or false"))),
        }
    }

    /// Removes and returns a text. An empty one, as an unset variable leaves it, counts as missing.
    pub(super) fn take_text(&mut self, key: &str) -> Result<Option<String>> {
        let node = self.take(key);
        if node.is_null() { Ok(None) } else { node.text().map(|it| Some(it).filter(|it| !it.is_empty())) }
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(self.value, Value::Null)
    }

    /// Returns `true` for null, and for a mapping in which all values are empty.
    pub(super) fn is_empty(&self) -> bool {
        self.is_null() || matches!(&self.value, Value::Map(entries) if entries.iter().all(|it| it.1.is_empty()))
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

    /// Returns the same as [`Node::entries`], as items `NAME` and `NAME=VALUE`. A name can have a list of values.
    pub(super) fn assignments(self) -> Result<Vec<Node>> {
        let mut all = Vec::new();
        for (name, entry) in self.entries()? {
            all.extend(entry.is_null().then(|| entry.with(Value::Text(name.clone()))));
            for text in entry.clone().texts()? {
                all.push(entry.with(Value::Text(format!("{name}={text}"))));
            }
        }
        Ok(all)
    }
}

/// Formats a number with a fraction as Compose does.
fn format_float(number: f64) -> String {
    let text = format!("{number:e}");
    match text.split_once('e').and_then(|(digits, it)| Some((digits, it.parse::<i32>().ok()?))) {
        Some((digits, exponent)) if !(-4..6).contains(&exponent) => format!("{digits}e{exponent:+03}"),
        _ => number.to_string(),
    }
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Node, D::Error> {
        let Spanned { value: Tagged(value, tag), defined, .. } = Spanned::deserialize(from)?;
        let place = Place { file: None, line: defined.line() as usize };
        Ok(Node { place, value, tag, offset: defined.span().byte_offset() })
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

    visit_as_text!(visit_bool: bool, visit_i64: i64, visit_u64: u64, visit_str: &str);

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value, a list or a mapping")
    }

    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        Ok(Value::Text(format_float(number)))
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        std::iter::from_fn(|| items.next_element().transpose()).collect::<Result<_, _>>().map(Value::List)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        // A list or mapping begins in the line after its key.
        let at_key = |(key, node): (Spanned<String>, Node)| {
            (key.value, Node { place: Place { file: None, line: key.defined.line() as usize }, ..node })
        };
        let next = || entries.next_entry().transpose().map(|it| it.map(at_key));
        std::iter::from_fn(next).collect::<Result<_, _>>().map(Value::Map)
    }
}
