//! `paceline api`

use super::Context;
use client::Failure;
use std::fs::File;
use std::io::{self, Read, Write, stdin, stdout};
use std::net::Shutdown;
use std::os::fd::AsFd;

/// Copies standard input to the daemon, and its replies to standard output.
pub(crate) fn run(context: &Context<'_>) -> Result<(), Failure> {
    let client = context.connect()?;
    let copy = || {
        let replies = client::connect_socket(client.socket())?;
        let mut requests = replies.try_clone()?;
        std::thread::spawn(move || {
            // An error means that the daemon closed the connection.
            let _ = relay(stdin(), &mut requests);
            requests.shutdown(Shutdown::Both)
        });
        // Without the buffer of standard output, which ends with lines.
        relay(replies, File::from(stdout().as_fd().try_clone_to_owned()?))
    };
    copy().map_err(|error| Failure::no_reply("lost the connection to the daemon").because(error))
}

/// Copies bytes until the end. `io::copy` would use `splice`, which locks a pipe while it waits, and so blocks `sshd`.
fn relay(mut from: impl Read, mut to: impl Write) -> io::Result<()> {
    let mut buffer = [0; 16 * 1024];
    loop {
        match from.read(&mut buffer)? {
            0 => return Ok(()),
            length => to.write_all(&buffer[..length])?,
        }
    }
}
