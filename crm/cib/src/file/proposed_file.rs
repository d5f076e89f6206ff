//! A cluster file that is about to be applied. Its plan, the checks of the members and the change itself all need it,
//! and a large file takes long to parse.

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
}

impl ProposedFile {
    /// Parses a cluster file.
    ///
    /// # Errors
    /// Returns its problems if it is invalid.
    pub fn parse(text: &str) -> Result<ProposedFile, Vec<Problem>> {
        let parsed = config::parse(text);
        match parsed.config {
            Some(config) => {
                Ok(ProposedFile { text: text.to_owned(), config: Arc::new(config), warnings: parsed.problems })
            }
            None => Err(parsed.problems),
        }
    }
}
