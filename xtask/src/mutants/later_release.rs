//! `cargo xtask upgrade`: builds a later release from a copy of the project, and upgrades a sandbox to it and back. It
//! has one addition of each kind that `CONTRIBUTING.md` allows, so this list is also an example of those rules.

use super::{Mutant, mutant, replace_once, update_copy};
use crate::workspace::{cargo, e2e, root, target_directory};
use anyhow::{Context, Result, ensure};

pub(super) const CHANGES: &[Mutant] = &[
    mutant("name", "membership/src/version.rs", r#"env!("CARGO_PKG_VERSION").to_owned()"#, r#""later".to_owned()"#),
    mutant("protocol version", "membership/src/version.rs", "oldest: 7, newest: 8", "oldest: 7, newest: 9"),
    mutant(
        "option",
        "config/src/option/table.rs",
        r#""batch-limit","#,
        r#""later-option", ValueKind::Integer { min: 0, max: 9 }, OptionDefault::Integer(0), ""),
           Opt::new("batch-limit","#,
    ),
    mutant(
        "field of the option",
        "config/src/property.rs",
        r#""batch-limit";"#,
        r#""batch-limit"; #[doc = ""] later_option: u32 = 0, "later-option";"#,
    ),
    mutant(
        "field of the status",
        "crm/api/src/summary.rs",
        "pub struct Summary {",
        r#"pub struct Summary { #[doc = ""] #[serde(default)] pub later_field: u32,"#,
    ),
    mutant(
        "value of the field",
        "crm/src/summary/derive.rs",
        "upgradable:",
        "later_field: cib.config.properties.later_option, upgradable:",
    ),
    mutant("message", "crm/src/message.rs", "},\n}\n\n/// Step of", "}, Later { ring: RingId } }\n/// Step of"),
    mutant(
        "view of the message",
        "crm/src/message.rs",
        "| Message::Ask { ring, .. }",
        "| Message::Ask { ring, .. } | Message::Later { ring }",
    ),
    mutant(
        "sender of the message",
        "crm/src/controller/consent.rs",
        "self.multicast(&Message::Ask { ring, number, text });",
        "if self.cib.durable.protocol >= 9 { self.multicast(&Message::Later { ring: ring.clone() }); }
         self.multicast(&Message::Ask { ring, number, text });",
    ),
    mutant(
        "receiver of the message",
        "crm/src/controller.rs",
        "(ControllerPhase::Synced(_), Message::Planned {",
        r#"(_, Message::Later { .. }) => self.push_event(EventKind::Alert, None, "a message of the later release".into()),
           (ControllerPhase::Synced(_), Message::Planned {"#,
    ),
];

/// Builds the later release and runs its test. Returns `true` if it passed.
pub fn run() -> Result<bool> {
    println!("building a later release (the first time takes a few minutes) ...");
    let (copy, target) = (target_directory().join("later/project"), target_directory().join("later/target"));
    update_copy(root(), &copy)?;
    CHANGES.iter().try_for_each(|change| replace_once(&copy.join(change.file), change.from, change.to))?;
    let mut build = cargo(&["build", "--quiet", "--package=paceline-cli", "--package=paceline-daemon"]);
    build.current_dir(&copy).env("CARGO_TARGET_DIR", &target);
    ensure!(build.status().context("cannot run cargo build")?.success(), "cargo build failed; see above");
    let mut test = e2e(&["--ignored", "life: an upgrade node by node"]);
    test.env("PACELINE_LATER", target.join("debug"));
    Ok(test.status().context("cannot run the test program e2e")?.success())
}
