//! Structs with one typed field per option.
//!
//! `read` accepts Pacemaker's names and values ([`crate::pacemaker_value`]). CIBs use them, and cluster files under
//! `meta`, `options` and `sets`.

use crate::pacemaker_value;
use crate::role::Role;
use crate::score::Score;
use crate::written::Value;
use std::time::Duration;

/// A set of options, such as the meta attributes of a resource. Options that are not set are `None`.
pub trait Options: Clone + Default {
    /// Sets the option called `name`. If it is set already, the first value remains. Returns `false` if the value is
    /// invalid; the option then remains unset.
    fn read(&mut self, name: &str, text: &str) -> bool;

    /// Fills in unset options from a set with lower precedence.
    fn fill(&mut self, weaker: &Self);

    /// Returns all options that are set, in the format of [`Options::read`].
    fn texts(&self) -> Vec<Value>;

    /// Returns the value of one option, if set.
    fn text(&self, name: &str) -> Option<String>;

    /// Reads options from names and values.
    fn of<'t>(texts: impl IntoIterator<Item = (&'t str, &'t str)>) -> Self {
        let mut options = Self::default();
        for (name, text) in texts {
            options.read(name, text);
        }
        options
    }
}

/// Options whose names and types are not known in advance, such as agent parameters.
impl Options for Vec<Value> {
    fn read(&mut self, name: &str, text: &str) -> bool {
        if !self.iter().any(|value| value.name == name) {
            self.push(Value::new(name, text));
        }
        true
    }

    fn fill(&mut self, weaker: &Self) {
        for value in weaker {
            if !self.iter().any(|known| known.name == value.name) {
                self.push(value.clone());
            }
        }
    }

    fn text(&self, name: &str) -> Option<String> {
        self.iter().find(|value| value.name == name)?.value.clone()
    }

    fn texts(&self) -> Vec<Value> {
        self.clone()
    }
}

/// Type that the value of an option can have.
pub(crate) trait OptionValue: Sized {
    fn read(text: &str) -> Option<Self>;
    fn text(&self) -> String;
}

impl OptionValue for bool {
    fn read(text: &str) -> Option<bool> {
        pacemaker_value::parse_boolean(text)
    }
    fn text(&self) -> String {
        self.to_string()
    }
}

impl OptionValue for i64 {
    fn read(text: &str) -> Option<i64> {
        pacemaker_value::split_integer(text).map(|(number, _)| number)
    }
    fn text(&self) -> String {
        self.to_string()
    }
}

impl OptionValue for u32 {
    fn read(text: &str) -> Option<u32> {
        i64::read(text).and_then(|number| u32::try_from(number).ok())
    }
    fn text(&self) -> String {
        self.to_string()
    }
}

impl OptionValue for Score {
    fn read(text: &str) -> Option<Score> {
        pacemaker_value::parse_score(text)
    }
    fn text(&self) -> String {
        match *self {
            Score::MANDATORY => "INFINITY".to_owned(),
            Score::NEVER => "-INFINITY".to_owned(),
            score => score.value().to_string(),
        }
    }
}

impl OptionValue for Duration {
    fn read(text: &str) -> Option<Duration> {
        pacemaker_value::parse_interval(text)
    }
    fn text(&self) -> String {
        // Pacemaker accepts only a single unit.
        if self.subsec_nanos() == 0 { format!("{}s", self.as_secs()) } else { format!("{}ms", self.as_millis()) }
    }
}

impl OptionValue for Role {
    fn read(text: &str) -> Option<Role> {
        Role::parse(text).filter(|role| *role != Role::Unknown)
    }
    fn text(&self) -> String {
        self.to_string()
    }
}

impl OptionValue for String {
    fn read(text: &str) -> Option<String> {
        Some(text.to_owned())
    }
    fn text(&self) -> String {
        self.clone()
    }
}

/// Sets a field that is still unset. Returns `false` if `text` is invalid. `#default` leaves the field unset.
pub(crate) fn read_into<T: OptionValue>(field: &mut Option<T>, text: &str) -> bool {
    if field.is_some() || text.eq_ignore_ascii_case("#default") {
        return true;
    }
    *field = T::read(text);
    field.is_some()
}

/// Defines a struct of options: fields, types, and Pacemaker's names with the current name first.
macro_rules! options {
    ($(#[$about:meta])* $name:ident {
        $($(#[$doc:meta])* $field:ident: $type:ty = $word:literal $(| $older:literal)*,)+
    }) => {
        $(#[$about])*
        #[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[serde(default)]
        pub struct $name {
            $($(#[$doc])* #[serde(skip_serializing_if = "Option::is_none")] pub $field: Option<$type>,)+
            /// Options without a field of their own.
            #[serde(skip_serializing_if = "Vec::is_empty")]
            pub others: Vec<crate::written::Value>,
            /// Invalid values in a CIB. Pacemaker uses the option's default instead.
            #[serde(skip_serializing_if = "Vec::is_empty")]
            pub refused: Vec<crate::written::Value>,
        }

        impl $name {
            /// Returns the value of an option without a field of its own.
            #[must_use]
            pub fn other(&self, name: &str) -> Option<&str> {
                self.others.iter().find(|value| value.name == name)?.value.as_deref()
            }
        }

        impl crate::option::Options for $name {
            fn read(&mut self, name: &str, text: &str) -> bool {
                let fits = match name {
                    $($word $(| $older)* => crate::option::read_into(&mut self.$field, text),)+
                    _ => crate::option::Options::read(&mut self.others, name, text),
                };
                if !fits {
                    self.refused.push(crate::written::Value::new(name, text));
                }
                fits
            }

            fn fill(&mut self, weaker: &$name) {
                $(if self.$field.is_none() { self.$field.clone_from(&weaker.$field); })+
                crate::option::Options::fill(&mut self.others, &weaker.others);
            }

            fn text(&self, name: &str) -> Option<String> {
                match name {
                    $($word $(| $older)* => self.$field.as_ref().map(crate::option::OptionValue::text),)+
                    _ => crate::option::Options::text(&self.others, name),
                }
            }

            fn texts(&self) -> Vec<crate::written::Value> {
                use crate::option::OptionValue;
                let known = [$(self.$field.as_ref().map(|value| ($word, OptionValue::text(value)))),+];
                let known = known.into_iter().flatten().map(|(name, text)| crate::written::Value::new(name, &text));
                known.chain(self.others.iter().cloned()).collect()
            }
        }
    };
}

pub(crate) use options;
