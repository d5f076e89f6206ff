//! Name/value sets: options, parameters, node attributes, utilization.

use super::Rule;
use crate::score::Score;
use serde::{Deserialize, Serialize};

/// A set of names and values, or of typed options. The sets of one owner are read from the highest score to the lowest,
/// and the first value of a name applies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttributeSet<T = Vec<Value>> {
    /// Identifier of the set.
    pub id: String,
    /// Precedence among the sets of one owner.
    pub score: Score,
    /// Condition for the use of the set; `None` for always.
    pub rule: Option<Rule>,
    /// Values of the set.
    pub values: T,
}

impl<T> AttributeSet<T> {
    /// Returns the same set with other values.
    #[must_use]
    pub fn with_values<U>(&self, values: U) -> AttributeSet<U> {
        AttributeSet { id: self.id.clone(), score: self.score, rule: self.rule.clone(), values }
    }

    /// Returns the sets with their precedence among each other, but below all other sets.
    pub(crate) fn weakest(sets: &[AttributeSet<T>]) -> Vec<AttributeSet<T>>
    where
        T: Clone,
    {
        let mut sets = sets.to_vec();
        sets.sort_by_key(|set| set.score);
        sets.into_iter().map(|set| AttributeSet { score: Score::NEVER, ..set }).collect()
    }
}

/// Name and value of an option, parameter or attribute.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Value {
    /// Name of the option, parameter or attribute.
    pub name: String,
    /// Value as text; `None` if only the name was written.
    pub value: Option<String>,
}

impl Value {
    /// Creates a name with a value.
    #[must_use]
    pub fn new(name: &str, value: &str) -> Value {
        Value { name: name.to_owned(), value: Some(value.to_owned()) }
    }
}
