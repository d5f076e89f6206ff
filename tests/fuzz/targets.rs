//! Fuzz targets: one per decoder, each with its limits.
//!
//! | target | input | written by |
//! |---|---|---|
//! | `frame` | a frame of the ring | a peer |
//! | `codec` | values of many types | a peer |
//! | `ring` | a sequence of frames, sent to a ring that has a view | a peer |
//! | `hello` | the first message on a connection | a peer |
//! | `message` | messages of the cluster manager on the ring | a peer |
//! | `arbiter` | messages between nodes and the arbiter | a node; the arbiter |
//! | `ring-number` | the stored ring number | this node, earlier |
//! | `durable` | the stored CIB; the snapshot of a peer | this node, earlier; a peer |
//! | `status` | the status in a snapshot | a peer |
//! | `identity` | certificates and keys of a node | an operator |
//! | `authority` | the cluster's certificate and key | an operator |
//! | `request` | a request on the control socket | a client |
//! | `response` | a response on the control socket | the daemon |
//! | `cluster-file` | a cluster file | an operator, through a client or a peer |
//! | `rule` | a rule in one line | an operator |
//! | `words` | durations, addresses, names, simulated events | an operator |
//! | `cib` | a Pacemaker CIB | Pacemaker or an operator |
//! | `situation` | a saved situation | `paceline` |
//! | `metadata` | the meta-data of an agent | an agent |
//!
//! Data that arrives before a peer is authenticated (UDP datagrams, TLS) is read by quinn-proto and rustls, which are
//! fuzzed in their own projects. The daemon's local file is read by the `toml` crate into plain fields.

mod ring;
mod text;
mod wire;

use std::time::Duration;

/// Decoder to fuzz.
#[derive(Clone)]
pub struct Target {
    /// Name on the command line, and name of the corpus folder.
    pub name: &'static str,
    /// Maximum length of a mutated input, in bytes.
    pub longest: usize,
    /// Memory limit in bytes: a base, and an addition for each byte of the input.
    memory: (usize, usize),
    /// Time limit: a base, and an addition for each KiB of the input. It is generous, because programs under test are
    /// not optimised. It must only detect costs that grow out of proportion to the input.
    time: (Duration, Duration),
    /// Words of the format, which mutations insert.
    pub words: &'static [&'static str],
    /// Returns valid inputs.
    pub examples: fn() -> Vec<Vec<u8>>,
    /// Decodes one input. An error means that a check failed, not that the input was refused.
    pub run: fn(&[u8]) -> Result<(), String>,
}

impl Target {
    /// Returns the memory limit in bytes for an input of `len` bytes.
    pub fn memory_limit(&self, len: usize) -> usize {
        self.memory.0 + self.memory.1 * len
    }

    /// Returns the time limit for an input of `len` bytes.
    pub fn time_limit(&self, len: usize) -> Duration {
        self.time.0 + self.time.1 * u32::try_from(len / 1024).unwrap_or(u32::MAX)
    }
}

const KIB: usize = 1024;

const fn ms(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

/// Defaults for targets that read bytes.
const BINARY: Target = Target {
    name: "",
    longest: 16 * KIB,
    memory: (64 * KIB, 64),
    time: (ms(50), ms(20)),
    words: &[],
    examples: Vec::new,
    run: |_| Ok(()),
};

/// Defaults for targets that read text.
const TEXT: Target = Target { longest: 8 * KIB, memory: (256 * KIB, 256), time: (ms(200), ms(100)), ..BINARY };

/// Returns all targets.
pub fn all() -> Vec<Target> {
    let mut all = wire::targets();
    all.push(ring::target());
    all.extend(text::targets());
    all
}

/// Checks that reading a value again gives an equal value.
fn check_round_trip<T: PartialEq>(what: &str, before: &T, after: Result<&T, String>) -> Result<(), String> {
    match after {
        Ok(after) if after == before => Ok(()),
        Ok(_) => Err(format!("{what} changes when it is read again")),
        Err(error) => Err(format!("{what} cannot be read again: {error}")),
    }
}
