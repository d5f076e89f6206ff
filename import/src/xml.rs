//! Reads XML element by element, without building a tree, which would need much memory for a large CIB.
//!
//! [`Xml::for_each_child`] passes each child element to a function. If the child is a reference (`id-ref`), the
//! function gets the target element instead. Document types are refused, and the depth and the number of nested
//! references are limited.

use crate::ReadError;
use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::Event;
use quick_xml::events::attributes::Attributes;
use std::borrow::Cow;
use std::cell::Cell;
use std::collections::BTreeMap;

/// Maximum depth of nested elements.
const MAX_DEPTH: usize = 64;
/// Maximum number of references inside referenced elements, per text.
const MAX_NESTED_REFERENCES: usize = 10_000;

/// Positions of elements by id, and the number of nested references that were followed.
pub(crate) struct References {
    places: BTreeMap<String, usize>,
    nested: Cell<usize>,
}

/// Start tag of an XML element.
#[derive(Clone)]
pub(crate) struct Element<'a> {
    pub(crate) name: &'a str,
    pub(crate) attributes: Vec<(&'a str, Cow<'a, str>)>,
    /// Position of the tag in the text, in bytes.
    at: usize,
    /// Set for elements of the form `<name/>`.
    empty: bool,
}

/// XML reader at a position in the text.
pub(crate) struct Xml<'a> {
    text: &'a str,
    /// Position at which `reader` started.
    base: usize,
    reader: Reader<&'a [u8]>,
    references: &'a References,
    depth: usize,
    /// Set while reading a referenced element.
    referred: bool,
}

impl References {
    /// Finds the elements that references can point to. The result is empty if the text has no references.
    pub(crate) fn find(text: &str) -> Result<References, ReadError> {
        let mut references = References { places: BTreeMap::new(), nested: Cell::new(0) };
        if text.contains("id-ref") {
            let none = References { places: BTreeMap::new(), nested: Cell::new(0) };
            let mut xml = Xml::new(text, &none);
            while let Some(element) = xml.next_element(None)? {
                if element.name == "status" {
                    break;
                }
                if let Some(id) = element.get("id") {
                    references.places.entry(id.to_string()).or_insert(element.at);
                }
            }
        }
        Ok(references)
    }
}

impl<'a> Element<'a> {
    /// Returns the value of an attribute.
    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(key, _)| *key == name).map(|(_, value)| value.as_ref())
    }

    /// Returns a copy of an attribute's value.
    pub(crate) fn owned(&self, name: &str) -> Option<String> {
        self.get(name).map(str::to_string)
    }

    /// Returns a copy of an attribute's value, or an empty string if it is missing.
    pub(crate) fn text(&self, name: &str) -> String {
        self.get(name).unwrap_or_default().to_string()
    }
}

