//! Step from format 7 to 8. Release 0.1.0 relied on watchdogs in virtual machines, and on a lock-out as the only fence
//! of any service. Since then, the cluster file must accept both.

use super::{OldChoice, accept, named_tables, to_text};
use crate::pacemaker_value::parse_boolean;
use crate::{ACCEPT_LOCK_OUT_ONLY, ACCEPT_PAUSE_RISK, Device, DeviceId};
use toml_edit::{DocumentMut, InlineTable, Item, TableLike, value};

pub(super) fn migrate_file(file: &mut DocumentMut) -> Vec<OldChoice> {
    let mut choices = Vec::new();
    for (name, device) in named_tables(file, "fencing") {
        let (Ok(name), Some(agent)) = (DeviceId::new(&name), device.get("agent").and_then(Item::as_str)) else {
            continue;
        };
        let params = device.get("params").and_then(Item::as_table_like).into_iter().flat_map(TableLike::iter);
        let params = params.map(|(name, it)| (name.to_owned(), to_text(it))).collect();
        let old = Device { params, ..Device::new(name, agent) };
        if old.needs_watchdog() && old.parameter(&[ACCEPT_PAUSE_RISK]).and_then(parse_boolean) != Some(true) {
            let key = old.params.keys().map(String::as_str).find(|it| it.replace('-', "_") == ACCEPT_PAUSE_RISK);
            let params = device.entry("params").or_insert(value(InlineTable::new())).as_table_like_mut();
            params.into_iter().for_each(|params| accept(params, key.unwrap_or(ACCEPT_PAUSE_RISK)));
            choices.push(OldChoice::PauseRisk(old.name));
        } else if !old.needs_watchdog() && !old.cuts_power() && !device.contains_key(ACCEPT_LOCK_OUT_ONLY) {
            // This includes unknown agents: only their metadata shows whether they just lock a node out.
            accept(device, ACCEPT_LOCK_OUT_ONLY);
            choices.push(OldChoice::LockOutOnly(old.name));
        }
    }
    choices
}
