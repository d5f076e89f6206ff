//! Constraints between units and nodes, in short forms or as tables of their own.

use super::{Writer, unit_table};
use crate::draw::draw_some;
use crate::intent::{Role, Unit};
use crate::setting::{COLOCATION_SET, DrawnOption, ORDER_SET, TICKET_SET};
use crate::table::{inline, quoted};

impl Writer<'_> {
    pub(super) fn write_constraints(&mut self) {
        for unit in &self.intent.units {
            let is_short = |(name, _): &(&String, &Role)| {
                [unit.with.get(*name), unit.after.get(*name)] == [Some(&Role::Promoted); 2]
            };
            for (primary, _) in unit.with.iter().filter(is_short) {
                self.file.table(&unit_table(unit)).add("with-promoted", quoted(primary));
            }
            for (first, role) in unit.after.iter().filter(|it| !is_short(it)) {
                self.write_order(unit, first, *role);
            }
            for (primary, role) in unit.with.iter().filter(|it| !is_short(it)) {
                self.write_colocation(unit, primary, *role);
            }
            for (first, kind) in &unit.loosely_after {
                self.write_loose_order(unit, first, kind);
            }
            for (primary, score) in &unit.near {
                let names = [self.name_of(&unit.name), self.name_of(primary)];
                let table = self.file.entry("colocation");
                table.set("dependent", quoted(&names[0]));
                table.set("primary", quoted(&names[1]));
                table.set("score", score.to_string());
            }
            for (node, score) in &unit.prefer {
                self.write_location(unit, node, Some(*score));
            }
            for node in &unit.avoid {
                self.write_location(unit, node, None);
            }
            if let Some(ticket) = &unit.ticket {
                self.write_ticket(unit, ticket);
            }
            if unit.is_promotable() {
                self.write_promotion(unit);
            }
        }
    }

    /// Returns the name of the unit, or of the resource in a clone: constraints on it apply to the clone.
    fn name_of(&mut self, unit: &str) -> String {
        match self.intent.unit(unit) {
            Some(unit) if unit.clone.is_some() && !unit.is_group && self.one_in(4) => unit.services[0].name.clone(),
            _ => unit.to_owned(),
        }
    }

    /// Returns a set with these members, for the option `sets` of a constraint. `free` are options that may be added
    /// because they have no effect.
    fn set_of(&mut self, members: &[&str], more: Option<(&str, &str)>, free: &[DrawnOption]) -> String {
        let free = draw_some(free, 4, self.rng);
        let free: Vec<(&str, String)> = free.iter().map(|option| (option.name, option.draw(self.rng))).collect();
        let members: Vec<String> = members.iter().map(|member| quoted(member)).collect();
        let members = ("members", format!("[{}]", members.join(", ")));
        inline([members].into_iter().chain(more.map(|(name, value)| (name, quoted(value)))).chain(free))
    }

    fn write_order(&mut self, unit: &Unit, first: &str, role: Role) {
        let names = [self.name_of(first), self.name_of(&unit.name)];
        let promoted = role == Role::Promoted;
        match self.rng.u32(0..4) {
            0 | 1 if !promoted => self.file.table(&unit_table(unit)).add("after", quoted(first)),
            3 => {
                let sets = if promoted {
                    let first = self.set_of(&[first], Some(("action", "promote")), &ORDER_SET);
                    vec![first, self.set_of(&[&unit.name], Some(("action", "start")), &ORDER_SET)]
                } else {
                    vec![self.set_of(&[first, &unit.name], None, &ORDER_SET)]
                };
                let table = self.file.entry("order");
                sets.into_iter().for_each(|set| table.add("sets", set));
            }
            way => {
                let table = self.file.entry("order");
                table.set("first", quoted(&names[0]));
                table.set("then", quoted(&names[1]));
                if promoted || way == 2 {
                    table.set("first-action", quoted(if promoted { "promote" } else { "start" }));
                    table.set("then-action", quoted("start"));
                }
                if way == 2 {
                    table.set("kind", quoted("mandatory"));
                    table.set("symmetrical", "true");
                }
            }
        }
    }

    fn write_loose_order(&mut self, unit: &Unit, first: &str, kind: &str) {
        let names = [self.name_of(first), self.name_of(&unit.name)];
        let set = self.one_in(3).then(|| self.set_of(&[first, &unit.name], Some(("kind", kind)), &[]));
        let table = self.file.entry("order");
        if let Some(set) = set {
            table.add("sets", set);
        } else {
            table.set("first", quoted(&names[0]));
            table.set("then", quoted(&names[1]));
            table.set("kind", quoted(kind));
        }
    }

    fn write_colocation(&mut self, unit: &Unit, primary: &str, role: Role) {
        let names = [self.name_of(&unit.name), self.name_of(primary)];
        let promoted = role == Role::Promoted;
        match self.rng.u32(0..4) {
            0 | 1 if !promoted => self.file.table(&unit_table(unit)).add("with", quoted(primary)),
            // In a set, each member follows the previous one.
            3 if !promoted => {
                let set = self.set_of(&[primary, &unit.name], None, &COLOCATION_SET);
                self.file.entry("colocation").add("sets", set);
            }
            way => {
                let table = self.file.entry("colocation");
                table.set("dependent", quoted(&names[0]));
                table.set("primary", quoted(&names[1]));
                if promoted {
                    table.set("primary-role", quoted("promoted"));
                }
                if way == 2 {
                    table.set("score", quoted("mandatory"));
                }
            }
        }
    }

    /// Writes the score of a node; `None` if the unit must not run there.
    fn write_location(&mut self, unit: &Unit, node: &str, score: Option<u32>) {
        let text = score.map_or(quoted("never"), |score| score.to_string());
        let name = self.name_of(&unit.name);
        let way = self.rng.u32(0..7);
        if way < 2 {
            let table = self.file.table(&unit_table(unit));
            match score {
                Some(_) => table.set_in("prefer", node, text),
                None => table.add("avoid", quoted(node)),
            }
            return;
        }
        let rule = quoted(&format!("#uname eq {node}"));
        let tag = format!("tag-{}", unit.name);
        if way == 6 {
            self.file.table("tags").set(&tag, format!("[{}]", quoted(&unit.name)));
        }
        let set = self.set_of(&[&unit.name], None, &[]);
        let table = self.file.entry("location");
        match way {
            2 => table.set("pattern", quoted(&format!("^{}$", unit.name))),
            3 => table.add("sets", set),
            6 => table.set("resource", quoted(&tag)),
            _ => table.set("resource", quoted(&name)),
        }
        match way {
            4 | 5 => {
                table.set("rule", rule);
                table.set("score", text);
            }
            _ => {
                table.set("node", quoted(node));
                table.set("score", text);
            }
        }
    }

    fn write_ticket(&mut self, unit: &Unit, ticket: &str) {
        let name = self.name_of(&unit.name);
        let with_set = self.one_in(3);
        let set = self.set_of(&[&unit.name], None, &TICKET_SET);
        let table = self.file.entry("ticket");
        table.set("ticket", quoted(ticket));
        if with_set {
            table.add("sets", set);
        } else {
            table.set("resource", quoted(&name));
        }
    }

    /// Allows promotion on all nodes. Agents do this with scores of their own.
    fn write_promotion(&mut self, unit: &Unit) {
        let table = self.file.entry("location");
        table.set("resource", quoted(&unit.name));
        table.set("rule", quoted("defined #uname"));
        table.set("score", "10");
        table.set("role", quoted("promoted"));
    }
}
