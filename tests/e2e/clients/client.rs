//! Client of one service, on another host. It records each acknowledged write.

use super::services::Service;
use crate::harness::programs::KilledOnDrop;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

#[derive(Default)]
struct Replies {
    acknowledged: Vec<String>,
    /// Times at which all writes of a round were acknowledged.
    served: Vec<Instant>,
}

pub struct Client {
    replies: Arc<Mutex<Replies>>,
    _process: KilledOnDrop,
}

impl Client {
    /// Starts to write from a network namespace.
    pub fn start(network: &str, service: &Service) -> Result<Client, String> {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", network, "/usr/bin/python3", "-c", include_str!("client.py")]);
        command.args([service.server.protocol, &service.fill("@ADDRESS@"), &service.fill(service.server.port)]);
        let mut child = command.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())?;
        let lines = BufReader::new(child.stdout.take().ok_or("no output")?).lines().map_while(Result::ok);
        let client = Client { replies: Arc::default(), _process: KilledOnDrop(child) };
        let replies = Arc::clone(&client.replies);
        std::thread::spawn(move || {
            for line in lines {
                let mut replies = replies.lock().expect("no thread panics");
                replies.served.extend(line.ends_with("served").then(Instant::now));
                replies.acknowledged.extend(line.split_whitespace().filter(|it| *it != "served").map(str::to_owned));
            }
        });
        Ok(client)
    }

    fn replies(&self) -> MutexGuard<'_, Replies> {
        self.replies.lock().expect("no thread panics")
    }

    pub fn acknowledged(&self) -> Vec<String> {
        self.replies().acknowledged.clone()
    }

    /// Returns the time since the client was last served.
    pub fn silence(&self) -> Duration {
        self.replies().served.last().map_or(Duration::MAX, Instant::elapsed)
    }

    /// Returns the longest time without service from `since` until now.
    pub fn outage(&self, since: Instant) -> Duration {
        let served = Vec::from_iter(self.replies().served.iter().copied().filter(|it| *it > since));
        let times = [vec![since], served, vec![Instant::now()]].concat();
        times.windows(2).map(|it| it[1] - it[0]).max().unwrap_or_default()
    }
}
