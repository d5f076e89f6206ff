//! Spreads settings over the places where they can be written.

use super::place::{self, Form, Place, Setting, set_entry};
use super::{Writer, group_name, own_table};
use crate::draw::draw_value;
use crate::intent::Service;
use crate::setting::{META, TARGET_ROLE, as_text};
use crate::table::quoted;
use fastrand::Rng;
use std::collections::BTreeSet;

impl Writer<'_> {
    /// Returns the places for settings of several services, from the weakest to the strongest.
    fn shared_places(&self, with_defaults: bool) -> Vec<Place> {
        let mut places = Vec::new();
        if with_defaults {
            let reach = (0..self.services.len()).collect();
            places.push(Place { header: "defaults.resource".to_owned(), reach });
        }
        let mut first = 0;
        let (mut clones, mut groups) = (Vec::new(), Vec::new());
        for unit in &self.intent.units {
            let reach: Vec<usize> = (first..first + unit.services.len()).collect();
            first += reach.len();
            if unit.clone.is_some() {
                clones.push(Place { header: format!("clones.{}", unit.name), reach: reach.clone() });
            }
            if unit.is_group {
                groups.push(Place { header: format!("groups.{}", group_name(unit)), reach });
            }
        }
        places.extend(clones);
        places.extend(groups);
        let templates: BTreeSet<&String> = self.templates.iter().flatten().collect();
        places.extend(templates.into_iter().map(|name| {
            let users = self.templates.iter().enumerate().filter(|(_, template)| template.as_ref() == Some(name));
            Place { header: format!("templates.{name}"), reach: users.map(|(at, _)| at).collect() }
        }));
        places
    }

    pub(super) fn write_meta(&mut self) {
        let places = self.shared_places(true);
        let mut templates = self.shared_places(true);
        templates.retain(|place| place.header.starts_with("templates."));
        for option in META {
            let stopped = self.intent.units.iter().flat_map(|unit| unit.services.iter().map(|_| unit.disabled));
            let stopped: Vec<bool> = stopped.collect();
            let wanted: Vec<Option<String>> = (self.services.iter().zip(&stopped))
                .map(|(service, stopped)| {
                    let stops = *stopped && option.name == TARGET_ROLE.name;
                    if stops { Some("\"stopped\"".to_owned()) } else { service.meta.get(option.name).cloned() }
                })
                .collect();
            let setting = Setting { table: "meta", name: option.name, peer: option.peer };
            // These also apply to the group or clone itself, so places with several values are not equivalent.
            let uniform = [TARGET_ROLE.name, "managed", "maintenance"].contains(&option.name);
            // A group or clone has a priority of its own, which decides when it is placed. So this option must not
            // move between a service and them. The defaults, which they inherit, only repeat the usual value.
            let is_priority = option.name == "priority";
            if is_priority && wanted.iter().all(Option::is_some) {
                self.write_setting("defaults.resource", setting, Form::Plain, "0");
            }
            let places = if is_priority { &templates } else { &places };
            self.spread(setting, &wanted, places, uniform, |rng| option.draw(rng));
        }
    }

    pub(super) fn write_params(&mut self) {
        let places: Vec<Place> =
            self.shared_places(false).into_iter().filter(|place| !place.header.starts_with("clones.")).collect();
        let names: BTreeSet<&String> = self.services.iter().flat_map(|service| service.params.keys()).collect();
        for name in names {
            let wanted: Vec<Option<String>> =
                self.with_params(|service| service.params.get(name).map(|value| quoted(value)));
            let setting = Setting { table: "params", name, peer: name };
            self.spread(setting, &wanted, &places, false, |rng| quoted(&draw_value(rng)));
        }
        let ids = self.with_params(|service| Some(quoted(&service.id)));
        let id = Setting { table: "params", name: "id", peer: "id" };
        self.spread(id, &ids, &places, false, |_| quoted("wrong"));
    }

    /// Returns a value for each service whose agent gets parameters.
    fn with_params(&self, value: impl Fn(&Service) -> Option<String>) -> Vec<Option<String>> {
        let of_one = |service: &&Service| if service.agent.has_params() { value(service) } else { None };
        self.services.iter().map(of_one).collect()
    }

    /// Writes one setting of all services. Shared places may set any value for the services that they apply to, also a
    /// wrong one, if these services all have the setting: their own tables then correct it.
    fn spread(
        &mut self,
        setting: Setting<'_>,
        wanted: &[Option<String>],
        places: &[Place],
        uniform: bool,
        draw: impl Fn(&mut Rng) -> String,
    ) {
        let mut effective: Vec<Option<String>> = vec![None; wanted.len()];
        for place in places {
            let reached: Vec<&Option<String>> = place.reach.iter().map(|at| &wanted[*at]).collect();
            let mixed = reached.iter().any(|value| *value != reached[0]);
            if reached.is_empty()
                || reached.iter().any(|value| value.is_none())
                || (uniform && mixed)
                || !self.one_in(3)
            {
                continue;
            }
            let of_one = reached[self.rng.usize(..reached.len())].clone();
            let value = if uniform || !self.one_in(4) { of_one } else { Some(draw(self.rng)) };
            let forms: &[Form] = if place.header.starts_with("templates.") {
                &[Form::WeakSet, Form::Plain]
            } else {
                &[Form::WeakSet, Form::Plain, Form::StrongSet]
            };
            let form = forms[self.rng.usize(..forms.len())];
            self.write_setting(&place.header, setting, form, value.as_deref().unwrap_or_default());
            place.reach.iter().for_each(|at| effective[*at].clone_from(&value));
        }
        for at in 0..wanted.len() {
            let Some(value) = &wanted[at] else { continue };
            if effective[at].as_ref() != Some(value) || self.one_in(4) {
                let form = [Form::Plain, Form::Plain, Form::StrongSet][self.rng.usize(..3)];
                self.write_setting(&own_table(self.services[at]), setting, form, value);
            }
            if self.one_in(12) {
                let wrong = as_text(&draw(self.rng));
                let set = set_entry(setting.table, Form::Never, setting.peer, &wrong);
                self.file.table(&own_table(self.services[at])).add("sets", set);
            }
        }
    }

    /// Writes a setting to a table. The sets of `[defaults.resource]` are in `[defaults]`.
    fn write_setting(&mut self, header: &str, setting: Setting<'_>, form: Form, value: &str) {
        let is_set = form != Form::Plain;
        if header == "defaults.resource" && is_set {
            let set = set_entry("resource", form, setting.peer, &as_text(value));
            self.file.table("defaults").add("sets", set);
        } else {
            place::write(self.file.table(header), setting, form, value);
        }
    }
}
