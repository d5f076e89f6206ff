//! Encodes and decodes large messages of clients outside of the node's thread.

use std::sync::LazyLock;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Semaphore;

/// The allocator keeps the freed memory of each thread, so a pool would multiply what one message needs.
static THREAD: LazyLock<Runtime> = LazyLock::new(|| {
    let runtime = Builder::new_current_thread().max_blocking_threads(1).thread_name("users").build();
    runtime.expect("a runtime without drivers opens nothing")
});

/// Work waits for this permit, and not in the thread's queue, so that it is dropped when its client leaves.
static TURN: Semaphore = Semaphore::const_new(1);

/// Runs work for a user without the role admin. All of them share one thread.
pub async fn run_for_user<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    let turn = TURN.acquire().await;
    THREAD.spawn_blocking(move || (work(), turn)).await.expect("a panic ends the daemon").0
}
