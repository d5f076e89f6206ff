//! Identifiers of objects that have no name in a cluster file: keyword and position.
//!
//! For example `avoid (line 21)`, or `avoid (shop.toml:21)` if the file is known. IDs in a CIB contain neither spaces
//! nor parentheses, so the two cannot be confused.

use super::{AttributeSet, Configuration};
use crate::Constraints;
use crate::entry::Entry;
use std::fmt;

/// Position of an object in a cluster file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin<'a> {
    /// Keyword of the object: `avoid`, `[[location]]`.
    pub word: &'a str,
    /// Name of the cluster file, if known.
    pub file: Option<&'a str>,
    /// Line in the cluster file, counted from 1.
    pub line: u32,
}

impl<'a> Origin<'a> {
    /// Returns the identifier for a keyword in this line.
    #[must_use]
    pub fn identifier(word: &str, line: u32) -> String {
        format!("{word} (line {line})")
    }

    /// Parses an identifier. Returns `None` for any other name.
    #[must_use]
    pub fn parse(name: &'a str) -> Option<Origin<'a>> {
        let (word, place) = name.strip_suffix(')')?.split_once(" (")?;
        let (file, line) = match place.strip_prefix("line ") {
            Some(line) => (None, line),
            None => place.rsplit_once(':').map(|(file, line)| (Some(file), line))?,
        };
        Some(Origin { word, file, line: line.parse().ok()? })
    }
}

impl fmt::Display for Origin<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.file {
            Some(file) => write!(f, "`{}` at {file}:{}", self.word, self.line),
            None => write!(f, "`{}` in line {}", self.word, self.line),
        }
    }
}

impl Configuration {
    /// Adds the file name to all identifiers that contain a line.
    pub fn set_file(&mut self, file: &str) {
        for name in self.identifiers() {
            let Some(Origin { word, file: None, line }) = Origin::parse(name) else { continue };
            *name = format!("{word} ({file}:{line})");
        }
    }

    /// Clears all identifiers that contain a line, so that a comparison of two files ignores moved lines.
    pub(crate) fn clear_positions(&mut self) {
        clear_positions(self.identifiers());
    }

    /// Returns the identifiers of all objects that have no name in a cluster file.
    fn identifiers(&mut self) -> Vec<&mut String> {
        let Constraints { locations, colocations, orders, tickets } = &mut self.constraints;
        let mut names = Vec::from_iter(locations.iter_mut().flat_map(Entry::identifiers));
        names.extend(colocations.iter_mut().flat_map(Entry::identifiers));
        names.extend(orders.iter_mut().flat_map(Entry::identifiers));
        names.extend(tickets.iter_mut().flat_map(Entry::identifiers));
        names.extend(self.resources.iter_mut().chain(&mut self.templates).flat_map(Entry::identifiers));
        names.extend(self.fencing_levels.iter_mut().map(|it| &mut it.id));
        names.extend(ids_of_sets(&mut self.resource_defaults).chain(ids_of_sets(&mut self.operation_defaults)));
        names
    }
}

/// Clears those of the identifiers that contain a line.
pub(crate) fn clear_positions(identifiers: Vec<&mut String>) {
    identifiers.into_iter().filter(|name| Origin::parse(name).is_some()).for_each(String::clear);
}

pub(crate) fn ids_of_sets<T>(sets: &mut [AttributeSet<T>]) -> impl Iterator<Item = &mut String> {
    sets.iter_mut().map(|set| &mut set.id)
}

#[cfg(test)]
mod tests {
    use super::Origin;

    const FILE: &str = "[cluster]\nname = \"t\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n[resources.db]\n\
                        agent = \"ocf:heartbeat:pgsql\"\n[resources.web]\nagent = \"ocf:heartbeat:nginx\"\n\
                        avoid = [\"a\"]\nwith = \"db\"\n[[location]]\nresource = \"db\"\nnode = \"a\"\nscore = 5\n";

    #[test]
    fn a_constraint_is_named_by_its_word_and_its_place() {
        let mut written = crate::parse(FILE).config.expect("it is a valid file").written;
        let locations: Vec<String> = written.constraints.locations.iter().map(|it| it.id.to_string()).collect();
        assert_eq!(locations, ["avoid (line 9)", "[[location]] (line 11)"]);
        written.set_file("my (old) shop.toml");
        let with = &written.constraints.colocations[0].id;
        assert_eq!(with, "with (my (old) shop.toml:10)");
        let place = Origin::parse(with).expect("contains a position");
        assert_eq!((place.word, place.file, place.line), ("with", Some("my (old) shop.toml"), 10));
        assert_eq!(place.to_string(), "`with` at my (old) shop.toml:10");
    }

    #[test]
    fn a_name_that_somebody_gave_has_no_place() {
        for name in ["ip-on-n2", "avoid (line x)", "avoid (line 9", "()", "a (b)"] {
            assert_eq!(Origin::parse(name), None, "{name}");
        }
    }
}
