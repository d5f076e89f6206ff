//! Names of nodes, resources, fence devices, alerts, jobs and secrets.
//!
//! The name is the only identifier in protocols, logs and commands; there are no numeric IDs. A name has 1 to 64
//! characters of `A-Z a-z 0-9 . _ -` and starts with a letter or digit, so it is safe in file names, environment
//! variables and certificates.

use serde::de::{Error, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Borrow;
use std::fmt;
use std::sync::Arc;

/// Maximum length of a name, in bytes.
pub const MAX_NAME: usize = 64;

/// Error in the syntax of a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NameError {
    /// The text is empty.
    #[error("a name cannot be empty")]
    Empty,
    /// The text is longer than [`MAX_NAME`] bytes.
    #[error("a name has at most {MAX_NAME} characters")]
    TooLong,
    /// The character is invalid in a name, or at its start.
    #[error("invalid character {0:?} (valid: letters, digits, '.', '_', '-'; first a letter or digit)")]
    BadCharacter(char),
}

fn check(text: &str) -> Result<(), NameError> {
    let first = text.chars().next().ok_or(NameError::Empty)?;
    if text.len() > MAX_NAME {
        return Err(NameError::TooLong);
    }
    if !first.is_ascii_alphanumeric() {
        return Err(NameError::BadCharacter(first));
    }
    match text.chars().find(|c| !(c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-'))) {
        Some(bad) => Err(NameError::BadCharacter(bad)),
        None => Ok(()),
    }
}

/// Checks a name that may end with an instance number (`web:1`), which only the cluster itself adds.
fn check_instance(text: &str) -> Result<(), NameError> {
    match text.split_once(':') {
        Some((name, number)) if !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()) => check(name),
        _ => check(text),
    }
}

macro_rules! name {
    ($(#[$doc:meta])* $type:ident, $read:path) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, schemars::JsonSchema)]
        #[schemars(with = "String")]
        pub struct $type(Arc<str>);

        impl $type {
            /// Creates a name from valid text.
            ///
            /// # Errors
            /// Returns a [`NameError`] if the text is empty, too long or contains an invalid character.
            pub fn new(text: &str) -> Result<Self, NameError> {
                check(text).map(|()| Self(Arc::from(text)))
            }

            /// Returns the name as text.
            #[must_use]
            #[inline]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl TryFrom<String> for $type {
            type Error = NameError;
            fn try_from(text: String) -> Result<Self, NameError> {
                $read(&text).map(|()| Self(Arc::from(text)))
            }
        }

        impl Serialize for $type {
            fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
                to.serialize_str(&self.0)
            }
        }

        // Implemented by hand so that a name is copied only once: ring frames contain many names.
        impl<'de> Deserialize<'de> for $type {
            fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                struct Text;
                impl Visitor<'_> for Text {
                    type Value = $type;
                    fn expecting(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
                        to.write_str("a string")
                    }
                    fn visit_str<E: Error>(self, text: &str) -> Result<$type, E> {
                        $read(text).map(|()| $type(Arc::from(text))).map_err(E::custom)
                    }
                }
                from.deserialize_str(Text)
            }
        }

        impl std::str::FromStr for $type {
            type Err = NameError;
            fn from_str(text: &str) -> Result<Self, NameError> {
                Self::new(text)
            }
        }

        impl Borrow<str> for $type {
            fn borrow(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Display for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(&self.0)
            }
        }

        impl fmt::Debug for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(&self.0)
            }
        }
    };
}

name! {
    /// Name of a cluster node, as in `[nodes.NAME]`.
    NodeId, check
}
name! {
    /// Name of a resource or group, as in `[resources.NAME]`. Both share one namespace.
    ResourceId, check_instance
}
name! {
    /// Name of a fence device, as in `[fencing.NAME]`.
    DeviceId, check
}

name! {
    /// Name of an alert, as in `[alerts.NAME]`.
    AlertId, check
}
name! {
    /// Name of a job, as in `[jobs.NAME]`.
    JobId, check
}
name! {
    /// Name of a secret that the cluster stores, as in `${secret:NAME}`.
    SecretId, check
}

impl ResourceId {
    /// Returns the name of instance `number` of a globally unique clone: `web:1`. It is invalid in a cluster file.
    #[must_use]
    pub fn instance_name(&self, number: u32) -> ResourceId {
        ResourceId(Arc::from(format!("{}:{number}", self.base_name())))
    }

    /// Returns the name of the same instance of another resource: for `shop`, `web:1` becomes `shop:1`.
    #[must_use]
    pub fn with_base_name(&self, resource: &ResourceId) -> ResourceId {
        let number = &self.0[self.base_name().len()..];
        if number.is_empty() { resource.clone() } else { ResourceId(Arc::from(format!("{resource}{number}"))) }
    }

    /// Returns the name in the cluster file, without an instance number.
    #[must_use]
    pub fn base_name(&self) -> &str {
        self.0.bytes().position(|it| it == b':').map_or(&self.0, |end| &self.0[..end])
    }

    /// Returns the number of an instance, such as 2 for `web:2`.
    #[must_use]
    pub fn instance_number(&self) -> Option<u32> {
        self.as_str().split_once(':')?.1.parse().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::ResourceId;

    #[test]
    fn instances_have_names_that_nobody_can_write() {
        let web = ResourceId::new("web").unwrap();
        let first = web.instance_name(1);
        assert_eq!((first.as_str(), first.base_name(), first.instance_name(2).as_str()), ("web:1", "web", "web:2"));
        assert_eq!(ResourceId::try_from("web:1".to_owned()), Ok(first));
        assert!(ResourceId::new("web:1").is_err());
        for bad in ["web:", "web:a", ":1", "web:1:2"] {
            assert!(ResourceId::try_from(bad.to_owned()).is_err(), "{bad}");
        }
    }
}
