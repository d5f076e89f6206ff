//! Rules: conditions on node attributes, on the date, and on a resource or operation.

use serde::{Deserialize, Serialize};

/// Conditions joined by one operator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    /// Identifier of the rule.
    pub id: String,
    /// Operator between the conditions.
    pub combine: Combine,
    /// The conditions.
    pub conditions: Vec<Condition>,
}

/// Operator between the conditions of a rule.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Combine {
    /// All conditions must hold.
    #[default]
    And,
    /// One condition must hold.
    Or,
}

/// A condition of a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Condition {
    /// Tests an attribute of the node.
    Attribute {
        /// Identifier of the condition.
        id: String,
        /// Name of the attribute. Built in are `#uname`, `#id`, `#kind`, `#cluster-name`, `#site-name`, `#role` and
        /// `#ra-version`.
        attribute: String,
        /// Comparison of the attribute with `value`.
        comparison: Comparison,
        /// Value for the comparison, if it needs one.
        value: Option<String>,
        /// Source of `value`: the text itself, or a parameter or meta attribute.
        source: ValueSource,
        /// Type of the values; `None` to compare as numbers or text, depending on the value.
        value_type: Option<ValueType>,
    },
    /// Tests the current time.
    Date {
        /// Identifier of the condition.
        id: String,
        /// Kind of the date test.
        test: DateTest,
        /// Start time, ISO 8601.
        start: Option<String>,
        /// End time, ISO 8601.
        end: Option<String>,
        /// Length of the range, instead of `end`.
        duration: Option<DateParts>,
        /// Parts that the current date must match, for [`DateTest::Spec`].
        spec: Option<DateParts>,
    },
    /// Tests the agent of the resource, in defaults.
    Resource {
        /// Identifier of the condition.
        id: String,
        /// Class of the agent; `None` for any.
        class: Option<String>,
        /// Provider of the agent; `None` for any.
        provider: Option<String>,
        /// Type of the agent; `None` for any.
        agent: Option<String>,
    },
    /// Tests the name and interval of an operation, in defaults.
    Operation {
        /// Identifier of the condition.
        id: String,
        /// Name of the operation.
        name: String,
        /// Interval of the operation; `None` for any.
        interval: Option<String>,
    },
    /// A nested rule.
    Rule(Rule),
}

/// Comparison of a node attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Comparison {
    /// Less than: `lt`.
    Less,
    /// Less than or equal to: `lte`.
    LessOrEqual,
    /// Greater than: `gt`.
    Greater,
    /// Greater than or equal to: `gte`.
    GreaterOrEqual,
    /// Equal to: `eq`.
    Equal,
    /// Not equal to: `ne`.
    NotEqual,
    /// The attribute is set.
    Defined,
    /// The attribute is not set.
    NotDefined,
    /// An unknown comparison, which never holds.
    Unknown,
}

/// Source of the value in an attribute condition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ValueSource {
    /// The value as written.
    #[default]
    Literal,
    /// The value names a parameter of the constrained resource.
    Parameter,
    /// The value names a meta attribute of the constrained resource.
    Meta,
}

/// Type of the values in a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ValueType {
    /// Text, ignoring case.
    Text,
    /// Whole numbers.
    Integer,
    /// Floating-point numbers.
    Number,
    /// Version numbers, compared part by part.
    Version,
}

/// Test of the current time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DateTest {
    /// The time is after `start`.
    Greater,
    /// The time is before `end`.
    Less,
    /// The time is between `start` and `end` (or `start` plus `duration`).
    InRange,
    /// Every part of `spec` matches the time.
    Spec,
}

/// Parts of a date: ranges such as `1-5` in a specification, numbers in a duration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DateParts {
    /// Name (`hours`, `monthdays`, `weekdays`, `weekyears`, ...) and range, as written.
    pub parts: Vec<(String, String)>,
}
