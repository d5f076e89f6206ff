//! Parser of `[cluster]`, `[quorum]` and `[quorum.arbiter]`, with a reader for any table that exists only once.

use super::fields::Fields;
use super::value::Located;
use crate::address::Address;
use crate::arbiter::{Algorithm, Arbiter, parse_fingerprint};
use crate::cluster::Cluster;
use crate::id::NodeId;
use crate::link::LinkMode;
use crate::option::{ARBITER, CLUSTER, QUORUM, Section};
use crate::position::{ConfigPart, Positions};
use crate::quorum::{QuorumOptions, TieBreaker};
use crate::report::Report;

/// Reads the table `name`, or returns its defaults, and stores the positions of its options.
pub(super) fn read_single<'a>(
    file: &Fields<'a>,
    name: &'static str,
    section: &'static Section,
    spots: &mut Positions,
    report: &mut Report<'_>,
) -> Fields<'a> {
    let Some(table) = file.tables(name).first() else {
        return Fields::with_defaults(section);
    };
    let fields = Fields::read(section, "", table.span.clone(), table.value, report);
    for option in section.all().filter(|option| fields.has(option.name)) {
        spots.set(ConfigPart::Setting(name, option.name), fields.span_of(option.name));
    }
    fields
}

pub(super) fn read_cluster(file: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Cluster {
    let fields = read_single(file, "cluster", &CLUSTER, spots, report);
    if !file.has("cluster") {
        let hint = "start the file with [cluster] and name = \"...\"".to_owned();
        report.missing(0..0, "the file has no [cluster]".to_owned(), Some(hint));
    }
    let name = fields.text("name");
    if let Some(name) = &name {
        super::parse_name(name, "cluster", NodeId::new, report);
    }
    Cluster {
        name: name.map_or_else(String::new, |name| name.value.to_owned()),
        token: fields.duration("token"),
        accelerated_window: fields.integer("accelerated-window"),
        port: fields.integer("port"),
        mtu: fields.given_integer("mtu").and_then(|mtu| u16::try_from(mtu).ok()),
        certificate_validity: fields.duration("certificate-validity"),
        link_mode: match fields.choice("link-mode") {
            "active" => LinkMode::Active,
            "round-robin" => LinkMode::RoundRobin,
            _ => LinkMode::Passive,
        },
    }
}

pub(super) fn read_quorum(file: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> QuorumOptions {
    let fields = read_single(file, "quorum", &QUORUM, spots, report);
    let auto_tie_breaker = fields.text("auto-tie-breaker").and_then(|text| parse_tie_breaker(&text, report));
    let (two_node, wait_for_all) = (fields.bool("two-node"), fields.given_bool("wait-for-all"));
    let arbiter = read_arbiter(&fields, spots, report);
    QuorumOptions {
        two_node,
        wait_for_all,
        auto_tie_breaker,
        last_man_standing: fields.bool("last-man-standing"),
        last_man_standing_window: fields.duration("last-man-standing-window"),
        arbiter,
    }
}

fn parse_tie_breaker(text: &Located<&str>, report: &mut Report<'_>) -> Option<TieBreaker> {
    match text.value {
        "lowest" => Some(TieBreaker::Lowest),
        "highest" => Some(TieBreaker::Highest),
        _ => super::parse_name(text, "node", NodeId::new, report).map(|name| TieBreaker::Node(name.value)),
    }
}

/// Reads `[quorum.arbiter]`. Returns `None` if it is missing or, after reporting errors, invalid.
fn read_arbiter(quorum: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Option<Arbiter> {
    quorum.tables("arbiter").first()?;
    let fields = read_single(quorum, "arbiter", &ARBITER, spots, report);
    let address = fields.text("address")?;
    if let Err(error) = Address::parse(address.value) {
        let hint = "write HOST or HOST:PORT, and brackets around IPv6: \"[fd00::9]:5403\"".to_owned();
        report.error(address.span, format!("invalid address {:?}: {error}", address.value), Some(hint));
        return None;
    }
    let written = fields.text("fingerprint")?;
    let Some(fingerprint) = parse_fingerprint(written.value) else {
        let hint = "copy the line that `paceline-arbiter init` prints: sha256: and 64 hexadecimal digits".to_owned();
        report.error(written.span, format!("{:?} is not a valid fingerprint", written.value), Some(hint));
        return None;
    };
    Some(Arbiter {
        address: address.value.to_owned(),
        fingerprint,
        algorithm: match fields.choice("algorithm") {
            "last-man-standing" => Algorithm::LastManStanding,
            _ => Algorithm::Split,
        },
        tie_breaker: match fields.text("tie-breaker") {
            Some(text) => parse_tie_breaker(&text, report)?,
            None => TieBreaker::Lowest,
        },
        heuristics: fields.texts("heuristics").iter().map(|text| text.value.to_owned()).collect(),
        heuristics_timeout: fields.duration("heuristics-timeout"),
    })
}
