//! The subset of XPath with which agents query a CIB: elements by name, as children or at any depth, with given
//! attribute values. Example: `//node_state[@crmd='online']//nvpair[@name='x']`.
//!
//! The document has only the sections of [`SECTIONS`]. Paths that could match elements outside them, and other XPath
//! syntax, are refused, because "nothing matches" could be wrong.

/// An XML element of the CIB that agents can query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Element {
    pub(super) name: &'static str,
    pub(super) attributes: Vec<(&'static str, String)>,
    pub(super) children: Vec<Element>,
}

/// Elements that the document contains completely, with their attributes.
const SECTIONS: [(&str, &[&str]); 9] = [
    ("nodes", &[]),
    ("node", &["id", "uname"]),
    ("status", &[]),
    ("node_state", &["id", "uname", "in_ccm", "crmd", "join"]),
    ("transient_attributes", &["id"]),
    ("lrm", &["id"]),
    ("lrm_resources", &[]),
    ("lrm_resource", &["id"]),
    ("lrm_rsc_op", &["id", "operation_key", "operation", "interval", "on_node", "call-id", "rc-code", "op-status"]),
];

/// Elements that occur inside [`SECTIONS`] and also elsewhere, with their attributes.
const NESTED_ELEMENTS: [(&str, &[&str]); 3] =
    [("instance_attributes", &["id"]), ("utilization", &["id"]), ("nvpair", &["id", "name", "value"])];

/// Elements that enclose [`SECTIONS`].
const PARENT_ELEMENTS: [&str; 2] = ["cib", "configuration"];

/// XPath with which an agent queries the CIB.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Path {
    steps: Vec<PathStep>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct PathStep {
    /// Set after `//`: the element can be at any depth, not only a child.
    deep: bool,
    name: String,
    /// Attribute values that the element must have, by name.
    wanted: Vec<(String, String)>,
}

impl Path {
    /// Parses a path. Returns `None` if the path is not supported.
    pub(super) fn parse(text: &str) -> Option<Path> {
        let mut rest = text.trim();
        let mut steps = Vec::new();
        while !rest.is_empty() {
            rest = rest.strip_prefix('/')?;
            let deep = rest.starts_with('/');
            rest = rest.trim_start_matches('/');
            let end = rest.find(|c: char| !is_name(c)).unwrap_or(rest.len());
            let (name, after) = rest.split_at(end);
            rest = after;
            let mut wanted = Vec::new();
            while let Some(inside) = rest.strip_prefix('[') {
                rest = parse_predicate(inside, &mut wanted)?;
            }
            steps.push(PathStep { deep, name: name.to_owned(), wanted });
        }
        let path = Path { steps };
        path.is_supported().then_some(path)
    }

    fn is_supported(&self) -> bool {
        let mut inside = false;
        for step in &self.steps {
            let section = SECTIONS.iter().find(|(name, _)| *name == step.name);
            inside |= section.is_some();
            let known = section.or_else(|| NESTED_ELEMENTS.iter().find(|(name, _)| inside && *name == step.name));
            let fits = match known {
                Some((_, attributes)) => step.wanted.iter().all(|(name, _)| attributes.contains(&name.as_str())),
                None => !inside && step.wanted.is_empty() && PARENT_ELEMENTS.contains(&step.name.as_str()),
            };
            if !fits {
                return false;
            }
        }
        inside
    }

    /// Returns the value that the path requires for an attribute of this element, if any.
    pub(super) fn required_value(&self, element: &str, attribute: &str) -> Option<&str> {
        let wanted = self.steps.iter().filter(|step| step.name == element).flat_map(|step| &step.wanted);
        wanted.into_iter().find(|(name, _)| name == attribute).map(|(_, value)| value.as_str())
    }

    /// Returns the matching elements in the order of the document, each one once.
    pub(super) fn find<'d>(&self, document: &'d Element) -> Vec<&'d Element> {
        let mut found = Vec::new();
        self.collect_matches(document, &[0], &mut found);
        found
    }

    /// Matches `element` against the steps with these indexes, then its children against the steps that follow.
    fn collect_matches<'d>(&self, element: &'d Element, next: &[usize], found: &mut Vec<&'d Element>) {
        let mut below: Vec<usize> = next.iter().copied().filter(|at| self.steps[*at].deep).collect();
        let fits = |at: &&usize| self.steps[**at].matches(element);
        for at in next.iter().filter(fits) {
            if at + 1 == self.steps.len() {
                found.push(element);
            } else if !below.contains(&(at + 1)) {
                below.push(at + 1);
            }
        }
        for child in element.children.iter().filter(|_| !below.is_empty()) {
            self.collect_matches(child, &below, found);
        }
    }
}

