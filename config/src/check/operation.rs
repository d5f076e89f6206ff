//! Checks of operations: duplicates, intervals without a repetition, and fencing after failures while it is disabled.

use super::Check;
use crate::duration::format_duration;
use crate::operation::{OnFail, Operation};
use crate::position::ConfigPart;
use crate::written::Resource;
use crate::{AgentRef, CheckUrl, UNHEALTHY_EXIT_CODE};
use std::collections::BTreeSet;

impl Check<'_, '_, '_> {
    /// Reports invalid operations of all resources.
    pub(super) fn check_operations(&mut self) {
        let all = || self.config.written.resources.iter().flat_map(Resource::with_contents);
        let mut sets = all().flat_map(|it| &it.meta).chain(&self.config.written.resource_defaults);
        let has_tolerance = sets.any(|it| it.values.tolerated_failures.is_some());
        for resource in all() {
            self.check_shared_parameters(resource);
            if has_tolerance {
                self.check_tolerated_failures(resource);
            }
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

    /// Warns of `tolerated-failures` with a `check` command that never reports a failure that could be tolerated.
    fn check_tolerated_failures(&mut self, resource: &Resource) {
        let (written, code) = (&self.config.written, UNHEALTHY_EXIT_CODE.to_string());
        let Some((id, AgentRef::Command(lines))) = self.config.resources.get_key_value(resource.id.as_str()) else {
            return;
        };
        let has_code = lines.check.split(|it: char| !it.is_ascii_digit()).any(|it| it == code);
        if has_code || CheckUrl::parse(&lines.check).is_some() {
            return;
        }
        let around = written.chain(&resource.id).unwrap_or_default();
        let mut sets = around.iter().rev().flat_map(|it| &it.meta).chain(&written.resource_defaults);
        if sets.find_map(|it| it.values.tolerated_failures) > Some(0) {
            let message = format!("`{id}` tolerates only timeouts: its `check` never exits with {code}");
            let hint = format!(
                "other exit codes mean \"not running\"; write for example `pgrep -x app || exit 1; curl -fs localhost || \
                 exit {code}`. If a script exits with it, end the line with `# {code}`"
            );
            let span = self.spots.position(&ConfigPart::Resource(id.clone()));
            self.report.warning(span, message, Some(hint));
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
