//! Stop orders that only repeat a start order in reverse, such as "start the disk, then the database" and "stop the
//! database, then the disk". Alone, the stop order would stop the disk whenever the database stops. Together, both are
//! meant as one symmetrical order.

use super::{Order, OrderSymmetry};
use crate::facts::{Facts, resource::Kind};
use crate::graph::Task;
use crate::index::ResourceIx;
use crate::situation::OrderKind;
use std::collections::{BTreeMap, BTreeSet};

/// Makes stop orders that repeat a start order optional, so that they apply only if both resources stop.
pub(super) fn relax_mirrored_stops(facts: &Facts<'_>, orders: &mut [Order]) {
    let stops = |order: &Order| {
        let down = |task| matches!(task, Task::Stop | Task::Demote);
        order.symmetry != OrderSymmetry::Inverse
            && order.kind == OrderKind::Mandatory
            && down(order.first_task)
            && down(order.then_task)
    };
    let places: Vec<usize> = (0..orders.len()).filter(|at| stops(&orders[*at])).collect();
    if places.is_empty() {
        return;
    }
    let starts = StartOrders::of(facts, orders);
    for at in places {
        let (upper, lower) = (orders[at].first, orders[at].then);
        if !starts.leads_to(facts, lower, upper) {
            continue;
        }
        orders[at].kind = OrderKind::Optional;
        // The reverse of a symmetrical order follows it directly in the list.
        if orders[at].symmetry == OrderSymmetry::Symmetric
            && let Some(reverse) = orders.get_mut(at + 1)
        {
            reverse.kind = OrderKind::Optional;
        }
    }
}

/// Resources that start after another one because of an order or group.
struct StartOrders {
    after: BTreeMap<ResourceIx, Vec<ResourceIx>>,
}

impl StartOrders {
    fn of(facts: &Facts<'_>, orders: &[Order]) -> StartOrders {
        let up = |task| matches!(task, Task::Start | Task::Promote);
        let mut after: BTreeMap<ResourceIx, Vec<ResourceIx>> = BTreeMap::new();
        for order in orders.iter().filter(|order| order.symmetry != OrderSymmetry::Inverse) {
            if order.kind != OrderKind::Serialize && up(order.first_task) && up(order.then_task) {
                after.entry(order.first).or_default().push(order.then);
            }
        }
        for group in facts.all_resources().filter(|&it| matches!(facts[it].kind, Kind::Group)) {
            for pair in facts[group].children.windows(2) {
                after.entry(pair[0]).or_default().push(pair[1]);
            }
        }
        StartOrders { after }
    }

    /// Returns `true` if `upper`, or a part of it, starts after `lower`, directly or through other resources.
    fn leads_to(&self, facts: &Facts<'_>, lower: ResourceIx, upper: ResourceIx) -> bool {
        let mut seen: BTreeSet<ResourceIx> = BTreeSet::new();
        let mut next = vec![lower];
        while let Some(at) = next.pop() {
            if !seen.insert(at) {
                continue;
            }
            if at != lower && facts.ancestors(at).any(|whole| whole == upper) {
                return true;
            }
            next.extend(&facts[at].children);
            // Resources that follow a group or clone also follow each of its parts.
            next.extend(facts.ancestors(at).filter_map(|whole| self.after.get(&whole)).flatten());
        }
        false
    }
}
