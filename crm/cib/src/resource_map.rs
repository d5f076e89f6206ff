//! Sorted map by resource whose copies share their content.
//!
//! Plans, summaries and previews each get a copy of the CIB. The entries are in chunks, so that a copy, a change and
//! the comparison of two copies visit only the list of chunks, and those that have changed.

use crate::History;
use config::ResourceId;
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::{fmt, slice};

/// Maximum number of entries in a chunk. Tests have few resources, and need several chunks too.
const MAX_CHUNK: usize = if cfg!(test) { 3 } else { 64 };

type Entry<V> = (ResourceId, Arc<V>);

/// Values by the name of a resource or instance. It is serialized like a `BTreeMap`.
#[derive(Clone)]
pub struct ResourceMap<V>(Vec<Arc<Chunk<V>>>);

/// Consecutive entries, at least one.
#[derive(Clone)]
struct Chunk<V> {
    entries: Vec<Entry<V>>,
    /// `true` if [`ResourceMap::eventful`] has found an entry here. Every change resets it.
    is_eventful: OnceLock<bool>,
}

impl<V: Clone> Chunk<V> {
    fn new(entries: Vec<Entry<V>>) -> Arc<Chunk<V>> {
        Arc::new(Chunk { entries, is_eventful: OnceLock::new() })
    }

    fn open(self: &mut Arc<Self>) -> &mut Vec<Entry<V>> {
        let own = Arc::make_mut(self);
        own.is_eventful.take();
        &mut own.entries
    }
}

impl<V> ResourceMap<V> {
    /// Returns `true` if there are no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.iter().map(|chunk| chunk.entries.len()).sum()
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns the index of the chunk for a name, and the result of the search in it.
    fn find(&self, name: &str) -> (usize, Result<usize, usize>) {
        let at = self.0.get(1..).unwrap_or_default().partition_point(|chunk| chunk.entries[0].0.as_str() <= name);
        (at, self.0.get(at).map_or(Err(0), |chunk| chunk.entries.binary_search_by(|(id, _)| id.as_str().cmp(name))))
    }

    /// Returns the value for exactly this name.
    pub fn get(&self, name: &(impl Borrow<str> + ?Sized)) -> Option<&V> {
        let (chunk, at) = self.find(name.borrow());
        at.ok().map(|at| &*self.0[chunk].entries[at].1)
    }

    /// Returns all entries, sorted by name.
    #[must_use]
    pub fn iter(&self) -> Entries<'_, V> {
        Entries { current: [].iter(), later: self.0.iter() }
    }

    /// Returns all names, sorted.
    pub fn keys(&self) -> impl Iterator<Item = &ResourceId> + Clone {
        self.iter().map(|(id, _)| id)
    }

    /// Returns all values, sorted by name.
    pub fn values(&self) -> impl Iterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// Returns the entries of a resource and of its numbered instances. `base` has no number.
    pub fn instances<'m>(&'m self, base: &str) -> impl Iterator<Item = (&'m ResourceId, &'m V)> + Clone + use<'m, V> {
        let first = self.iter_from(base).next().filter(|(id, _)| id.as_str().starts_with(base));
        // Other names can lie between them: `web`, `web2`, `web:0`.
        let prefix = first.map(|_| [base, ":"].concat());
        let numbered = prefix.map(|it| self.iter_from(&it).take_while(move |(id, _)| id.as_str().starts_with(&it)));
        first.filter(|(id, _)| id.as_str() == base).into_iter().chain(numbered.into_iter().flatten())
    }

    fn iter_from(&self, name: &str) -> Entries<'_, V> {
        let (chunk, Ok(at) | Err(at)) = self.find(name);
        let mut later = self.0[chunk..].iter();
        Entries { current: later.next().map(|chunk| chunk.entries[at..].iter()).unwrap_or_default(), later }
    }

    fn entries(&self) -> impl Iterator<Item = &Entry<V>> {
        self.0.iter().flat_map(|chunk| &chunk.entries)
    }
}

