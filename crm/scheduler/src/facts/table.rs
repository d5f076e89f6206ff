//! A small table of names and values.
//!
//! Resources have few options, but a cluster has many resources. A sorted list needs a third of the memory of a tree,
//! and the first access to memory is a large part of the cost of a short schedule.

use std::borrow::Borrow;

/// Values by name, sorted by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table<T>(Vec<(T, T)>);

impl<T> Default for Table<T> {
    fn default() -> Self {
        Table(Vec::new())
    }
}

impl<T: Ord + Borrow<str>> Table<T> {
    /// Creates an empty table.
    #[must_use]
    pub fn new() -> Self {
        Table::default()
    }

    fn position(&self, name: &str) -> Result<usize, usize> {
        self.0.binary_search_by(|(other, _)| other.borrow().cmp(name))
    }

    /// Returns the value with this name.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&T> {
        self.position(name).ok().map(|at| &self.0[at].1)
    }

    /// Returns `true` if there is a value with this name.
    #[must_use]
    pub fn contains_key(&self, name: &str) -> bool {
        self.position(name).is_ok()
    }

    /// Sets the value with this name.
    pub fn insert(&mut self, name: T, value: T) {
        match self.position(name.borrow()) {
            Ok(at) => self.0[at].1 = value,
            Err(at) => self.0.insert(at, (name, value)),
        }
    }

    /// Inserts a pair if there is no value with this name.
    pub(crate) fn insert_if_absent(&mut self, name: &str, pair: impl FnOnce() -> (T, T)) {
        if let Err(at) = self.position(name) {
            self.0.insert(at, pair());
        }
    }

    /// Removes and returns the value with this name.
    pub fn remove(&mut self, name: &str) -> Option<T> {
        self.position(name).ok().map(|at| self.0.remove(at).1)
    }

    /// Removes all values whose names do not satisfy `fits`.
    pub fn retain(&mut self, fits: impl Fn(&T) -> bool) {
        self.0.retain(|(name, _)| fits(name));
    }

    /// Iterates over names and values.
    pub fn iter(&self) -> impl Iterator<Item = (&T, &T)> {
        self.0.iter().map(|(name, value)| (name, value))
    }
}

impl<T> IntoIterator for Table<T> {
    type Item = (T, T);
    type IntoIter = std::vec::IntoIter<(T, T)>;
    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<T: Ord + Borrow<str>> Extend<(T, T)> for Table<T> {
    fn extend<I: IntoIterator<Item = (T, T)>>(&mut self, pairs: I) {
        pairs.into_iter().for_each(|(name, value)| self.insert(name, value));
    }
}

impl<T: Ord + Borrow<str>> FromIterator<(T, T)> for Table<T> {
    fn from_iter<I: IntoIterator<Item = (T, T)>>(pairs: I) -> Self {
        let mut table = Table::new();
        table.extend(pairs);
        table
    }
}
