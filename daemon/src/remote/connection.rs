//! Connection between a member and a remote node: TLS over TCP. Each message is its length in four bytes, big endian,
//! and a JSON object. An empty message is a heartbeat.

use serde::Serialize;
use serde::de::DeserializeOwned;
use std::io;
use std::pin::pin;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, split};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout_at};

/// Application protocol that both sides must support.
pub const PROTOCOL: &[u8] = b"paceline-remote/1";

/// Difference between the port of a node's address in the ring (UDP) and the port for remote nodes (TCP).
pub const PORT_OFFSET: u16 = 1;

/// Maximum length of a member's message in bytes. The status of a large cluster has several megabytes.
pub const MAX_FROM_MEMBER: usize = 64 * 1024 * 1024;

/// Maximum length of a remote node's message in bytes.
pub const MAX_FROM_REMOTE: usize = 256 * 1024;

/// Maximum length of the first message in each direction, in bytes. The CIB stores that of the remote node.
pub const MAX_GREETING: usize = 1024;

/// Time between two heartbeats. It does not depend on `token`, because the two sides change that at different times.
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(333);

/// Delay of a timer that shows that this thread was not running.
const OWN_DELAY: Duration = Duration::from_millis(100);

/// Number of queued messages above which the other side is behind. Each of them can be large.
const MAX_BACKLOG: usize = 32;

/// End of a connection.
#[derive(Debug, PartialEq, Eq)]
pub enum ConnectionEnd {
    /// The other side closed the connection, or this error occurred.
    Closed(String),
    /// The other side was silent for too long.
    Silent,
}

impl From<io::Error> for ConnectionEnd {
    fn from(error: io::Error) -> ConnectionEnd {
        match error.kind() {
            io::ErrorKind::UnexpectedEof => ConnectionEnd::Closed("connection closed".to_owned()),
            _ => ConnectionEnd::Closed(error.to_string()),
        }
    }
}

/// Waits for a read or write for `limit`, and once more if this side was not running at the end of that time.
async fn wait_for_peer<T>(limit: Duration, work: impl Future<Output = io::Result<T>>) -> Result<T, ConnectionEnd> {
    let (mut work, end) = (pin!(work), Instant::now() + limit);
    let result = match timeout_at(end, &mut work).await {
        Err(_) if end.elapsed() > OWN_DELAY => timeout_at(Instant::now() + limit, work).await,
        result => result,
    };
    Ok(result.map_err(|_| ConnectionEnd::Silent)??)
}

/// Sends a message.
///
/// # Errors
/// Fails if the connection is closed.
pub async fn send<T: Serialize>(stream: &mut (impl AsyncWrite + Unpin), message: &T) -> io::Result<()> {
    let body = serde_json::to_vec(message)?;
    let length = u32::try_from(body.len()).map_err(io::Error::other)?;
    stream.write_all(&[&length.to_be_bytes()[..], &body].concat()).await?;
    stream.flush().await
}

/// Receives the next message that is not a heartbeat. Not cancel-safe.
///
/// # Errors
/// Fails if the connection has ended, is silent for `limit`, or if the message is invalid or has more than
/// `max_bytes`.
pub async fn receive<T: DeserializeOwned>(
    stream: &mut (impl AsyncRead + Unpin),
    limit: impl Fn() -> Duration,
    max_bytes: usize,
) -> Result<T, ConnectionEnd> {
    loop {
        let length = wait_for_peer(limit(), stream.read_u32()).await?;
        let length = usize::try_from(length).unwrap_or(usize::MAX);
        if length > max_bytes {
            return Err(ConnectionEnd::Closed(format!("a message of {length} bytes is too long")));
        }
        if length > 0 {
            let mut body = Vec::new();
            while body.len() < length {
                // Memory grows only with the data that arrives.
                let mut rest = (&mut *stream).take((length - body.len()) as u64);
                if wait_for_peer(limit(), rest.read_buf(&mut body)).await? == 0 {
                    return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
                }
            }
            return serde_json::from_slice(&body).map_err(|error| ConnectionEnd::Closed(error.to_string()));
        }
    }
}

