//! Decides which certificates a host accepts, and when they are renewed. `membership/io` has the cryptography.
//!
//! Each host stores a [`TrustList`], and [`Renewal`] keeps the lists and the certificates up to date. No step waits for
//! a quorum of disks, because three rules keep a host from being locked out, however old its list is:
//!
//! 1. A certificate expires only once its node is known to use a later one. A node stores a certificate before it
//!    reports it, so the one on its disk is always accepted, whatever the clocks show.
//! 2. An authority is retired only once each node is known to use a certificate of a later one.
//! 3. The member that creates an authority signs it with its own key, and all nodes present this [`Endorsement`]. A
//!    host that does not know the authority knows no later certificate of that member, so it accepts the endorsement.
//!
//! The list is not part of the CIB: forced quorum and lost state would take it back to before the keys on the disks.

mod renewal;
#[cfg(test)]
mod tests;
mod trust_list;

pub use renewal::{Cluster, Input, Message, Output, Renewal, Report, SigningOrder};
pub use trust_list::{AuthorityRecord, Certificate, Endorsement, MAX_AUTHORITIES, Objection, Role, Serial, TrustList};