impl<V: Eq> ResourceMap<V> {
    /// Returns the names that only one of the maps has, or whose values differ.
    #[must_use]
    pub fn differences<'m>(&'m self, other: &'m ResourceMap<V>) -> BTreeSet<&'m ResourceId> {
        let is_shared = |(one, other): &(&Arc<Chunk<V>>, &Arc<Chunk<V>>)| Arc::ptr_eq(one, other);
        let head = self.0.iter().zip(&other.0).take_while(is_shared).count();
        let tail = self.0[head..].iter().rev().zip(other.0[head..].iter().rev()).take_while(is_shared).count();
        let [mut left, mut right] =
            [self, other].map(|it| it.0[head..it.0.len() - tail].iter().flat_map(|chunk| &chunk.entries).peekable());
        let mut found = BTreeSet::new();
        while let (Some(&one), Some(&other)) = (left.peek(), right.peek()) {
            let first = (&one.0).min(&other.0);
            if left.next_if(|it| it.0 == *first) != right.next_if(|it| it.0 == *first) {
                found.insert(first);
            }
        }
        found.extend(left.chain(right).map(|(id, _)| id));
        found
    }
}

impl<V: Clone> ResourceMap<V> {
    /// Returns the value for exactly this name, for a change.
    pub fn get_mut(&mut self, name: &ResourceId) -> Option<&mut V> {
        let (chunk, at) = self.find(name.as_str());
        at.ok().map(|at| Arc::make_mut(&mut self.0[chunk].open()[at].1))
    }

    /// Like [`ResourceMap::get_mut`], but adds the default value if the name is missing.
    pub fn get_or_default(&mut self, name: &ResourceId) -> &mut V
    where
        V: Default,
    {
        if self.get(name).is_none() {
            self.set(name, Some(V::default()));
        }
        self.get_mut(name).expect("it was just added")
    }

    /// Adds or replaces a value; `None` removes it.
    pub fn set(&mut self, name: &ResourceId, value: Option<V>) {
        let (chunk, at) = self.find(name.as_str());
        match (at, value.map(Arc::new)) {
            (Ok(at), Some(value)) => self.0[chunk].open()[at].1 = value,
            (Ok(_), None) if self.0[chunk].entries.len() == 1 => drop(self.0.remove(chunk)),
            (Ok(at), None) => drop(self.0[chunk].open().remove(at)),
            (Err(_), None) => {}
            (Err(_), Some(value)) if self.is_empty() => self.0.push(Chunk::new(vec![(name.clone(), value)])),
            (Err(at), Some(value)) => {
                let entries = self.0[chunk].open();
                entries.insert(at, (name.clone(), value));
                if entries.len() > MAX_CHUNK {
                    let upper = entries.split_off(entries.len() / 2);
                    self.0.insert(chunk + 1, Chunk::new(upper));
                }
            }
        }
    }

    /// Removes all entries that `is_kept` rejects.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&ResourceId, &V) -> bool) {
        let removed = Vec::from_iter(self.iter().filter(|(id, it)| !is_kept(id, it)).map(|(id, _)| id.clone()));
        removed.iter().for_each(|id| self.set(id, None));
    }

    /// Returns the selected entries for a change. The others stay shared.
    pub fn select_mut(
        &mut self,
        is_selected: impl Fn(&ResourceId, &V) -> bool + Copy,
    ) -> impl Iterator<Item = (&ResourceId, &mut V)> {
        let chunks = self.0.iter_mut().filter(move |chunk| chunk.entries.iter().any(|(id, it)| is_selected(id, it)));
        let entries = chunks.flat_map(Chunk::open).filter(move |(id, it)| is_selected(id, it));
        entries.map(|(id, it)| (&*id, Arc::make_mut(it)))
    }
}

impl ResourceMap<History> {
    /// Returns the histories for which [`History::is_eventful`] holds, sorted by name. Usually these are few.
    pub fn eventful(&self) -> impl Iterator<Item = (&ResourceId, &History)> + Clone {
        let search = |chunk: &Chunk<History>| chunk.entries.iter().any(|(_, it)| it.is_eventful());
        let chunks = self.0.iter().filter(move |chunk| *chunk.is_eventful.get_or_init(|| search(chunk)));
        chunks.flat_map(|chunk| &chunk.entries).map(|(id, it)| (id, &**it)).filter(|(_, it)| it.is_eventful())
    }
}

/// Iterator over a [`ResourceMap`].
pub struct Entries<'m, V> {
    current: slice::Iter<'m, Entry<V>>,
    later: slice::Iter<'m, Arc<Chunk<V>>>,
}

impl<V> Clone for Entries<'_, V> {
    fn clone(&self) -> Self {
        Entries { current: self.current.clone(), later: self.later.clone() }
    }
}

