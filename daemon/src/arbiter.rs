//! Client of the cluster's arbiter, or of two while one replaces the other. Reports each view once its members are
//! synchronised, and again when something in the report changes. Also runs the heuristics, and passes the arbiter's
//! decisions to the node.
//!
//! If the arbiter does not decide within [`DECISION_TIMEOUT`], this counts as a refusal, but it may still grant its
//! votes later. Until the timeout, a partition that needs these votes stops no services.

use arbiter::{HeuristicsState, ViewReport, VoteDecision};
use arbiter_io::{ArbiterConnection, ArbiterEvent, ArbiterOptions};
use config::Arbiter;
use crm::node::{Input, Node};
use membership::{Incarnation, RingId};
use membership_io::Identity;
use resource_agents::{Exit, Invocation, InvocationResult, single_line};
use resource_agents_io::{Runner, RunnerOptions};
use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::{Sleep, sleep};

/// Timeout for the arbiter's decision about a view.
const DECISION_TIMEOUT: Duration = Duration::from_secs(5);

/// Identifies a running heuristic: ring number of the view, index of the heuristic in the cluster file.
type HeuristicKey = (u64, usize);

/// Connection to one arbiter.
struct ArbiterLink {
    arbiter: Arbiter,
    connection: ArbiterConnection,
    events: mpsc::UnboundedReceiver<ArbiterEvent>,
    /// Last report.
    sent: Option<ViewReport>,
    /// Timeout for the decision about the current view.
    timeout: Option<Pin<Box<Sleep>>>,
}

/// Client of the arbiter, idle if the cluster has none.
pub struct ArbiterClient {
    incarnation: Incarnation,
    identity: watch::Receiver<Identity>,
    /// Ring of the current view.
    ring: Option<RingId>,
    links: Vec<ArbiterLink>,
    invocations: Runner<HeuristicKey>,
    results: mpsc::UnboundedReceiver<(HeuristicKey, InvocationResult)>,
    heuristics: HeuristicsState,
    /// Number of heuristics still running for the current view, and number that succeeded.
    tally: (usize, u8),
}

impl ArbiterClient {
    /// Creates a client that is idle until the first call of [`ArbiterClient::report_changes`].
    pub fn new(identity: watch::Receiver<Identity>, incarnation: Incarnation) -> ArbiterClient {
        let (done, results) = mpsc::unbounded_channel();
        ArbiterClient {
            incarnation,
            identity,
            ring: None,
            links: Vec::new(),
            invocations: Runner::new(RunnerOptions::default(), done),
            results,
            heuristics: HeuristicsState::None,
            tally: (0, 0),
        }
    }

    /// Connects to the node's arbiters, and reports changes of its state to them.
    pub fn report_changes(&mut self, node: &Node) {
        let arbiters = node.cib().votes().arbiters();
        self.links.retain(|link| arbiters.contains(&&link.arbiter));
        for arbiter in arbiters {
            if self.links.iter().all(|link| link.arbiter != *arbiter) {
                let options = ArbiterOptions {
                    cluster: node.cib().config.cluster.name.clone(),
                    node: node.name().clone(),
                    incarnation: self.incarnation,
                    identity: self.identity.clone(),
                    arbiter: arbiter.clone(),
                };
                let (sender, events) = mpsc::unbounded_channel();
                let connection = ArbiterConnection::start(options, sender);
                let (arbiter, timeout) = (arbiter.clone(), Some(Box::pin(sleep(DECISION_TIMEOUT))));
                self.links.push(ArbiterLink { arbiter, connection, events, sent: None, timeout });
            }
        }
        for link in &mut self.links {
            let report = node.view_report(&link.arbiter).map(|it| ViewReport { heuristics: self.heuristics, ..it });
            if let Some(report) = report.filter(|report| link.sent.as_ref() != Some(report)) {
                link.connection.send_report(link.sent.insert(report).clone());
            }
        }
    }

    /// Handles a new view of the ring: starts the heuristics of this arbiter, and kills those of the previous view.
    pub fn on_view(&mut self, ring: &RingId, arbiter: Option<&Arbiter>) {
        self.ring = Some(ring.clone());
        self.links.iter_mut().for_each(|link| link.timeout = Some(Box::pin(sleep(DECISION_TIMEOUT))));
        self.invocations.kill_all();
        let commands = arbiter.map_or(&[][..], |arbiter| &arbiter.heuristics);
        let timeout = arbiter.map_or(Duration::ZERO, |arbiter| arbiter.heuristics_timeout);
        self.tally = (commands.len(), 0);
        self.heuristics = if commands.is_empty() { HeuristicsState::None } else { HeuristicsState::Running };
        for (place, command) in commands.iter().enumerate() {
            self.invocations.start((ring.number, place), Invocation::shell(command, timeout));
        }
    }

    /// Handles the end of a heuristic. Returns `true` after the last one.
    fn on_result(&mut self, (number, _): HeuristicKey, finished: &InvocationResult) -> bool {
        if self.ring.as_ref().is_none_or(|ring| ring.number != number) {
            return false;
        }
        self.tally.0 = self.tally.0.saturating_sub(1);
        self.tally.1 += u8::from(finished.exit == Exit::Code(0));
        if self.tally.0 == 0 {
            self.heuristics = HeuristicsState::Passed(self.tally.1);
        }
        self.tally.0 == 0
    }

    /// Waits for the next input for the node. Cancel-safe.
    pub async fn next_input(&mut self) -> Input {
        poll_fn(|context| {
            while let Poll::Ready(Some((key, finished))) = self.results.poll_recv(context) {
                if self.on_result(key, &finished) {
                    // The event loop then reports the result.
                    return Poll::Ready(Input::Wake);
                }
            }
            let input = self.links.iter_mut().find_map(|link| link.poll_input(context, self.ring.as_ref()));
            input.map_or(Poll::Pending, Poll::Ready)
        })
        .await
    }
}

impl ArbiterLink {
    /// Returns the next input for a node whose view has this ring.
    fn poll_input(&mut self, context: &mut Context<'_>, current: Option<&RingId>) -> Option<Input> {
        let granted = loop {
            let Poll::Ready(Some(event)) = self.events.poll_recv(context) else {
                drop(self.timeout.take_if(|timeout| timeout.as_mut().poll(context).is_ready())?);
                break false;
            };
            match event {
                ArbiterEvent::Up(address) => return Some(Input::ArbiterConnection(Ok(address.to_string()))),
                ArbiterEvent::Down(reason) => return Some(Input::ArbiterConnection(Err(single_line(&reason)))),
                // The reply is about an earlier view.
                ArbiterEvent::Answer(ring, _) if current != Some(&ring) => {}
                ArbiterEvent::Answer(_, VoteDecision::Granted) => break true,
                ArbiterEvent::Answer(ring, VoteDecision::Waiting(why)) => {
                    tracing::debug!("the arbiter has not decided about {ring} yet: {}", single_line(&why));
                }
                ArbiterEvent::Answer(ring, VoteDecision::Denied(why)) => {
                    tracing::info!("the arbiter does not vote for the view {ring}: {}", single_line(&why));
                    break false;
                }
            }
        };
        self.timeout = None;
        let arbiter = config::format_fingerprint(&self.arbiter.fingerprint);
        Some(Input::Arbiter { arbiter, ring: current?.clone(), granted })
    }
}