impl<'a> Xml<'a> {
    /// Creates a reader at the start of a text.
    pub(crate) fn new(text: &'a str, references: &'a References) -> Xml<'a> {
        Xml { text, base: 0, reader: Reader::from_str(text), references, depth: 0, referred: false }
    }

    /// Returns the root element. Everything before it is skipped.
    pub(crate) fn root(&mut self) -> Result<Element<'a>, ReadError> {
        self.next_element(None)?.ok_or_else(|| self.error_at(0, "there is no element in the text".to_string()))
    }

    /// Returns an error if another element follows the root element.
    pub(crate) fn expect_end(&mut self) -> Result<(), ReadError> {
        match self.next_element(None)? {
            None => Ok(()),
            Some(element) => Err(self.element_error(&element, "a second root element")),
        }
    }

    /// Calls `read` for each child of `parent`, with the reader at that child. `read` must read the contents of the
    /// child, or skip them with [`Xml::skip`].
    pub(crate) fn for_each_child(
        &mut self,
        parent: &Element<'a>,
        read: &mut dyn FnMut(&mut Xml<'a>, Element<'a>) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        if parent.empty {
            return Ok(());
        }
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(self.element_error(parent, "elements are nested too deeply"));
        }
        while let Some(child) = self.next_element(Some(parent))? {
            match child.get("id-ref") {
                None => read(self, child)?,
                Some(target) => {
                    let mut other = self.open_reference(target, &child)?;
                    let mut element = other.root()?;
                    for (key, value) in &child.attributes {
                        if *key != "id-ref" {
                            element.attributes.retain(|(name, _)| name != key);
                            element.attributes.push((key, value.clone()));
                        }
                    }
                    read(&mut other, element)?;
                    self.skip(&child)?;
                }
            }
        }
        self.depth -= 1;
        Ok(())
    }

    /// Like [`Xml::for_each_child`], but skips the children that do not have this name.
    pub(crate) fn for_each_named(
        &mut self,
        parent: &Element<'a>,
        name: &str,
        read: &mut dyn FnMut(&mut Xml<'a>, Element<'a>) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        self.for_each_child(parent, &mut |xml, child| {
            if child.name == name { read(xml, child) } else { xml.skip(&child) }
        })
    }

    /// Returns the children of `parent`, and skips their contents.
    pub(crate) fn children(&mut self, parent: &Element<'a>) -> Result<Vec<Element<'a>>, ReadError> {
        let mut children = Vec::new();
        self.for_each_child(parent, &mut |xml, child| xml.skip(&child).map(|()| children.push(child)))?;
        Ok(children)
    }

    /// Skips the contents of an element.
    pub(crate) fn skip(&mut self, element: &Element<'a>) -> Result<(), ReadError> {
        if element.empty {
            return Ok(());
        }
        let mut open = 1_usize;
        loop {
            match self.next_event()? {
                Event::Start(_) => open += 1,
                Event::End(_) if open == 1 => return Ok(()),
                Event::End(_) => open -= 1,
                Event::Eof => return Err(self.unclosed_error(element)),
                _ => {}
            }
        }
    }

    /// Returns an error with the position of an element.
    pub(crate) fn element_error(&self, element: &Element<'a>, what: &str) -> ReadError {
        self.error_at(element.at, format!("<{}>: {what}", element.name))
    }

    /// Returns a reader at the element with this id.
    fn open_reference(&self, target: &str, from: &Element<'a>) -> Result<Xml<'a>, ReadError> {
        let Some(place) = self.references.places.get(target) else {
            return Err(self.element_error(from, &format!("id-ref=\"{target}\", but no element has this id")));
        };
        if self.referred {
            self.references.nested.set(self.references.nested.get() + 1);
        }
        if self.references.nested.get() > MAX_NESTED_REFERENCES {
            return Err(self.element_error(from, "too many references inside referenced elements"));
        }
        Ok(Xml {
            text: self.text,
            base: *place,
            reader: Reader::from_str(&self.text[*place..]),
            references: self.references,
            depth: self.depth,
            referred: true,
        })
    }

    fn next_event(&mut self) -> Result<Event<'a>, ReadError> {
        match self.reader.read_event() {
            Ok(Event::DocType(_)) => {
                Err(self.error_at(self.position(), "document types are not supported".to_string()))
            }
            Ok(event) => Ok(event),
            Err(error) => {
                let at = usize::try_from(self.reader.error_position()).unwrap_or(usize::MAX);
                Err(self.error_at(self.base.saturating_add(at), error.to_string()))
            }
        }
    }

    /// Returns the next child of `parent`, or `None` at its end. Without a parent, returns the next element at any
    /// depth, or `None` at the end of the text.
    fn next_element(&mut self, parent: Option<&Element<'a>>) -> Result<Option<Element<'a>>, ReadError> {
        loop {
            let (length, name, empty) = match self.next_event()? {
                Event::Start(start) => (start.len(), start.name().as_ref().len(), false),
                Event::Empty(start) => (start.len(), start.name().as_ref().len(), true),
                Event::End(_) if parent.is_some() => return Ok(None),
                Event::Eof => return parent.map_or(Ok(None), |parent| Err(self.unclosed_error(parent))),
                _ => continue,
            };
            return self.read_element(length, name, empty).map(Some);
        }
    }

    /// Returns the element that was just read. Its tag has `length` bytes inside the brackets, `name` of them for the
    /// name.
    fn read_element(&mut self, length: usize, name: usize, empty: bool) -> Result<Element<'a>, ReadError> {
        let behind = if empty { 2 } else { 1 };
        let begin = self.position().saturating_sub(behind + length);
        let inner = self.text.get(begin..begin + length).unwrap_or_default();
        let mut attributes: Vec<(&'a str, Cow<'a, str>)> = Vec::with_capacity(20);
        // The library returns slices of `inner`, which is valid UTF-8.
        let slice = |bytes: &[u8]| {
            let at = (bytes.as_ptr() as usize).saturating_sub(inner.as_ptr() as usize);
            inner.get(at..at + bytes.len()).unwrap_or_default()
        };
        let mut parts = Attributes::new(inner, name);
        for attribute in parts.with_checks(false) {
            let attribute = attribute.map_err(|error| self.error_at(begin, error.to_string()))?;
            let key = slice(attribute.key.into_inner());
            if attributes.iter().any(|(other, _)| *other == key) {
                return Err(self.error_at(begin, format!("attribute {key} is written twice")));
            }
            let raw = match attribute.value {
                Cow::Borrowed(bytes) => slice(bytes),
                Cow::Owned(_) => "",
            };
            let value = unescape(raw).map_err(|error| self.error_at(begin, error.to_string()))?;
            attributes.push((key, value));
        }
        let name = inner.get(..name).unwrap_or_default();
        Ok(Element { name, attributes, at: begin.saturating_sub(1), empty })
    }

    fn position(&self) -> usize {
        self.base.saturating_add(usize::try_from(self.reader.buffer_position()).unwrap_or(usize::MAX))
    }

    fn unclosed_error(&self, element: &Element<'a>) -> ReadError {
        self.error_at(element.at, format!("<{}> is never closed", element.name))
    }

    fn error_at(&self, at: usize, what: String) -> ReadError {
        let before = &self.text.as_bytes()[..at.min(self.text.len())];
        ReadError { line: 1 + before.iter().filter(|byte| **byte == b'\n').count(), what }
    }
}
