//! CIB as a tree of elements that can be changed and written. Text between elements is dropped.

use std::fmt::Write;

/// XML element.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Element {
    /// Tag name.
    pub name: String,
    /// Names and values of the attributes, in document order.
    pub attributes: Vec<(String, String)>,
    /// Child elements, in document order.
    pub children: Vec<Element>,
}

/// Position of an element: the index of the child at each level below the root.
pub type Path = Vec<usize>;

impl Element {
    /// Creates an element without children.
    #[must_use]
    pub fn new(name: &str, attributes: &[(&str, &str)]) -> Element {
        let attributes = attributes.iter().map(|(name, value)| ((*name).to_string(), (*value).to_string())).collect();
        Element { name: name.to_string(), attributes, children: Vec::new() }
    }

    /// Parses an XML document.
    ///
    /// # Errors
    /// Returns an error if the document is not well-formed.
    pub fn read(text: &str) -> Result<Element, String> {
        let document = roxmltree::Document::parse(text).map_err(|error| format!("cannot parse the CIB: {error}"))?;
        Ok(copy_element(document.root_element()))
    }

    /// Returns the value of an attribute, or an empty string if it is not set.
    #[must_use]
    pub fn get(&self, name: &str) -> &str {
        self.attributes.iter().find(|(known, _)| known == name).map_or("", |(_, value)| value)
    }

    /// Returns `true` if an attribute has one of these values.
    #[must_use]
    pub fn is(&self, name: &str, values: &[&str]) -> bool {
        values.contains(&self.get(name))
    }

    /// Sets an attribute.
    pub fn set(&mut self, name: &str, value: &str) {
        match self.attributes.iter_mut().find(|(known, _)| known == name) {
            Some((_, known)) => *known = value.to_string(),
            None => self.attributes.push((name.to_string(), value.to_string())),
        }
    }

    /// Returns the first child with this name. Creates it if there is none.
    pub fn child(&mut self, name: &str) -> &mut Element {
        let at = self.children.iter().position(|child| child.name == name).unwrap_or_else(|| {
            self.children.push(Element::new(name, &[]));
            self.children.len() - 1
        });
        &mut self.children[at]
    }

    /// Returns the element at a path, as returned by [`Element::paths`].
    #[must_use]
    pub fn at(&self, path: &[usize]) -> &Element {
        path.iter().fold(self, |element, &at| &element.children[at])
    }

    /// Returns the element at a path, so that it can be changed.
    pub fn at_mut(&mut self, path: &[usize]) -> &mut Element {
        path.iter().fold(self, |element, &at| &mut element.children[at])
    }

    /// Removes the element at a path. The root cannot be removed.
    pub fn remove(&mut self, path: &[usize]) {
        if let Some((&last, above)) = path.split_last() {
            self.at_mut(above).children.remove(last);
        }
    }

    /// Returns the paths of all elements that `wanted` accepts, in document order.
    #[must_use]
    pub fn paths(&self, wanted: impl Fn(&Element) -> bool) -> Vec<Path> {
        let mut found = Vec::new();
        let mut left = vec![(self, Vec::new())];
        while let Some((element, path)) = left.pop() {
            for (at, child) in element.children.iter().enumerate().rev() {
                let mut path = path.clone();
                path.push(at);
                left.push((child, path));
            }
            if wanted(element) {
                found.push(path);
            }
        }
        found
    }

    /// Returns the tree as XML, with one element per line.
    #[must_use]
    pub fn write(&self) -> String {
        let mut text = String::new();
        self.write_to(&mut text, 0);
        text
    }

    fn write_to(&self, text: &mut String, depth: usize) {
        let indent = "  ".repeat(depth);
        let mut put = |words: std::fmt::Arguments<'_>| text.write_fmt(words).expect("writing to a string cannot fail");
        put(format_args!("{indent}<{}", self.name));
        for (name, value) in &self.attributes {
            put(format_args!(" {name}=\"{}\"", escape_value(value)));
        }
        if self.children.is_empty() {
            text.push_str("/>\n");
            return;
        }
        text.push_str(">\n");
        self.children.iter().for_each(|child| child.write_to(text, depth + 1));
        text.write_fmt(format_args!("{indent}</{}>\n", self.name)).expect("writing to a string cannot fail");
    }
}

/// Sets a value in an attribute set of an element. Creates the set if there is none.
pub(crate) fn set_value(owner: &mut Element, set: &str, name: &str, value: &str) {
    let of = owner.get("id").to_string();
    let own = |child: &Element| child.name == set && child.get("id-ref").is_empty();
    let at = owner.children.iter().position(own).unwrap_or_else(|| {
        owner.children.insert(0, Element::new(set, &[("id", &format!("added-{of}-{set}"))]));
        0
    });
    let values = &mut owner.children[at];
    if let Some(known) = values.children.iter_mut().find(|it| it.get("name") == name) {
        known.set("value", value);
        return;
    }
    let id = format!("added-{of}-{}", name.replace('#', "."));
    values.children.push(Element::new("nvpair", &[("id", &id), ("name", name), ("value", value)]));
}

/// Returns a history entry in Pacemaker's format.
pub(crate) fn history_entry(
    resource: &str,
    slot: &str,
    operation: &str,
    interval: &str,
    exit: (i32, i32),
    call: i64,
    when: i64,
) -> Element {
    let (wanted, got) = exit;
    let key = format!("1:1:{wanted}:00000000-0000-4000-8000-000000000000");
    let kept = if slot == "last_failure" { "0" } else { interval };
    Element::new(
        "lrm_rsc_op",
        &[
            ("id", &format!("{resource}_{slot}_{kept}")),
            ("operation_key", &format!("{resource}_{operation}_{interval}")),
            ("operation", operation),
            ("crm_feature_set", "3.17.0"),
            ("transition-key", &key),
            ("transition-magic", &format!("0:{got};{key}")),
            ("call-id", &call.to_string()),
            ("rc-code", &got.to_string()),
            ("op-status", "0"),
            ("interval", interval),
            ("last-rc-change", &when.to_string()),
            ("exec-time", "10"),
            ("queue-time", "0"),
        ],
    )
}

fn copy_element(node: roxmltree::Node<'_, '_>) -> Element {
    let attributes = node.attributes().map(|it| (it.name().to_string(), it.value().to_string())).collect();
    let children = node.children().filter(roxmltree::Node::is_element).map(copy_element).collect();
    Element { name: node.tag_name().name().to_string(), attributes, children }
}

fn escape_value(value: &str) -> String {
    let pairs = [("&", "&amp;"), ("<", "&lt;"), (">", "&gt;"), ("\"", "&quot;"), ("\n", "&#10;"), ("\t", "&#9;")];
    pairs.iter().fold(value.to_string(), |text, (plain, written)| text.replace(plain, written))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_document_is_written_as_it_was_read() {
        let text = "<cib a=\"1 &lt; 2 &amp; &quot;3&quot;\"><x/><y id=\"i\"><z/></y></cib>";
        let read = Element::read(text).expect("well-formed");
        assert_eq!(read.get("a"), "1 < 2 & \"3\"");
        assert_eq!(Element::read(&read.write()), Ok(read));
    }

    #[test]
    fn elements_are_found_and_taken_away() {
        let mut cib = Element::read("<cib><x n=\"1\"/><y><x n=\"2\"/></y></cib>").expect("well-formed");
        let found = cib.paths(|it| it.name == "x");
        assert_eq!(found, [vec![0], vec![1, 0]]);
        cib.remove(&found[1]);
        assert_eq!(cib.write(), "<cib>\n  <x n=\"1\"/>\n  <y/>\n</cib>\n");
    }
}
