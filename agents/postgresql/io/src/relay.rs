//! Child of the supervisor that keeps the rights of the daemon. It runs only the [`Call`]s, for its own instance, and
//! ends with the supervisor. Its input is a socket for these calls. Its output has a byte for each cluster event.

use super::peers::Peers;
use super::requests::own_command;
use super::settings::Settings;
use super::{Error, RELAY, Result};
use client::supervisor::{follow_events, read_line, write_line};
use postgresql::{OfPrimary, Record, Report};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::io::{self, Read, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::process::Stdio;

/// Call of a method of [`Peers`].
#[derive(Serialize, Deserialize)]
pub(super) enum Call {
    Read,
    Publish(Report, Option<u32>),
    Share(OfPrimary),
    EndForce,
    Store(Record),
    IsManaged,
    MonitorNow,
}

/// Connection of the supervisor to its relay.
pub(super) struct Relay(UnixStream);

impl Relay {
    /// Starts the relay. Calls `wake` after events of the cluster, and ends this process if the relay ends.
    pub(super) fn start(wake: impl Fn() + Send + 'static) -> io::Result<Relay> {
        let ((own, other), (mut events, output)) = (UnixStream::pair()?, io::pipe()?);
        own_command(RELAY)?.stdin(OwnedFd::from(other)).stdout(output).stderr(Stdio::null()).spawn()?;
        std::thread::spawn(move || {
            while events.read_exact(&mut [0]).is_ok() {
                wake();
            }
            std::process::exit(1)
        });
        Ok(Relay(own))
    }

    pub(super) fn call<T: DeserializeOwned>(&self, call: &Call) -> Result<T> {
        let reply = write_line(&self.0, call).and_then(|()| read_line::<std::result::Result<T, String>>(&self.0, None));
        reply.map_err(Error::of_cluster)?.map_err(Error::Cluster)
    }
}

fn encode(result: Result<impl Serialize>) -> serde_json::Value {
    json!(result.map_err(|why| why.to_string()))
}

/// Replies to calls until the supervisor ends.
pub(super) fn run(settings: &Settings) -> Result {
    let stream = UnixStream::from(io::stdin().as_fd().try_clone_to_owned().map_err(Error::of_cluster)?);
    let mut peers = Peers::new(settings);
    std::thread::spawn(|| follow_events(|| drop(io::stdout().write_all(b"\n"))));
    while let Ok(call) = read_line(&stream, None) {
        let reply = match call {
            Call::Read => encode(peers.read()),
            Call::Publish(report, score) => encode(peers.publish(report, score)),
            Call::Share(state) => encode(peers.share(&state)),
            Call::EndForce => encode(peers.set(api::replication::FORCE_PROMOTION, None)),
            Call::Store(record) => encode(peers.store(&record)),
            Call::IsManaged => encode(peers.is_managed()),
            Call::MonitorNow => encode(peers.request_monitor()),
        };
        let _ = write_line(&stream, &reply);
    }
    Ok(())
}
