//! Writes resources, templates, groups and clones.

use super::table::{Table, format_array, format_key, format_value, format_values, quote};
use super::{Writer, split_sets};
use crate::agent::{AgentRef, Container, Service};
use crate::duration::format_duration;
use crate::id::ResourceId;
use crate::operation::{OnFail, Operation};
use crate::option::{CLONE, META, OPERATION, OptionValue, Options};
use crate::written::{AttributeSet, Resource, ResourceKind, Value};
use std::time::Duration;

impl Writer {
    pub(super) fn write_template(&mut self, template: &Resource) {
        if let ResourceKind::Primitive(agent) = &template.kind
            && self.check_name(&template.id)
        {
            self.write_primitive(template, agent.as_ref(), "templates");
        }
    }

    pub(super) fn write_resource(&mut self, resource: &Resource) {
        if !self.check_name(&resource.id) {
            return;
        }
        match &resource.kind {
            ResourceKind::Primitive(agent) => self.write_primitive(resource, agent.as_ref(), "resources"),
            ResourceKind::Group(members) => self.write_group(resource, members),
            ResourceKind::Clone(child)
                if let Some(AgentRef::Service(Service::Container(container))) = child.agent() =>
            {
                self.write_replicas(resource, child, container)
            }
            ResourceKind::Clone(child) => self.write_clone(resource, child),
        }
    }

    fn check_name(&mut self, name: &str) -> bool {
        match ResourceId::new(name) {
            Ok(_) => true,
            Err(error) => {
                self.leave_out(format!("the resource {name:?}, whose name is invalid: {error}"));
                false
            }
        }
    }

    fn write_primitive(&mut self, resource: &Resource, agent: Option<&AgentRef>, section: &str) {
        let mut table = Table::new(&format!("[{section}.{}]", format_key(&resource.id)));
        table.push_optional("agent", agent.map(ToString::to_string));
        table.push_optional("template", resource.template.as_ref());
        self.finish_primitive(table, resource);
    }

    fn write_replicas(&mut self, clone: &Resource, resource: &Resource, container: &Container) {
        let mut table = Table::new(&format!("[resources.{}]", format_key(&resource.id)));
        let Container { engine, image, run, ports, mounts, options, address, agent, .. } = container;
        let agent = agent.as_ref().map(|(provider, kind)| format!("ocf:{provider}:{kind}"));
        let address = address.as_ref().map(ToString::to_string);
        table.push_line("image", &quote(image));
        table.push_line("engine", &quote(engine.as_str()));
        for values in clone.meta.iter().map(|set| &set.values) {
            let names = ["replicas", "replicas-per-node", "promoted-max"];
            for (name, number) in names.into_iter().zip([values.clone_max, values.clone_node_max, values.promoted_max])
            {
                number.iter().for_each(|number| table.push_line(name, &number.to_string()));
            }
        }
        for (name, text) in [("run", run), ("address", &address), ("agent", &agent)] {
            table.push_optional(name, text.as_ref());
        }
        for (name, texts) in [("ports", ports), ("mounts", mounts), ("engine-options", options)] {
            if !texts.is_empty() {
                table.push_line(name, &format_array(texts.iter().map(|text| quote(text))));
            }
        }
        self.finish_primitive(table, resource);
    }

    /// Writes the options that primitives of all classes have.
    fn finish_primitive(&mut self, mut table: Table, resource: &Resource) {
        self.push_params(&mut table, resource);
        table.push_optional("check", resource.check.as_ref());
        let (own, more) = split_sets(&resource.utilization);
        table.push_numbers("utilization", &own, &mut self.left_out);
        self.push_meta(&mut table, resource);
        self.push_operations(&mut table, &resource.operations, &resource.id);
        self.finish_with_sets(table, resource, more);
    }

    fn push_params(&mut self, table: &mut Table, resource: &Resource) {
        let (own, _) = split_sets(&resource.params);
        table.push_values("params", &own, &mut self.left_out);
    }

    fn push_meta(&mut self, table: &mut Table, resource: &Resource) {
        let (own, _) = split_sets(&resource.meta);
        let options: Vec<_> = match resource.kind {
            ResourceKind::Clone(_) => CLONE.all().filter(|option| option.name != "resource").copied().collect(),
            _ => META.to_vec(),
        };
        let others = table.push_options(&options, own, &resource.id, &mut self.left_out);
        table.push_values("meta", &others, &mut self.left_out);
    }

