//! Last results of calculations that take long, so that the next ones only update them.
//!
//! All copies of a CIB share them until the cluster file changes. A result contains the input that it was made from,
//! and its user compares that with its own. So no output depends on what is stored here.

#![expect(clippy::disallowed_types, reason = "threads work on copies of the CIB, and hold the lock only for a pointer")]

use std::any::{Any, TypeId};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

/// At most one result of each type. It must not contain a [`Cib`](crate::Cib), or it would never be freed.
#[derive(Clone, Default)]
pub struct Memo(Arc<Mutex<BTreeMap<TypeId, Arc<dyn Any + Send + Sync>>>>);

impl Memo {
    /// Passes the last result of this type to `update`. Stores and returns the new one.
    pub fn update<T: Any + Send + Sync>(&self, update: impl FnOnce(Option<Arc<T>>) -> Arc<T>) -> Arc<T> {
        let all = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let last = all().get(&TypeId::of::<T>()).cloned();
        let new = update(last.and_then(|it| it.downcast().ok()));
        let _freed_without_the_lock = all().insert(TypeId::of::<T>(), new.clone());
        new
    }
}

impl PartialEq for Memo {
    fn eq(&self, _: &Memo) -> bool {
        true
    }
}

impl Eq for Memo {}

impl fmt::Debug for Memo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Memo")
    }
}