/// Sends the messages in `outbox` and heartbeats, and passes received messages to `receiver`, until the connection ends
/// or the sender of `outbox` is dropped. The next message is read when the future of `receiver` has completed.
pub async fn run<T: Serialize, R: DeserializeOwned, F: Future<Output = ()>>(
    stream: impl AsyncRead + AsyncWrite,
    outbox: &mut mpsc::UnboundedReceiver<T>,
    limit: impl Fn() -> Duration,
    max_bytes: usize,
    mut receiver: impl FnMut(R) -> F,
) -> ConnectionEnd {
    let (mut reader, mut writer) = split(stream);
    let read = async {
        loop {
            match receive(&mut reader, &limit, max_bytes).await {
                Ok(message) => receiver(message).await,
                Err(end) => return end,
            }
        }
    };
    let write = async {
        let mut behind_since = None;
        loop {
            behind_since = (outbox.len() > MAX_BACKLOG).then(|| behind_since.unwrap_or_else(Instant::now));
            if behind_since.is_some_and(|it| it.elapsed() > 2 * limit()) {
                return ConnectionEnd::Closed("the other side reads too slowly".to_owned());
            }
            let written = tokio::select! {
                message = outbox.recv() => match message {
                    Some(message) => wait_for_peer(limit(), send(&mut writer, &message)).await,
                    None => {
                        // The other side sees the end even if this fails.
                        let _ = wait_for_peer(limit(), writer.shutdown()).await;
                        return ConnectionEnd::Closed("closed by this node".to_owned());
                    }
                },
                () = sleep(HEARTBEAT_INTERVAL) => wait_for_peer(limit(), async {
                    writer.write_u32(0).await?;
                    writer.flush().await
                }).await,
            };
            if let Err(end) = written {
                return end;
            }
        }
    };
    let (read, write) = (pin!(read), pin!(write));
    tokio::select! {
        end = read => end,
        end = write => end,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_delay_of_this_side_is_no_silence_of_the_other() {
        let (mut one, mut other) = tokio::io::duplex(64);
        let late = async {
            std::thread::sleep(8 * OWN_DELAY);
            sleep(Duration::from_millis(5)).await;
            send(&mut other, &7_u32).await.unwrap();
        };
        let (received, ()) = tokio::join!(biased; receive::<u32>(&mut one, || 5 * OWN_DELAY, MAX_GREETING), late);
        assert_eq!(received, Ok(7));
    }

    #[tokio::test]
    async fn a_peer_that_reads_slowly_cannot_fill_the_memory() {
        let (one, mut other) = tokio::io::duplex(64);
        let (outbox, mut queue) = mpsc::unbounded_channel();
        let limit = || Duration::from_millis(500);
        let peer = async {
            for _ in 0..150 {
                (0..10).for_each(|_| outbox.send("x".repeat(100)).unwrap());
                other.write_u32(0).await.unwrap();
                receive::<String>(&mut other, limit, MAX_GREETING).await.unwrap();
                sleep(Duration::from_millis(20)).await;
            }
        };
        tokio::select! {
            biased;
            _ = run(one, &mut queue, limit, MAX_GREETING, |_: u32| async {}) => {}
            () = peer => panic!("the queue still grows"),
        }
    }

    #[tokio::test]
    async fn messages_arrive_and_silence_ends_the_connection() {
        let (one, mut other) = tokio::io::duplex(64);
        let (outbox, mut queue) = mpsc::unbounded_channel();
        outbox.send("x".repeat(1000)).unwrap();
        let limit = || Duration::from_secs(1);
        let mut received: Vec<u32> = Vec::new();
        let talk = async {
            let text: String = receive(&mut other, limit, MAX_GREETING).await.unwrap();
            send(&mut other, &7_u32).await.unwrap();
            // Heartbeats keep the connection open for longer than the limit, and are not messages.
            for _ in 0..4 {
                assert_eq!(other.read_u32().await.unwrap(), 0);
                other.write_u32(0).await.unwrap();
            }
            text.len()
        };
        let receiver = |number| {
            received.push(number);
            async {}
        };
        let (end, length) = tokio::join!(run(one, &mut queue, limit, MAX_GREETING, receiver), talk);
        assert_eq!((end, length, received), (ConnectionEnd::Silent, 1000, vec![7]));
    }
}
