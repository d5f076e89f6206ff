//! Log on standard error, written by a separate thread, so that a reader that stalls does not block the node.

use std::io::{self, Write};
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::time::Duration;
use tracing_subscriber::fmt::MakeWriter;

/// Maximum number of queued lines. Further lines are dropped.
const QUEUE: usize = 4096;

/// Timeout for writing the last lines when the daemon ends.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

enum LogItem {
    Line(Vec<u8>),
    Flush(Sender<()>),
}

/// Handle to the log thread.
#[derive(Clone)]
pub struct Log {
    pieces: SyncSender<LogItem>,
}

impl Log {
    /// Starts the thread.
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
    pub fn start() -> io::Result<Log> {
        let (pieces, queue) = sync_channel(QUEUE);
        std::thread::Builder::new().name("log".into()).spawn(move || write_all(&queue, &mut io::stderr()))?;
        Ok(Log { pieces })
    }

    /// Waits until all lines so far are written, but only for a limited time.
    pub fn flush(&self) {
        let (done, written) = channel();
        if self.pieces.try_send(LogItem::Flush(done)).is_ok() {
            // The daemon ends now, whether the lines were written or not.
            let _ = written.recv_timeout(FLUSH_TIMEOUT);
        }
    }
}

fn write_all(queue: &Receiver<LogItem>, output: &mut dyn Write) {
    for piece in queue {
        match piece {
            // There is no place to report a log that cannot be written.
            LogItem::Line(line) => drop(output.write_all(&line)),
            LogItem::Flush(done) => drop(done.send(())),
        }
    }
}

impl Write for Log {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        // If the queue is full, the line is dropped.
        let _ = self.pieces.try_send(LogItem::Line(line.to_vec()));
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl<'a> MakeWriter<'a> for Log {
    type Writer = Log;

    fn make_writer(&'a self) -> Log {
        self.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::{Log, LogItem, QUEUE, write_all};
    use std::io::Write;
    use std::sync::mpsc::{channel, sync_channel};

    #[test]
    fn a_log_that_nobody_reads_holds_nobody_up_and_loses_only_the_excess() {
        let (pieces, queue) = sync_channel(QUEUE);
        let mut log = Log { pieces };
        for _ in 0..QUEUE + 100 {
            log.write_all(b"line\n").unwrap();
        }
        log.flush();
        drop(log);
        let mut written = Vec::new();
        write_all(&queue, &mut written);
        assert_eq!(written.len(), QUEUE * b"line\n".len());
    }

    #[test]
    fn lines_and_the_word_that_they_are_written_keep_their_order() {
        let (pieces, queue) = sync_channel(QUEUE);
        let (done, receiver) = channel();
        pieces.send(LogItem::Line(b"one\n".to_vec())).unwrap();
        pieces.send(LogItem::Flush(done)).unwrap();
        drop(pieces);
        let mut written = Vec::new();
        write_all(&queue, &mut written);
        assert_eq!(written, b"one\n");
        receiver.recv().unwrap();
    }
}
