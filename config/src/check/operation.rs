//! Checks of operations: duplicates, intervals without a repetition, and fencing after failures while it is disabled.

use super::Check;
use crate::duration::format_duration;
use crate::operation::{OnFail, Operation};
use crate::position::ConfigPart;
use crate::written::Resource;
use std::collections::BTreeSet;

impl Check<'_, '_, '_> {
    /// Reports invalid operations of all resources.
    pub(super) fn check_operations(&mut self) {
        for resource in self.config.written.resources.iter().flat_map(Resource::with_contents) {
            self.check_shared_parameters(resource);
            let mut seen = BTreeSet::new();
            for operation in &resource.operations {
                // Monitors of several roles may share an interval.
                let again = !seen.insert((&operation.name, operation.interval, operation.options.role));
                let Some((message, hint)) = self.operation_error(&resource.id, operation, again) else { continue };
                let span = self.spots.position(&ConfigPart::Operation(operation.id.clone()));
                self.report.error(span, message, Some(hint.to_owned()));
            }
        }
    }

    /// Reports parameters of the service that are written as those of its start and monitor. A stop gets the present
    /// parameters of operations, so after a change it would miss the running copy.
    fn check_shared_parameters(&mut self, resource: &Resource) {
        let values = |name: &'static str| {
            let operations = resource.operations.iter().filter(move |it| it.name == name);
            operations.flat_map(|it| it.params.iter().flat_map(|set| &set.values).map(move |value| (it, value)))
        };
        // These only select the depth of checks, and tracing.
        let is_generic = |name: &str| name.starts_with("OCF_") || name.starts_with("trace_");
        for (start, value) in values("start").filter(|(_, it)| !is_generic(&it.name)) {
            if values("monitor").any(|(_, it)| it == value) {
                let message =
                    format!("`{}` has the same value for the start and a monitor of `{}`", value.name, resource.id);
                let hint = "move it to the `params` of the resource, so that a change stops the old service first";
                let span = self.spots.position(&ConfigPart::Operation(start.id.clone()));
                self.report.error(span, message, Some(hint.to_owned()));
            }
        }
    }

    fn operation_error(&self, of: &str, operation: &Operation, again: bool) -> Option<(String, &'static str)> {
        let Operation { name, interval, options, .. } = operation;
        if name != "monitor" && !interval.is_zero() {
            let hint = "only monitors are repeated; remove the interval";
            return Some((format!("`{name}` of `{of}` cannot have an interval"), hint));
        }
        if again {
            let message = if interval.is_zero() {
                format!("`{of}` has two operations `{name}` without an interval")
            } else {
                format!("`{of}` has two monitors with the interval {}", format_duration(*interval))
            };
            return Some((message, "merge them, or set different intervals"));
        }
        if options.on_fail == Some(OnFail::Fence) && !self.config.properties.fencing_enabled {
            let message = format!("a failed `{name}` of `{of}` should fence the node, but fencing is disabled");
            return Some((message, "set fencing-enabled = true, or choose another on-fail"));
        }
        None
    }
}