impl<'m, V> Iterator for Entries<'m, V> {
    type Item = (&'m ResourceId, &'m V);

    fn next(&mut self) -> Option<Self::Item> {
        if self.current.len() == 0 {
            self.current = self.later.next()?.entries.iter();
        }
        self.current.next().map(|(id, value)| (id, &**value))
    }
}

impl<'m, V> IntoIterator for &'m ResourceMap<V> {
    type Item = (&'m ResourceId, &'m V);
    type IntoIter = Entries<'m, V>;

    fn into_iter(self) -> Entries<'m, V> {
        self.iter()
    }
}

impl<V: Clone> FromIterator<(ResourceId, V)> for ResourceMap<V> {
    fn from_iter<I: IntoIterator<Item = (ResourceId, V)>>(entries: I) -> ResourceMap<V> {
        let mut map = ResourceMap::default();
        entries.into_iter().for_each(|(id, value)| map.set(&id, Some(value)));
        map
    }
}

impl<V> Default for ResourceMap<V> {
    fn default() -> ResourceMap<V> {
        ResourceMap(Vec::new())
    }
}

impl<V: Eq> PartialEq for ResourceMap<V> {
    fn eq(&self, other: &ResourceMap<V>) -> bool {
        self.0.iter().map(Arc::as_ptr).eq(other.0.iter().map(Arc::as_ptr)) || self.entries().eq(other.entries())
    }
}

impl<V: Eq> Eq for ResourceMap<V> {}

impl<V: fmt::Debug> fmt::Debug for ResourceMap<V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

impl<V: Serialize> Serialize for ResourceMap<V> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let mut map = to.serialize_map(Some(self.len()))?;
        self.iter().try_for_each(|(id, value)| map.serialize_entry(id, value))?;
        map.end()
    }
}

impl<'de, V: Clone + Deserialize<'de>> Deserialize<'de> for ResourceMap<V> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<ResourceMap<V>, D::Error> {
        BTreeMap::deserialize(from).map(ResourceMap::from_iter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_behaves_like_a_map_of_the_standard_library_and_its_copies_do_not_change() {
        let seed = fastrand::u64(..);
        let mut random = fastrand::Rng::with_seed(seed);
        let bases = ["a", "a-1", "a1", "a_", "ab", "b"];
        let (mut map, mut model) = (ResourceMap::<History>::default(), BTreeMap::<ResourceId, History>::new());
        let mut old = (map.clone(), model.clone());
        for _ in 0..5000 {
            let base = bases[random.usize(..bases.len())];
            let id = ResourceId::new(base).unwrap();
            let id = if random.bool() { id } else { id.instance_name(random.u32(8..12)) };
            let notification_error = (random.u8(..4) == 0).then(String::new);
            let new = History { runs_since: random.u64(..3), notification_error, ..History::default() };
            match random.u8(..20) {
                0 => {
                    map.retain(|it, _| *it < id);
                    model.retain(|it, _| *it < id);
                }
                1 => {
                    map.select_mut(|_, it| it.runs_since == 1).for_each(|(_, it)| *it = new.clone());
                    model.values_mut().filter(|it| it.runs_since == 1).for_each(|it| *it = new.clone());
                }
                2..5 => old = (map.clone(), model.clone()),
                5..8 => drop((map.set(&id, None), model.remove(&id))),
                8..14 => drop((map.set(&id, Some(new.clone())), model.insert(id.clone(), new))),
                _ => (*map.get_or_default(&id), *model.entry(id.clone()).or_default()) = (new.clone(), new),
            }
            assert!(map.iter().eq(&model) && old.0.iter().eq(&old.1), "seed {seed}");
            assert_eq!(
                (map.get(&id), map.len(), map == old.0),
                (model.get(&id), model.len(), model == old.1),
                "seed {seed}"
            );
            assert!(map.instances(base).eq(model.iter().filter(|(id, _)| id.base_name() == base)), "seed {seed}");
            assert!(map.eventful().eq(model.iter().filter(|(_, it)| it.is_eventful())), "seed {seed}");
            let changed = model.keys().chain(old.1.keys()).filter(|id| model.get(*id) != old.1.get(*id));
            assert_eq!(map.differences(&old.0), changed.collect(), "seed {seed}");
        }
    }
}
