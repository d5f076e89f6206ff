//! A cluster file that is about to be applied. Its plan, the checks of the members and the change itself all need it,
//! and a large file takes long to parse and to compare.

use crate::{Cib, Durable};
use config::{Config, FileChange, Problem};
use std::sync::{Arc, Weak};

/// Valid cluster file that is not active yet.
#[derive(Clone, Debug)]
pub struct ProposedFile {
    /// Content of the file.
    pub text: String,
    /// `text`, parsed.
    pub config: Arc<Config>,
    /// Problems that do not prevent its use.
    pub warnings: Vec<Problem>,
    /// Protocol version that was active when `text` was parsed.
    format: u8,
    /// File that was active then, and the difference from it.
    compared: (Weak<Config>, Arc<FileChange>),
}

impl ProposedFile {
    /// Parses a cluster file that shall replace the one of `cib`.
    ///
    /// # Errors
    /// Returns its problems if it is invalid.
    pub fn parse(text: &str, cib: &Cib) -> Result<ProposedFile, Vec<Problem>> {
        let parsed = config::stored::parse_change(text, &cib.config, cib.durable.protocol);
        let Some(config) = parsed.config else { return Err(parsed.problems) };
        Ok(ProposedFile { warnings: parsed.problems, ..ProposedFile::new(text, config, cib) })
    }

    /// Compares a parsed file with the one of `cib`.
    #[must_use]
    pub fn new(text: &str, config: Config, cib: &Cib) -> ProposedFile {
        let compared = (Arc::downgrade(&cib.config), Arc::new(FileChange::between(&cib.config, &config)));
        let (text, config) = (text.to_owned(), Arc::new(config));
        ProposedFile { text, config, warnings: Vec::new(), format: cib.durable.protocol, compared }
    }

    /// Returns the difference from the file of `cib`. It is known, unless another file has become active meanwhile.
    #[must_use]
    pub fn change_of(&self, cib: &Cib) -> Arc<FileChange> {
        match &self.compared {
            (base, change) if base.as_ptr() == Arc::as_ptr(&cib.config) => Arc::clone(change),
            _ => Arc::new(FileChange::between(&cib.config, &self.config)),
        }
    }

    /// Returns `true` if this is what `text` means in the cluster of `durable`.
    #[must_use]
    pub fn is_for(&self, text: &str, durable: &Durable) -> bool {
        self.text == text && (self.format == durable.protocol || self.config.leftovers.choices.is_empty())
    }
}
