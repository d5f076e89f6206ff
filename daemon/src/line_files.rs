//! Lines in two files of limited size: when the newer one is full, it replaces the older one.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::PathBuf;

/// Content of both files, older file first.
pub(crate) type LineText = Box<dyn Read + Send>;

/// Writer of the files.
pub(crate) struct LineFiles {
    /// Paths of the older and the newer file.
    paths: [PathBuf; 2],
    /// Maximum size of a file in bytes.
    limit: u64,
    file: Option<File>,
    /// Size of the newer file in bytes.
    size: u64,
    /// Set while writes fail, which is logged once.
    failed: bool,
}

impl LineFiles {
    pub(crate) fn new(paths: [PathBuf; 2], limit: u64) -> LineFiles {
        LineFiles { paths, limit, file: None, size: 0, failed: false }
    }

    /// Appends a line with its line break. `what` names the lines in a warning.
    pub(crate) fn append(&mut self, line: &[u8], what: &str) {
        match self.write(line) {
            Ok(()) => self.failed = false,
            Err(error) => {
                // Reopen the file for the next line, to detect an incomplete one.
                self.file = None;
                if !std::mem::replace(&mut self.failed, true) {
                    let path = self.paths[1].display();
                    tracing::warn!("{what} are not stored: cannot write to {path}: {error}; is the disk full?");
                }
            }
        }
    }

    /// Waits until the newer file is on stable storage.
    pub(crate) fn sync(&self) -> io::Result<()> {
        self.file.as_ref().map_or(Ok(()), File::sync_all)
    }

    fn write(&mut self, line: &[u8]) -> io::Result<()> {
        let [previous, path] = &self.paths;
        if self.file.is_some() && self.size + line.len() as u64 > self.limit {
            self.file = None;
            fs::rename(path, previous)?;
        }
        if self.file.is_none() {
            let mut file = OpenOptions::new().create(true).read(true).append(true).mode(0o600).open(path)?;
            self.size = file.metadata()?.len();
            if self.size > 0 {
                let mut end = [0];
                file.seek(SeekFrom::End(-1))?;
                file.read_exact(&mut end)?;
                // An incomplete last line must not damage the next one.
                if end != *b"\n" {
                    file.write_all(b"\n")?;
                }
            }
            self.file = Some(file);
        }
        if let Some(file) = &mut self.file {
            file.write_all(line)?;
            self.size += line.len() as u64;
        }
        Ok(())
    }

    /// Opens both files, limited to their present size.
    pub(crate) fn open(&self) -> LineText {
        let open = |path| File::open(path).and_then(|file| Ok((file.metadata()?.len(), file)));
        let files = self.paths.iter().filter_map(|path| open(path).ok());
        files.fold(Box::new(io::empty()), |before, (size, file)| Box::new(before.chain(file.take(size))))
    }
}
