//! Common parts of resources and all kinds of constraints: names of resources, and a position in the file.

use crate::written::{Resource, ResourceKind, clear_positions, ids_of_sets};
use crate::{Colocation, Location, LocationId, LocationSubject, OrderConstraint, ResourceSet, TicketConstraint};

/// Entry of a cluster file that names resources, and so joins them.
pub(crate) trait Entry: Clone + PartialEq {
    /// Returns the names in the entry; none for a `pattern`, which applies to each resource alone.
    fn names(&self) -> Vec<&str>;

    /// Returns the identifiers that can contain a line of the file.
    fn identifiers(&mut self) -> Vec<&mut String>;

    /// Returns a copy for a comparison that ignores moved lines.
    fn without_position(&self) -> Self {
        let mut copy = self.clone();
        clear_positions(copy.identifiers());
        copy
    }
}

fn with_sets<'n>(own: &[&'n String], sets: &'n [ResourceSet]) -> Vec<&'n str> {
    let all = own.iter().copied().chain(sets.iter().flat_map(|set| &set.members));
    all.filter(|name| !name.is_empty()).map(|name| name.split_once(':').map_or(&**name, |it| it.0)).collect()
}

impl Entry for Resource {
    fn names(&self) -> Vec<&str> {
        self.with_contents().into_iter().map(|it| it.id.as_str()).collect()
    }

    fn identifiers(&mut self) -> Vec<&mut String> {
        let Resource { kind, meta, params, utilization, operations, .. } = self;
        let mut all = Vec::from_iter(ids_of_sets(meta).chain(ids_of_sets(params)).chain(ids_of_sets(utilization)));
        all.extend(operations.iter_mut().flat_map(|it| ids_of_sets(&mut it.meta).chain(ids_of_sets(&mut it.params))));
        match kind {
            ResourceKind::Primitive(_) => {}
            ResourceKind::Group(members) => all.extend(members.iter_mut().flat_map(Entry::identifiers)),
            ResourceKind::Clone(child) => all.extend(child.identifiers()),
        }
        all
    }
}

impl Entry for Location {
    fn names(&self) -> Vec<&str> {
        match &self.subject {
            LocationSubject::Resource(name) => with_sets(&[name], &[]),
            LocationSubject::Sets(sets) => with_sets(&[], sets),
            LocationSubject::Pattern { .. } => Vec::new(),
        }
    }

    fn identifiers(&mut self) -> Vec<&mut String> {
        if let LocationId::Written(name) = &mut self.id { vec![name] } else { Vec::new() }
    }
}

impl Entry for Colocation {
    fn names(&self) -> Vec<&str> {
        with_sets(&[&self.dependent, &self.primary], &self.sets)
    }

    fn identifiers(&mut self) -> Vec<&mut String> {
        self.sets.iter_mut().map(|set| &mut set.id).chain([&mut self.id]).collect()
    }
}

impl Entry for OrderConstraint {
    fn names(&self) -> Vec<&str> {
        with_sets(&[&self.first, &self.then], &self.sets)
    }

    fn identifiers(&mut self) -> Vec<&mut String> {
        self.sets.iter_mut().map(|set| &mut set.id).chain([&mut self.id]).collect()
    }
}

impl Entry for TicketConstraint {
    fn names(&self) -> Vec<&str> {
        with_sets(&[&self.resource], &self.sets)
    }

    fn identifiers(&mut self) -> Vec<&mut String> {
        vec![&mut self.id]
    }
}
