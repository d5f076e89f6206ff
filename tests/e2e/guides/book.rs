//! Reads the pages of the book in `docs/`.

use std::fs;
use std::path::Path;

/// Page of the book.
pub struct Page {
    /// Path relative to the book.
    pub path: String,
    pub text: String,
}

/// Reads a file, given its path relative to the book.
pub fn read(path: &str) -> Result<Page, String> {
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs").join(path));
    Ok(Page { path: path.to_owned(), text: text.map_err(|error| format!("{path}: {error}"))? })
}

/// Returns all pages, in the order of the table of contents. `cargo xtask tidy` checks that it is complete.
pub fn pages() -> Result<Vec<Page>, String> {
    read("SUMMARY.md")?.text.lines().filter_map(|line| line.split_once("](")?.1.strip_suffix(')')).map(read).collect()
}
