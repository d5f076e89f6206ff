//! All timers of the ring, derived from the token timeout.
//!
//! Nodes can have different token timeouts while the option is being changed, or when a node returns that missed the
//! change. Each node reports its own. Nodes wait as long as the longest timeout requires and send as often as the
//! shortest one requires, so that no running node is considered lost.
//!
//! Exchanges between all nodes take longer in a large cluster, and so do the timeouts that depend on them.

use std::time::Duration;

/// Timeout or interval that follows from the token timeout and cannot be configured, for status output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DerivedTime {
    /// Identifier in reports, such as "beat".
    pub name: &'static str,
    /// Current value of the timer.
    pub time: Duration,
    /// Description of the timer for operators.
    pub meaning: &'static str,
}

/// Number of nodes up to which the timers do not grow.
const SMALL_CLUSTER: u32 = 8;
/// Number of nodes above which the timers do not grow further.
const LARGE_CLUSTER: u32 = 64;

/// Timers of the ring.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timers {
    /// Silence after which a peer counts as lost, and time without a token after which the token does.
    pub(crate) token: Duration,
    /// Pause of this node after which another node may consider it lost.
    pub(crate) time_limit: Duration,
    /// Silence after which a peer is reported to operators.
    pub(crate) quiet: Duration,
    /// Interval between heartbeats of this node.
    pub(crate) beat: Duration,
    /// Time for which the representative holds an idle token.
    pub(crate) hold: Duration,
    /// Delay before an unconfirmed token is sent again. It is short, because a ring whose links lose every fifth frame
    /// needs several attempts within one token timeout.
    pub(crate) resend: Duration,
    /// Maximum interval between retransmissions of the token.
    pub(crate) resend_max: Duration,
    /// Interval between requests for the token, and between Joins in a small cluster.
    pub(crate) join: Duration,
    /// Interval between broadcasts of a node that has many to send. If all nodes of a large cluster sent more, they
    /// would have no time to reply.
    pub(crate) apart: Duration,
    /// Delay before a query to candidates that have not replied. They first have to read the Joins of all others.
    pub(crate) answer: Duration,
    /// Timeout for one round of the commit token, in which each member has work to do.
    pub(crate) round: Duration,
    /// Timeout for an online peer to agree on the members.
    pub(crate) consensus: Duration,
    /// Time for which a peer that did not agree is not invited again. Does not grow with the cluster: when all nodes
    /// start on busy hosts, some are late, and all would wait for them.
    pub(crate) hold_down: Duration,
    /// Minimum time between two steps that counts as a pause of this node.
    pub(crate) pause: Duration,
    /// Minimum interval between notices of the same kind about the same peer.
    pub(crate) notice: Duration,
}

impl Timers {
    /// Computes the timers of a ring with `nodes` configured nodes. `token` is the longest token timeout of a node,
    /// `time_limit` the shortest.
    pub(crate) fn new(token: Duration, time_limit: Duration, nodes: usize) -> Timers {
        let ms = Duration::from_millis;
        let crowd = u32::try_from(nodes).unwrap_or(u32::MAX).clamp(SMALL_CLUSTER, LARGE_CLUSTER);
        // With lower values, the limits below would contradict each other.
        let (token, time_limit) = (token.max(ms(50)), time_limit.max(ms(50)));
        let join = (time_limit / 20).clamp(ms(5), ms(250));
        let apart = join * crowd / SMALL_CLUSTER;
        let consensus = token * crowd / SMALL_CLUSTER;
        Timers {
            token,
            time_limit,
            quiet: token * 3 / 4,
            beat: (time_limit / 10).max(ms(5)),
            hold: (time_limit / 10).clamp(ms(5), ms(100)),
            resend: (time_limit / 20).clamp(ms(5), ms(250)),
            resend_max: (time_limit / 8).max(ms(10)),
            join,
            apart,
            answer: (apart * crowd / SMALL_CLUSTER / 8).min(join * 2),
            round: consensus,
            consensus,
            hold_down: token * 2,
            pause: time_limit / 2,
            notice: token.max(ms(1000)),
        }
    }

    /// Returns the timers that are shown to operators.
    pub(crate) fn derived_times(&self) -> Vec<DerivedTime> {
        let all = [
            ("beat", self.beat, "interval between heartbeats of a node"),
            ("hold", self.hold, "time for which an idle token is held"),
            ("resend", self.resend, "delay before an unconfirmed token is sent again"),
            ("pause", self.pause, "pause of a node after which it restarts the timeouts of its peers"),
            ("warning", self.quiet, "silence after which a peer is reported"),
            ("loss", self.token, "silence after which a peer or the token counts as lost"),
            ("consensus", self.consensus, "timeout for an online peer to agree on the members"),
            ("hold-down", self.hold_down, "delay before a peer that did not agree is invited again"),
        ];
        all.map(|(name, time, meaning)| DerivedTime { name, time, meaning }).to_vec()
    }
}
