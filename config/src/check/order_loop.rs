//! Check for ordering loops, whose actions would wait for each other forever.

use super::Check;
use crate::order_loop::OrderLoop;

impl Check<'_, '_, '_> {
    /// Reports ordering loops, with the lines of their constraints.
    pub(super) fn check_order_loops(&mut self) {
        for found in self.config.written.order_loops(|_| true) {
            self.report_order_loop(&found);
        }
    }

    fn report_order_loop(&mut self, found: &OrderLoop) {
        let Some(first) = found.orders.first() else { return };
        let span = self.spots.orders[*first].clone();
        let lines = found.orders.iter().take(10);
        let lines: Vec<String> = lines.map(|at| self.report.line(self.spots.orders[*at].start).to_string()).collect();
        let message = format!("ordering loop: {}", found.path());
        let hint = match lines.as_slice() {
            [line] if found.with_group => {
                format!("remove the order in line {line}; the members of a group start in the order listed")
            }
            [line] => format!("remove the order in line {line}"),
            _ => format!("remove one of the orders in lines {}", lines.join(", ")),
        };
        self.report.error(span, message, Some(hint));
    }
}