    /// Writes the sets of a resource, which are a single list at the end of its table.
    fn finish_with_sets(&mut self, mut table: Table, resource: &Resource, utilization: &[AttributeSet]) {
        table.push_sets("params", split_sets(&resource.params).1, &mut self.left_out);
        table.push_sets("meta", split_sets(&resource.meta).1, &mut self.left_out);
        table.push_sets("utilization", utilization, &mut self.left_out);
        self.push_table(table);
    }

    fn push_operations(&mut self, table: &mut Table, operations: &[Operation], of: &str) {
        let mut lines: Vec<String> = Vec::new();
        let mut seen: Vec<(&str, Duration)> = Vec::new();
        for operation in operations {
            let key = (operation.name.as_str(), operation.interval);
            let alike = operations.iter().filter(|other| (other.name.as_str(), other.interval) == key).count();
            if !operation.interval.is_zero() && alike > 1 {
                // The scheduler ignores both, but would cancel the monitor of a role if its operation were left out.
                if operation.options.role.is_some() {
                    lines.extend(self.operation_text(operation, of));
                    continue;
                }
                self.leave_out(format!(
                    "{} of {of}: another operation has the same interval, and both are ignored",
                    operation.id
                ));
                continue;
            }
            if seen.contains(&key) {
                self.leave_out(format!("{} of {of}: it repeats an earlier operation", operation.id));
                continue;
            }
            seen.push(key);
            lines.extend(self.operation_text(operation, of));
        }
        if !lines.is_empty() {
            let lines: String = lines.iter().map(|line| format!("  {line},\n")).collect();
            table.push_line("operations", &format!("[\n{lines}]"));
        }
    }

    fn operation_text(&mut self, operation: &Operation, of: &str) -> Option<String> {
        let hold = |name: &str, text: &str| OPERATION.option(name).and_then(|option| format_value(option.kind, text));
        let Some(name) = hold("name", &operation.name) else {
            self.leave_out(format!("the operation {} of {of}: it is unknown", operation.name));
            return None;
        };
        let mut parts = vec![format!("name = {name}")];
        if !operation.interval.is_zero() {
            let every = format_duration(operation.interval);
            let Some(interval) = hold("interval", &operation.interval.text()) else {
                self.leave_out(format!("the operation {} of {of}: its interval {every:?} is invalid", operation.name));
                return None;
            };
            parts.push(format!("interval = {interval}"));
        }
        let (plain, ruled): (Vec<_>, Vec<_>) =
            operation.meta.iter().cloned().enumerate().partition(|(at, set)| *at == 0 && set.rule.is_none());
        let mut options = operation.options.clone();
        plain.iter().for_each(|(_, set)| options.fill(&set.values));
        if options.on_fail == Some(OnFail::Fence) && !self.fencing {
            // Without fencing, `fence` is an error in the cluster file. Pacemaker replaces it in the same way.
            options.on_fail = Some(OnFail::Stop).filter(|_| operation.name != "stop");
        }
        let mut others: Vec<Value> = Vec::new();
        for value in options.texts() {
            match hold(&value.name, value.value.as_deref().unwrap_or_default()) {
                Some(text) => parts.push(format!("{} = {text}", value.name)),
                None => others.push(value),
            }
        }
        if !others.is_empty() {
            parts.push(format!("options = {}", format_values(&others, &mut self.left_out)));
        }
        let (params, more) = split_sets(&operation.params);
        if !params.is_empty() {
            parts.push(format!("params = {}", format_values(&params, &mut self.left_out)));
        }
        let ruled: Vec<_> = ruled.into_iter().map(|(_, set)| set).collect();
        let mut sets = Table::new("");
        sets.push_sets("meta", &ruled, &mut self.left_out);
        sets.push_sets("params", more, &mut self.left_out);
        let sets = sets.into_sets();
        if !sets.is_empty() {
            parts.push(format!("sets = {}", format_array(sets)));
        }
        Some(format!("{{ {} }}", parts.join(", ")))
    }

    fn write_group(&mut self, group: &Resource, members: &[Resource]) {
        let mut table = Table::new(&format!("[groups.{}]", format_key(&group.id)));
        table.push_line("members", &format_array(members.iter().map(|member| quote(&member.id))));
        self.push_params(&mut table, group);
        self.push_meta(&mut table, group);
        self.finish_with_sets(table, group, &[]);
        for member in members {
            self.write_resource(member);
        }
    }

    fn write_clone(&mut self, clone: &Resource, child: &Resource) {
        let mut table = Table::new(&format!("[clones.{}]", format_key(&clone.id)));
        table.push_line("resource", &quote(&child.id));
        self.push_meta(&mut table, clone);
        self.finish_with_sets(table, clone, &[]);
        self.write_resource(child);
    }
}
