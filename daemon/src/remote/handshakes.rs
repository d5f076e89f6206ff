//! Limit for connections that have not shown a certificate yet. Any host can open them, so a full list must not keep
//! out a remote node: a new connection replaces the oldest one of the host that has the most.

use std::cmp::Reverse;
use std::convert::Infallible;
use std::net::IpAddr;
use tokio::sync::oneshot;

/// Maximum number of concurrent handshakes.
const MAX_HANDSHAKES: usize = 128;

/// Place of a handshake. It completes if the handshake must end, and is dropped when the handshake has ended.
pub type Place = oneshot::Receiver<Infallible>;

/// Running handshakes with the addresses of their hosts, oldest first.
#[derive(Debug, Default)]
pub struct Handshakes(Vec<(IpAddr, oneshot::Sender<Infallible>)>);

impl Handshakes {
    pub fn add(&mut self, from: IpAddr) -> Place {
        self.0.retain(|(_, sender)| !sender.is_closed());
        if self.0.len() >= MAX_HANDSHAKES {
            let count = |at: &usize| self.0.iter().filter(|(host, _)| *host == self.0[*at].0).count();
            let oldest = (0..self.0.len()).min_by_key(|at| Reverse(count(at)));
            self.0.remove(oldest.unwrap_or_default());
        }
        let (sender, place) = oneshot::channel();
        self.0.push((from, sender));
        place
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::oneshot::error::TryRecvError;

    #[test]
    fn silent_strangers_only_replace_each_other() {
        let mut handshakes = Handshakes::default();
        let mut node = handshakes.add([10, 0, 0, 1].into());
        let mut strangers: Vec<Place> = (0..2 * MAX_HANDSHAKES).map(|_| handshakes.add([10, 0, 0, 9].into())).collect();
        assert_eq!((node.try_recv(), strangers[0].try_recv()), (Err(TryRecvError::Empty), Err(TryRecvError::Closed)));
        assert_eq!(handshakes.0.len(), MAX_HANDSHAKES);
    }
}
