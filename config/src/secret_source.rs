//! Values stored outside of the cluster file: `password = "${secret:bmc}"`. The file, the definitions of services
//! and all output contain the reference. Only the program that needs the value receives it.

use crate::id::SecretId;
use std::fmt;
use std::ops::Range;
use std::path::{Path, PathBuf};

/// Location of a secret value on each node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SecretSource {
    /// `${file:/PATH}`: content of a file, without the final line break.
    File(PathBuf),
    /// `${credential:NAME}`: a credential that systemd passes to the daemon (`LoadCredential=` and similar settings).
    Credential(String),
    /// `${command:LINE}`: output of a command line for `/bin/sh`, without the final line break.
    Command(String),
    /// `${secret:NAME}`: a secret that the cluster stores.
    Stored(SecretId),
}

/// Reason why a reference is invalid, for the end of a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SourceError(&'static str);

impl fmt::Display for SourceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

impl SecretSource {
    /// Parses a reference. Returns `None` if the value is not a reference, like most values.
    ///
    /// # Errors
    /// Returns an error if the value has the form of a reference but is invalid.
    pub fn parse(value: &str) -> Option<Result<SecretSource, SourceError>> {
        let (kind, place) = value.strip_prefix("${")?.strip_suffix('}')?.split_once(':')?;
        Some(match kind {
            // This is a longer text that begins and ends with references.
            _ if kind != "command" && place.contains('}') => return None,
            "file" if !Path::new(place).is_absolute() => Err(SourceError("the path of a secret must begin with /")),
            "file" => Ok(SecretSource::File(PathBuf::from(place))),
            "credential" if place.is_empty() || place.starts_with('.') || place.contains('/') => {
                Err(SourceError("a credential must be a name as in LoadCredential=, without a path"))
            }
            "credential" => Ok(SecretSource::Credential(place.to_owned())),
            "command" if place.trim().is_empty() => Err(SourceError("the command is missing")),
            "command" => Ok(SecretSource::Command(place.to_owned())),
            "secret" => SecretId::new(place)
                .map(SecretSource::Stored)
                .map_err(|_| SourceError("the name of a secret has 1 to 64 letters, digits, '.', '_' or '-'")),
            _ => return None,
        })
    }

    /// Returns the references in a value, with their byte ranges. Within a longer text, each ends at the first `}`.
    #[must_use]
    pub fn find_all(value: &str) -> Vec<(Range<usize>, Result<SecretSource, SourceError>)> {
        if let Some(whole) = SecretSource::parse(value) {
            return vec![(0..value.len(), whole)];
        }
        let find = |(at, _): (usize, &str)| {
            let kind =
                ["file:", "credential:", "command:", "secret:"].iter().find(|it| value[at + 2..].starts_with(*it))?;
            let end = value[at..].find('}').map_or(value.len(), |length| at + length + 1);
            let source = match SecretSource::parse(&value[at..end]) {
                _ if *kind == "command:" => Err(SourceError("a command must be the whole value")),
                Some(source) if !value[at + 2..end].contains("${") => source,
                _ => Err(SourceError("a reference to a secret must end with }")),
            };
            Some((at..end, source))
        };
        value.match_indices("${").filter_map(find).collect()
    }

    /// Returns `true` if a value is only a reference, which may be shown to everyone.
    #[must_use]
    pub fn is_reference(value: &str) -> bool {
        matches!(SecretSource::parse(value), Some(Ok(_)))
    }
}

impl fmt::Display for SecretSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SecretSource::File(path) => write!(f, "${{file:{}}}", path.display()),
            SecretSource::Credential(name) => write!(f, "${{credential:{name}}}"),
            SecretSource::Command(line) => write!(f, "${{command:{line}}}"),
            SecretSource::Stored(name) => write!(f, "${{secret:{name}}}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::SecretSource;

    #[test]
    fn only_whole_values_of_known_kinds_are_references() {
        for text in
            ["${file:/etc/paceline/bmc}", "${credential:bmc}", "${command:pass show bmc | head -1}", "${secret:a}"]
        {
            let source = SecretSource::parse(text).expect("has the form of a reference").expect("is a valid reference");
            assert_eq!(source.to_string(), text);
        }
        for text in ["secret", "", "${PATH}", "${PORT:-80}", "x${file:/a}", "${file:/a}x", "${env:A}", "$file:/a"] {
            assert_eq!(SecretSource::parse(text), None, "{text}");
        }
        for text in
            ["${file:bmc}", "${file:}", "${credential:../shadow}", "${credential:}", "${command: }", "${secret:a/b}"]
        {
            assert!(SecretSource::parse(text).is_some_and(|source| source.is_err()), "{text}");
        }
    }
}
