//! Three servers on which a [rule](crate::rules) can act: those of the model, or real ones.

mod modelled;
mod real;

pub use modelled::Modelled;
pub use real::Real;

use crate::model::{At, Settings};

/// Number of a commit.
pub type Write = usize;

#[derive(Clone, Copy)]
pub enum Signal {
    /// A fast shutdown.
    Stop,
    /// SIGKILL for all processes.
    Kill,
    /// SIGKILL while a record is written in part.
    KillInRecord,
    /// SIGTERM while a session is open.
    Terminate,
    /// SIGSTOP for the main process.
    Hang,
    /// SIGSTOP for the checkpointer.
    HoldCheckpointer,
}

/// Each primary archives, and keeps three segments. The archive refuses a file that it has.
pub trait Lab {
    /// Creates a database with rows in an unlogged table, and starts it as a primary.
    fn create(&mut self, at: At);
    fn copy(&mut self, at: At, from: At);
    /// Returns `false` if the rewind has failed.
    fn rewind(&mut self, at: At, from: At) -> bool;
    /// Copies a segment from the archive.
    fn fetch(&mut self, at: At, segment: &str);
    /// Overwrites the incomplete record at this end of the log.
    fn trim(&mut self, at: At, end: u64);
    fn configure(&mut self, at: At, settings: Settings);
    fn start(&mut self, at: At, is_primary: bool);
    /// Restarts a standby while its primary has a transaction with many subtransactions. That ends with the next
    /// checkpoint.
    fn restart_in_large_transaction(&mut self, at: At, primary: At);
    fn signal(&mut self, at: At, signal: Signal);
    /// Promotes a standby after creating empty history files for some timelines. Returns its new timeline.
    fn promote(&mut self, at: At, skipped: &[u32]) -> u32;
    /// Begins a commit.
    fn write(&mut self, at: At) -> Write;
    /// Ends the present segment, and returns its name.
    fn switch_segment(&mut self, at: At) -> String;
    fn begin_checkpoint(&mut self, at: At);
    fn end_checkpoint(&mut self, at: At);
    /// Writes a whole checkpoint. A standby makes the last one that it has replayed its own.
    fn checkpoint(&mut self, at: At);
    fn create_slot(&mut self, at: At);
    fn set_archiver(&mut self, at: At, works: bool);
    fn mark_ready(&mut self, at: At, segment: &str);
    /// Lets a tenth of a second pass.
    fn wait(&mut self);

    fn is_acknowledged(&mut self, write: Write) -> bool;
    /// Returns `true` if a client of this server sees the write.
    fn has(&mut self, at: At, write: Write) -> bool;
    fn has_unlogged_rows(&mut self, at: At) -> bool;
    fn has_segment(&mut self, at: At, segment: &str) -> bool;
    fn is_archived(&mut self, file: &str) -> bool;
    /// Returns `true` if the last attempt of the archiver has failed.
    fn archiver_fails(&mut self, at: At) -> bool;
    fn runs(&mut self, at: At) -> bool;
    fn is_open(&mut self, at: At) -> bool;
    fn is_streaming(&mut self, at: At) -> bool;
    /// Returns the ends of the replayed and of the received log of a standby.
    fn ends(&mut self, at: At) -> (u64, u64);
}
