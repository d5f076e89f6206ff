//! A server for sandboxes, and a client that sends a request to it every 20 ms, on whichever node it runs.

use super::sandbox::Sandbox;
use std::collections::BTreeSet;
use std::io::Read;
use std::os::unix::net::UnixStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Program that the server requires.
pub const PYTHON: &str = "/usr/bin/python3";

/// Interval between two requests.
const PERIOD: Duration = Duration::from_millis(20);

/// Server that replies with its process ID.
const SERVER: &str = r#"rm -f $PLACE; exec /usr/bin/python3 -Sc "
import os, socket
server = socket.socket(socket.AF_UNIX)
server.bind(os.environ['PLACE'])
server.listen(64)
while True:
    client, _ = server.accept()
    client.sendall(str(os.getpid()).encode())
    client.close()
""#;

/// Returns the resource of the server. `options` are additional lines of its table.
pub fn server(name: &str, options: &str) -> String {
    let place = "env = { PLACE = \"@DIRECTORY@/server.sock\" }\ncheck = \"test -S $PLACE\"";
    format!("\n[resources.{name}]\nrun = '''{SERVER}'''\n{place}\n{options}\n")
}

/// Time and result of each request.
type Results = Vec<(Instant, Result<String, String>)>;

/// Client that sends requests until it is stopped.
pub struct EchoClient {
    stop: Arc<AtomicBool>,
    requests: JoinHandle<Results>,
}

impl EchoClient {
    pub fn start(sandbox: &Sandbox) -> EchoClient {
        let (server, stop) = (sandbox.dir.join("server.sock"), Arc::new(AtomicBool::new(false)));
        let stopping = stop.clone();
        let requests = std::thread::spawn(move || {
            let mut results = Vec::new();
            loop {
                let (is_last, mut reply) = (stopping.load(Ordering::Relaxed), String::new());
                let read = UnixStream::connect(&server).and_then(|mut stream| stream.read_to_string(&mut reply));
                results.push((Instant::now(), read.map(|_| reply).map_err(|error| error.to_string())));
                if is_last {
                    return results;
                }
                std::thread::sleep(PERIOD);
            }
        });
        EchoClient { stop, requests }
    }

    fn finish(self) -> Result<Results, String> {
        self.stop.store(true, Ordering::Relaxed);
        self.requests.join().map_err(|_| "the client has failed".to_owned())
    }

    /// Fails unless the same process replied to all requests. Returns their number.
    pub fn expect_no_interruption(self) -> Result<usize, String> {
        let results = self.finish()?;
        let replies: BTreeSet<_> = results.iter().map(|(_, reply)| reply).collect();
        let is_same = replies.len() == 1 && replies.iter().all(|reply| reply.is_ok());
        if is_same { Ok(results.len()) } else { Err(format!("the service was interrupted: {replies:?}")) }
    }

    /// Returns the longest time between two replies. Fails if the last request got none.
    pub fn longest_pause(self) -> Result<Duration, String> {
        let results = self.finish()?;
        if let Some((_, Err(error))) = results.last() {
            return Err(format!("the service is down: {error}"));
        }
        let times: Vec<Instant> = results.iter().filter(|(_, reply)| reply.is_ok()).map(|(at, _)| *at).collect();
        Ok(times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default())
    }
}