impl PathStep {
    fn matches(&self, element: &Element) -> bool {
        let has = |(name, value): &(String, String)| element.attributes.iter().any(|(n, v)| n == name && v == value);
        element.name == self.name && self.wanted.iter().all(has)
    }
}

fn is_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '-')
}

/// Parses `@name='value' and ...]` and returns the text after it.
fn parse_predicate<'t>(mut rest: &'t str, wanted: &mut Vec<(String, String)>) -> Option<&'t str> {
    loop {
        let (name, after) = rest.trim_start().strip_prefix('@')?.split_once('=')?;
        let after = after.trim_start();
        let quote = after.chars().next().filter(|c| matches!(c, '\'' | '"'))?;
        let (value, after) = after[1..].split_once(quote)?;
        let name = name.trim_end();
        if !name.chars().all(is_name) {
            return None;
        }
        wanted.push((name.to_owned(), value.to_owned()));
        rest = after.trim_start();
        if let Some(after) = rest.strip_prefix(']') {
            return Some(after);
        }
        rest = rest.strip_prefix("and")?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn element(name: &'static str, attributes: &[(&'static str, &str)], children: Vec<Element>) -> Element {
        let attributes = attributes.iter().map(|(name, value)| (*name, (*value).to_owned())).collect();
        Element { name, attributes, children }
    }

    fn document() -> Element {
        let state = |node: &str, crmd: &str, operation: &str| {
            let note = element("nvpair", &[("name", "rmq"), ("value", &format!("rabbit@{node}"))], vec![]);
            let start = element("lrm_rsc_op", &[("operation", "start"), ("op-status", operation)], vec![]);
            let lrm = element("lrm", &[], vec![element("lrm_resource", &[("id", "etcd")], vec![start])]);
            element(
                "node_state",
                &[("uname", node), ("crmd", crmd)],
                vec![lrm, element("transient_attributes", &[], vec![note])],
            )
        };
        let states = vec![state("n1", "online", "0"), state("n2", "online", "-1"), state("n3", "offline", "0")];
        element("cib", &[], vec![element("status", &[], states)])
    }

    #[test]
    fn the_paths_of_public_agents_lead_where_they_should() {
        let document = document();
        let found = |path: &str| {
            let path = Path::parse(path).unwrap_or_else(|| panic!("{path} is not supported"));
            path.find(&document).len()
        };
        assert_eq!(found("//node_state[@crmd='online']//nvpair[@name='rmq']"), 2);
        assert_eq!(found("//node_state//nvpair[@name='rmq']"), 3);
        assert_eq!(found("//node_state//nvpair[@name='other']"), 0);
        let pending = |node: &str| {
            found(&format!(
                "//node_state[@uname='{node}']//lrm_resource[@id='etcd']/lrm_rsc_op[@operation='start'][@op-status='-1']"
            ))
        };
        assert_eq!((pending("n1"), pending("n2")), (0, 1));
        assert_eq!(found("/cib/status/node_state[@uname=\"n1\" and @crmd=\"online\"]"), 1);
        assert_eq!(found("/cib/node_state"), 0, "`/` matches children only");
        assert_eq!(found("//status//node_state//lrm_rsc_op"), 3, "each element once");
    }

    #[test]
    fn what_could_be_somewhere_else_is_not_answered() {
        for path in [
            "//primitive[@id='web']",
            "//nvpair[@name='rmq']",
            "/cib/configuration//nvpair",
            "//crm_config//nvpair[@name='dc-version']",
            "//node_state[@crm-debug-origin='x']",
            "//node_state[1]",
            "//node_state[contains(@uname, 'n')]",
            "//node_state/@uname",
            "//node_state/*",
            "count(//node_state)",
            "//cib",
            "node_state",
            "//node_state[@uname='n1",
            "//node_state[é='n1']",
            "",
        ] {
            assert_eq!(Path::parse(path), None, "{path}");
        }
    }
}
