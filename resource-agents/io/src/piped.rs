//! Helper process that answers requests on its standard input and output.

use std::io::{self, BufReader};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

/// Running helper process. Dropping it kills the process and waits for its end, so it must not hang in the kernel then.
#[derive(Debug)]
pub struct PipedProcess {
    child: Child,
    /// Standard input of the process.
    pub to: ChildStdin,
    /// Standard output of the process.
    pub from: BufReader<ChildStdout>,
}

impl PipedProcess {
    /// Starts a command with pipes to and from it.
    ///
    /// # Errors
    /// Fails if the program cannot be started.
    pub fn spawn(command: &mut Command) -> io::Result<PipedProcess> {
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let (to, from) = child.stdin.take().zip(child.stdout.take()).ok_or(io::ErrorKind::BrokenPipe)?;
        Ok(PipedProcess { child, to, from: BufReader::new(from) })
    }
}

impl Drop for PipedProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
