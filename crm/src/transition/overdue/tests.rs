//! Tests with nodes that do not report results.

use super::*;
use crate::examples::{cib, start};
use config::OperationName;
use resource_agents::Operation;

const QUORATE: cib::ViewContext = cib::ViewContext { view: 1, quorate: true };

#[test]
#[expect(clippy::disallowed_methods, reason = "any instant will do as the beginning")]
fn a_node_that_does_not_answer_is_answered_for_once_its_time_is_up() {
    let now = Instant::now();
    let mut cib = cib();
    let operation = start("alpha");
    cib.record_order(OrderId(5), &operation, None, QUORATE).unwrap();
    let mut overdue = OrderDeadlines::default();
    overdue.track_orders(&cib, now);
    let end = overdue.deadline().unwrap();
    assert_eq!(end, now + operation.timeout + GRACE);
    assert!(overdue.expire(&cib, end - Duration::from_millis(1), 0).is_empty());
    let changes = overdue.expire(&cib, end, 0);
    let [CibChange::Record { node, report, .. }] = changes.as_slice() else { panic!("{changes:?}") };
    assert_eq!((node.as_str(), report.order, report.outcome), ("alpha", Some(OrderId(5)), Outcome::TimedOut));
    assert!(overdue.expire(&cib, end, 0).is_empty(), "once");
}

#[test]
#[expect(clippy::disallowed_methods, reason = "any instant will do as the beginning")]
fn orders_of_one_number_on_two_nodes_each_have_their_time() {
    let now = Instant::now();
    let mut cib = cib();
    let long = Operation { timeout: Duration::from_secs(300), ..start("alpha") };
    // After a partition, the DCs of both partitions may have used the same order number.
    let short = Operation { name: OperationName::Monitor, ..start("beta") };
    for operation in [&long, &short] {
        cib.record_order(OrderId(5), operation, None, QUORATE).unwrap();
    }
    let mut overdue = OrderDeadlines::default();
    overdue.track_orders(&cib, now);
    let changes = overdue.expire(&cib, now + short.timeout + GRACE, 0);
    let [CibChange::Record { node, report, .. }] = changes.as_slice() else { panic!("{changes:?}") };
    assert_eq!((node, report.name), (&short.node, OperationName::Monitor));
    assert_eq!(overdue.deadline(), Some(now + short.timeout + GRACE + GRACE));
    overdue.track_orders(&cib, now);
    let changes = overdue.expire(&cib, now + long.timeout + GRACE, 0);
    assert!(changes.iter().any(|change| matches!(change, CibChange::Record { node, .. } if *node == long.node)));
}

#[test]
#[expect(clippy::disallowed_methods, reason = "any instant will do as the beginning")]
fn an_order_has_time_to_wait_behind_earlier_ones() {
    let now = Instant::now();
    let mut cib = cib();
    let (waiting, other) = (start("alpha"), Operation { name: OperationName::Stop, ..start("alpha") });
    cib.record_order(OrderId(5), &waiting, None, QUORATE).unwrap();
    let mut overdue = OrderDeadlines::default();
    overdue.start_deadline(OrderId(4), &other, now);
    overdue.start_deadline(OrderId(5), &waiting, now);
    assert!(overdue.expire(&cib, now + waiting.timeout + GRACE, 0).is_empty());
    assert_eq!(overdue.expire(&cib, now + waiting.timeout + GRACE + MAX_ORDER_GAP, 0).len(), 1, "not for ever");
}
