//! Options of replicated volumes.

use super::table::{DAY, YEAR, duration_between};
use super::{Opt, OptionDefault, ReferenceKind, Section, ValueKind};
use std::time::Duration;

pub(crate) static VOLUME: Section = Section {
    header: "[volumes.NAME]",
    meaning: "A directory with copies on two nodes. It is the resource NAME, in the clone `NAME-copies`. See \
              [volumes](volumes.md).",
    options: &[
        Opt::new(
            "size",
            ValueKind::Text,
            OptionDefault::Required,
            "Space that each copy takes, such as `\"50G\"`, from 64M to 256T. It can grow, but not shrink.",
        ),
        Opt::new(
            "mount",
            ValueKind::Text,
            OptionDefault::Required,
            "Directory at which the volume is mounted, such as `\"/srv/paper\"`. A container that mounts something \
             below it runs where the volume is.",
        )
        .also_tried(&["path", "directory", "mountpoint", "mount-point"]),
        Opt::new(
            "pool",
            ValueKind::Text,
            OptionDefault::Unset("files in `/var/lib/paceline-volumes`"),
            "Volume group of LVM in which new copies are created.",
        )
        .also_tried(&["vg", "volume-group"]),
        Opt::new(
            "avoid",
            ValueKind::Names(ReferenceKind::Node),
            OptionDefault::Unset("those in `avoid` of its services"),
            "Further nodes that get no copy.",
        ),
        Opt::new(
            "encrypted",
            ValueKind::Bool,
            OptionDefault::Bool(true),
            "Whether WireGuard encrypts the traffic between the copies. Switch it off only for a private link.",
        )
        .also_tried(&["encrypt", "encryption"]),
        Opt::new(
            "link",
            ValueKind::Integer { min: 0, max: 7 },
            OptionDefault::Integer(0),
            "Position, in `addresses` of each node, of the address for this traffic. The first one is 0.",
        ),
        Opt::new(
            "replace-after",
            duration_between(10_000, YEAR),
            OptionDefault::Duration(Duration::from_secs(600)),
            "Time without the second copy after which a spare node gets a new one.",
        ),
        Opt::new(
            "compare-every",
            duration_between(0, YEAR),
            OptionDefault::Duration(DAY.saturating_mul(30)),
            "Interval at which all blocks of both copies are compared; `0s` for never.",
        ),
    ],
    shared: &[],
    later: &[("copies", "other number of copies than two"), ("replicas", "other number of copies than two")],
};
