//! State of the certificates for clients, and the risks that follow from it.

use api::control::{CertificateReport, KeysReport, NodeKeys};
use api::problem::{ProblemKind, Subject, Topic};
use api::risk::Risk;
use certificates::Renewal;
use config::NodeId;
use membership_io::{CertificateDetails, cluster_id, decode_pem, wall_ms};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

pub(super) const NO_SIGNER: &str = "no online member has a usable key of the certificate authority";
pub(super) const REPLACE_COMMAND: &str = "paceline cluster keys replace-authority";

/// Time before the expiry of the authority from which this is a risk, in days.
const WARNING_DAYS: u64 = 60;

/// Minimum duration of a risk. A node that returns with an expired certificate gets a new one sooner.
const MIN_DURATION: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(super) struct KeyStatus {
    pub(super) report: KeysReport,
    pub(super) risks: Vec<Risk>,
    /// Time at which the next risk has lasted long enough.
    pub(super) deadline: Option<Instant>,
    /// Time from which each risk counts, by its subject.
    counts_from: BTreeMap<Subject, Instant>,
}

impl KeyStatus {
    /// Returns the status that follows this one.
    pub(super) fn next(&self, renewal: &Renewal, now: Instant) -> KeyStatus {
        let report = create_report(renewal);
        let cluster = renewal.cluster().filter(|it| it.is_quorate);
        let mut risks = cluster.map(|it| find_risks(&report, it.validity, wall_ms() / 1000)).unwrap_or_default();
        let start = |it: &Risk| self.counts_from.get(&it.subject).copied().unwrap_or(now + MIN_DURATION);
        let counts_from: BTreeMap<_, _> = risks.iter().map(|it| (it.subject.clone(), start(it))).collect();
        risks.retain(|it| start(it) <= now);
        risks.extend(renewal.former_signers().filter(|_| cluster.is_some()).map(|node| {
            let text = format!("the former member {node} can still sign certificates");
            Risk::new(ProblemKind::Certificate, Topic::Label(format!("authority on {node}")), text)
                .with_remedy("To replace the authority", REPLACE_COMMAND)
        }));
        KeyStatus { report, risks, deadline: counts_from.values().copied().filter(|it| *it > now).min(), counts_from }
    }
}

fn create_report(renewal: &Renewal) -> KeysReport {
    let (list, cluster) = (renewal.list(), renewal.cluster());
    let shown = |fingerprint: &String, expires_ms: u64| CertificateReport {
        fingerprint: fingerprint.clone(),
        expires_s: expires_ms / 1000,
    };
    let keys = |node: &NodeId| {
        let report = renewal.reports().get(node);
        let stored = list.certificate(node).filter(|_| !list.is_invited_again(node));
        let certificate = report.map(|it| &it.certificate).or(stored);
        NodeKeys {
            certificate: certificate.map(|it| shown(&it.fingerprint, it.expires_ms)),
            is_revoked: certificate.is_some_and(|it| {
                list.is_revoked(node, it.serial)
                    || cluster.is_some_and(|cluster| cluster.revoked.contains(&it.fingerprint))
            }),
            is_online: report.is_some(),
            problem: report.and_then(|it| it.problem.clone()),
        }
    };
    let nodes = cluster.into_iter().flat_map(|it| it.nodes.keys()).chain(renewal.reports().keys());
    let authority = decode_pem(&list.authority().pem).first().and_then(|it| CertificateDetails::read(it).ok());
    KeysReport {
        cluster: cluster_id(list),
        authority: authority.map(|it| shown(&it.fingerprint, it.expires_ms)).unwrap_or_default(),
        signer: renewal.signer().cloned(),
        is_replacing: renewal.is_replacing(),
        awaited: renewal.awaited_nodes(),
        nodes: nodes.map(|node| (node.clone(), keys(node))).collect(),
    }
}

/// Returns the risk of a node whose certificate is refused, for this reason.
pub(super) fn needs_new_keys(node: &NodeId, why: &str) -> Risk {
    let text = format!("{node} cannot join with its certificate: {why}");
    Risk::new(ProblemKind::Certificate, node, text).with_remedy(
        "Run `paceline cluster destroy` there, and on the node with the authority",
        format!("paceline cluster invite {node}"),
    )
}

fn find_risks(report: &KeysReport, validity: Duration, now_s: u64) -> Vec<Risk> {
    let risk = |topic: Topic, text: String| Risk::new(ProblemKind::Certificate, topic, text);
    let is_overdue = |it: &CertificateReport| it.expires_s < now_s + validity.as_secs() / 3;
    let mut overdue = report
        .nodes
        .iter()
        .filter(|(_, it)| it.is_online && (it.problem.is_some() || it.certificate.as_ref().is_some_and(is_overdue)));
    let revoked = report.nodes.iter().filter(|(_, it)| it.is_revoked && !it.is_online);
    let mut risks: Vec<Risk> = revoked.map(|(node, _)| needs_new_keys(node, "it was revoked")).collect();
    if report.authority.expires_s < now_s + WARNING_DAYS * 86_400 {
        let has_expired = report.authority.expires_s < now_s;
        let when = if has_expired { "has expired".to_owned() } else { format!("expires within {WARNING_DAYS} days") };
        let text = format!("the certificate authority {when}, or a clock is wrong");
        risks.push(risk(Topic::label("authority"), text).with_remedy("To replace it", REPLACE_COMMAND));
    } else if let Some(signer) = &report.signer {
        risks.extend(overdue.map(|(node, it)| {
            let why = it.problem.clone().unwrap_or(format!("a clock is wrong, or it does not reach {signer}"));
            let text = format!("the certificate of {node} is not renewed: {why}");
            risk(node.into(), text).with_remedy("To try again", format!("paceline cluster keys renew {node}"))
        }));
    } else if overdue.next().is_some() || report.is_replacing {
        let text = format!("certificates are not renewed: {NO_SIGNER}");
        risks.push(
            risk(Topic::label("authority"), text)
                .with_remedy("Start that node, or create a new authority", REPLACE_COMMAND),
        );
    }
    if !report.awaited.is_empty() {
        let nodes = api::join_names(&report.awaited);
        let text = format!("the old certificate authority is trusted until these nodes have new certificates: {nodes}");
        risks.push(risk(Topic::label("old authority"), text).with_remedy("See", "paceline cluster keys show"));
    }
    risks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missed_renewal_and_the_end_of_the_authority_are_risks() {
        let lasting = |days: u64| CertificateReport { fingerprint: String::new(), expires_s: days * 86_400 };
        let beta = NodeId::new("beta").unwrap();
        let texts = |authority, node, is_online, has_signer: bool| {
            let keys = NodeKeys { certificate: Some(lasting(node)), is_online, ..NodeKeys::default() };
            let (signer, nodes) = (has_signer.then(|| beta.clone()), [(beta.clone(), keys)].into());
            let report = KeysReport { authority: lasting(authority), signer, nodes, ..KeysReport::default() };
            String::from_iter(
                find_risks(&report, Duration::from_secs(90 * 86_400), 1).into_iter().map(|it| it.to_string()),
            )
        };
        assert_eq!(texts(61, 31, true, false), "");
        assert_eq!(texts(61, 0, false, true), "", "an offline node gets its certificate when it returns");
        assert!(texts(61, 29, true, true).ends_with("keys renew beta"));
        assert!(texts(61, 29, true, false).contains(NO_SIGNER));
        assert!(texts(59, 31, true, true).contains("authority expires within 60 days"));
        assert!(texts(0, 31, true, false).contains("authority has expired"));
    }
}
