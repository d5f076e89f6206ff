//! Lease of a remote node with a watchdog. The node feeds its watchdog only while it has the lease.
//!
//! The node asks all members to renew the lease. A member agrees if it has quorum and knows no request to fence the
//! node. If members with enough votes agree, the lease lasts for half a timeout from the moment of the question. Delays
//! on the network or in the node therefore only shorten it.
//!
//! One of these members takes part in any later fencing request or, if quorum needs less than a majority, loses quorum
//! at about that time. So the last heartbeat comes at most half a timeout
//! after the request, and the reset one timeout later. The members wait for two timeouts.

use config::NodeId;
use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

/// Number of requests within one timeout of the watchdog.
const REQUESTS_PER_TIMEOUT: u32 = 5;

/// State of the lease.
#[derive(Debug, Default)]
pub(super) struct Lease {
    /// Numbers of the last requests with their times, oldest first.
    requests: VecDeque<(u64, Instant)>,
    /// Last request that each member has granted.
    grants: BTreeMap<NodeId, u64>,
    /// Time of the last request that members with enough votes have granted.
    renewed: Option<Instant>,
}

impl Lease {
    /// Returns the time of the next request.
    pub(super) fn next_request(&self, timeout: Duration) -> Option<Instant> {
        self.requests.back().map(|(_, sent)| *sent + timeout / REQUESTS_PER_TIMEOUT)
    }

    /// Returns the number of a new request, if one is due.
    pub(super) fn request(&mut self, now: Instant, timeout: Duration) -> Option<u64> {
        if self.next_request(timeout).is_some_and(|next| next > now) {
            return None;
        }
        let number = self.requests.back().map_or(1, |(last, _)| last + 1);
        self.requests.retain(|(_, sent)| *sent + timeout > now);
        self.requests.push_back((number, now));
        Some(number)
    }

    /// Records that a member has granted a request.
    pub(super) fn record_grant(&mut self, member: NodeId, number: u64) {
        self.grants.insert(member, number);
    }

    /// Returns `true` if this is the last request that the member has granted.
    pub(super) fn is_granted_by(&self, member: &NodeId, number: u64) -> bool {
        self.grants.get(member) == Some(&number)
    }

    /// Renews the lease, because members with enough votes have granted this request.
    pub(super) fn renew(&mut self, number: u64) {
        let request = self.requests.iter().find(|(known, _)| *known == number);
        self.renewed = self.renewed.max(request.map(|(_, sent)| *sent));
    }

    /// Returns `true` if the node has the lease.
    pub(super) fn is_valid(&self, now: Instant, timeout: Duration) -> bool {
        self.renewed.is_some_and(|renewed| now < renewed + timeout / 2)
    }
}
