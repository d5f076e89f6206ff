//! Test cluster on one computer: real daemons on loopback addresses, each with a simulated power supply.
//!
//! ```text
//!   paceline sandbox ...           fence_sandbox (run by a pacelined to fence another node)
//!        |      \                       |
//!        |       '------ JSON lines ----+
//!        v                              v
//!     switch                machine alpha   machine beta   machine gamma     power supplies, one process each
//!   public addresses             |               |              |
//!        ^   |               pacelined       pacelined       pacelined       all services are descendants of these
//!        |   '-- UDP datagrams --> real addresses |              |
//!        '-----------------------'---------------'--------------'
//! ```
//!
//! [`client::sandbox`]: files; [`adapt`]: changes to the cluster file; [`machine`]: power supply; `processes`:
//! killing all processes of a node; [`switch`]: network; [`fence`]: fence agent; `protocol`: protocol between the
//! processes; [`launch`]: start and stop. Each power supply is a separate process, so a simulated power failure kills
//! exactly the processes that a real one would end.

pub mod adapt;
mod addresses;
pub mod fence;
pub mod launch;
pub mod machine;
mod processes;
mod protocol;
pub mod switch;
