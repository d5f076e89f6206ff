//! A cluster file that is about to be applied. Its plan, the checks of the members and the change itself all need it,
//! and a large file takes long to parse.

use crate::{Cib, Durable};
use config::{Config, Problem};
use std::sync::Arc;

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
    pub format: u8,
}

impl ProposedFile {
    /// Parses a cluster file that shall replace the one of `cib`.
    ///
    /// # Errors
    /// Returns its problems if it is invalid.
    pub fn parse(text: &str, cib: &Cib) -> Result<ProposedFile, Vec<Problem>> {
        let format = cib.durable.protocol;
        let parsed = config::stored::parse_change(text, &cib.config, format);
        let Some(config) = parsed.config else { return Err(parsed.problems) };
        Ok(ProposedFile { text: text.to_owned(), config: Arc::new(config), warnings: parsed.problems, format })
    }

    /// Returns `true` if this is what `text` means in the cluster of `durable`.
    #[must_use]
    pub fn is_for(&self, text: &str, durable: &Durable) -> bool {
        self.text == text && (self.format == durable.protocol || self.config.leftovers.choices.is_empty())
    }
}
