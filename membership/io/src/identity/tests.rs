//! Tests of key files: written, read again, and damaged.

use super::*;
use certificates::{Role, Serial, SigningOrder};
use std::fs;
use std::time::Duration;

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn files_round_trip_with_tight_permissions() {
    let dir = tempfile::tempdir().unwrap();
    let (ca, keys) = (dir.path().join("ca"), dir.path().join("beta"));
    Authority::create("shop").unwrap().save(&ca).unwrap();
    let again = Authority::load(&ca).unwrap();
    again.issue(&node("beta")).unwrap().save(&keys).unwrap();
    assert_eq!(Identity::load(&keys).unwrap().node(), &node("beta"));
    assert_eq!((mode(&ca.join("ca.key")), mode(&ca.join("ca.pem"))), (0o600, 0o644));
    assert_eq!((mode(&keys.join("node.key")), mode(&keys.join("node.pem"))), (0o600, 0o644));
}

#[test]
fn a_missing_file_is_named() {
    let dir = tempfile::tempdir().unwrap();
    let text = Identity::load(dir.path()).unwrap_err().to_string();
    assert!(text.contains("node.key") && text.contains("paceline cluster init"), "{text}");
}

#[test]
fn a_key_that_others_can_read_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    Authority::create("shop").unwrap().issue(&node("beta")).unwrap().save(dir.path()).unwrap();
    fs::set_permissions(dir.path().join("node.key"), fs::Permissions::from_mode(0o640)).unwrap();
    let text = Identity::load(dir.path()).unwrap_err().to_string();
    assert!(text.contains("chmod 600") && text.contains("640"), "{text}");
}

#[test]
fn files_that_do_not_belong_together_are_refused() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::create("shop").unwrap();
    let theirs = Authority::create("shop").unwrap();
    ours.issue(&node("beta")).unwrap().save(dir.path()).unwrap();

    let key = fs::read(dir.path().join("node.key")).unwrap();
    let other = tempfile::tempdir().unwrap();
    ours.issue(&node("beta")).unwrap().save(other.path()).unwrap();
    fs::copy(other.path().join("node.key"), dir.path().join("node.key")).unwrap();
    let text = Identity::load(dir.path()).unwrap_err().to_string();
    assert!(text.contains("node.key"), "{text}");

    fs::write(dir.path().join("node.key"), key).unwrap();
    theirs.save(other.path()).unwrap();
    fs::copy(other.path().join("ca.pem"), dir.path().join("ca.pem")).unwrap();
    let text = Identity::load(dir.path()).unwrap_err().to_string();
    assert!(text.contains("not signed by this cluster's authority"), "{text}");

    fs::copy(other.path().join("ca.pem"), other.path().join("x")).unwrap();
    ours.save(other.path()).unwrap();
    fs::copy(other.path().join("x"), other.path().join("ca.pem")).unwrap();
    let text = Authority::load(other.path()).unwrap_err().to_string();
    assert!(text.contains("ca.key"), "{text}");
}

#[test]
fn a_damaged_certificate_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::create("shop").unwrap();
    ours.issue(&node("beta")).unwrap().save(dir.path()).unwrap();
    fs::write(dir.path().join("node.pem"), "garbage").unwrap();
    let text = Identity::load(dir.path()).unwrap_err().to_string();
    assert!(text.contains("node.pem") && text.contains("new certificate"), "{text}");
}

#[test]
fn an_authority_that_another_program_made_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    Authority::create("shop").unwrap().save(dir.path()).unwrap();
    let key = rcgen::KeyPair::from_pem(&fs::read_to_string(dir.path().join("ca.key")).unwrap()).unwrap();
    let mut params = rcgen::CertificateParams::default();
    params.distinguished_name.push(rcgen::DnType::OrganizationName, "Shop Ltd");
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    fs::write(dir.path().join("ca.pem"), params.self_signed(&key).unwrap().pem()).unwrap();
    let text = Authority::load(dir.path()).unwrap_err().to_string();
    assert!(text.contains("ca.pem") && text.contains("subject"), "{text}");
}

#[test]
fn an_expired_authority_signs_nothing() {
    let dir = tempfile::tempdir().unwrap();
    Authority::create("shop").unwrap().save(dir.path()).unwrap();
    let key = rcgen::KeyPair::from_pem(&fs::read_to_string(dir.path().join("ca.key")).unwrap()).unwrap();
    let mut params = rcgen::CertificateParams::default();
    params.not_after = rcgen::date_time_ymd(2020, 1, 1);
    fs::write(dir.path().join("ca.pem"), params.self_signed(&key).unwrap().pem()).unwrap();
    assert!(matches!(Authority::load(dir.path()), Err(IdentityError::Expired(_))));
}

fn member(authority: &Authority, name: &str) -> Identity {
    authority.issue(&node(name)).unwrap().identity()
}

fn knowing(identity: &Identity, change: impl FnOnce(&mut TrustList)) -> Identity {
    let mut trust = identity.trust_list().clone();
    change(&mut trust);
    identity.clone().with_trust_list(trust)
}

fn later_than(identity: &Identity) -> Certificate {
    Certificate { serial: Serial(u64::MAX), ..identity.certificate_details().clone() }
}

#[test]
fn an_expired_certificate_is_accepted_until_its_node_has_a_later_one() {
    let authority = Authority::create("shop").unwrap().with_validity(Duration::ZERO);
    let (alpha, beta) = (member(&authority, "alpha"), member(&authority, "beta"));
    std::thread::sleep(Duration::from_millis(2));
    assert!(knowing(&alpha, |it| it.record(beta.certificate_details())).check_peer(&beta.chain()).is_ok());
    let refused = knowing(&alpha, |it| it.record(&later_than(&beta))).check_peer(&beta.chain());
    assert!(refused.unwrap_err().contains("has expired"));
}

#[test]
fn a_host_that_has_missed_two_new_authorities_accepts_the_last_one() {
    let first = Authority::create("shop").unwrap();
    let second = Authority::create_successor(&member(&first, "alpha")).unwrap();
    let third = Authority::create_successor(&member(&second, "beta")).unwrap();
    let (absent, present) = (member(&first, "gamma"), member(&third, "alpha"));
    assert!(absent.check_peer(&present.chain()).is_ok() && present.check_peer(&absent.chain()).is_ok());
    assert!(absent.check_peer(&present.chain()[..1]).is_err());
    let present = knowing(&present, TrustList::retire_earlier);
    assert!(present.check_peer(&absent.chain()).unwrap_err().contains("authority that was replaced"));
    let stolen = member(&Authority::create_successor(&absent).unwrap(), "beta");
    assert!(present.check_peer(&stolen.chain()).is_err());
}

#[test]
fn only_the_present_key_of_a_member_can_endorse_an_authority() {
    let first = Authority::create("shop").unwrap();
    let (verifier, alpha) = (member(&first, "gamma"), member(&first, "alpha"));
    let endorsed_by = |it: &Identity| member(&Authority::create_successor(it).unwrap(), "beta").chain();
    let remote = first.issue_as(&node("far"), Role::Remote).unwrap().identity();
    assert!(verifier.check_peer(&endorsed_by(&alpha)).is_ok() && verifier.check_peer(&endorsed_by(&remote)).is_err());
    let mut borrowed = endorsed_by(&remote);
    borrowed[1] = alpha.certificate().clone();
    assert!(verifier.check_peer(&borrowed).is_err(), "the member has not signed the endorsement");
    for verifier in [
        verifier.clone().with_revoked([crate::fingerprint(alpha.certificate())].into()),
        knowing(&verifier, |it| it.revoke(alpha.node(), alpha.certificate_details().serial.next(0))),
        knowing(&verifier, |it| it.record(&later_than(&alpha))),
    ] {
        assert!(verifier.check_peer(&endorsed_by(&alpha)).is_err());
    }
}

/// Returns a certificate of the member beta, with the cluster id in `trust`.
fn forged(trust: &TrustList, issuer: &Identity) -> CertificateDer<'static> {
    let (key, validity) = (PrivateKey::generate().unwrap().public_pem(), Duration::from_secs(60));
    let order = SigningOrder { node: node("beta"), role: Role::Member, key, serial: Serial(1), validity };
    decode_pem(&authority::sign(&order, trust, &issuer.as_issuer().unwrap()).unwrap()).remove(0)
}

#[test]
fn a_guest_cannot_pass_for_an_authority() {
    let alpha = member(&Authority::create("shop").unwrap(), "alpha");
    std::thread::sleep(Duration::from_millis(2));
    let guest = alpha.issue_guest_keys(&node("inner")).unwrap().identity();
    let chain = [forged(alpha.trust_list(), &guest), alpha.certificate().clone(), guest.certificate().clone()];
    assert!(alpha.check_peer(&chain).is_err());
}

#[test]
fn a_certificate_with_another_cluster_id_is_refused() {
    let alpha = member(&Authority::create("shop").unwrap(), "alpha");
    let chain = [forged(Authority::create("shop").unwrap().trust_list(), &alpha), alpha.certificate().clone()];
    assert!(alpha.check_peer(&chain).unwrap_err().contains("to another cluster"));
}

#[test]
fn a_renewal_that_ends_at_any_file_leaves_usable_keys() {
    let authority = Authority::create("shop").unwrap();
    for last in ["reset.key", "trust.json", "next.key", "node.key", "node.pem", "none"] {
        let dir = tempfile::tempdir().unwrap();
        authority.issue(&node("beta")).unwrap().save(dir.path()).unwrap();
        let (old, key) = (Identity::load(dir.path()).unwrap(), PrivateKey::generate().unwrap());
        let pem = authority.certify(old.node(), Role::Member, key.public_pem()).unwrap();
        assert!(old.renew(dir.path(), &PrivateKey::generate().unwrap(), pem.clone()).unwrap().is_none());
        fs::create_dir(dir.path().join(format!(".{last}.new"))).unwrap();
        assert_eq!(old.renew(dir.path(), &key, pem).is_ok(), last == "none");
        assert_eq!(Identity::load(dir.path()).unwrap().reset_secret(), old.reset_secret());
    }
}

#[test]
fn keys_do_not_show_in_debug_output() {
    let keys = Authority::create("shop").unwrap().issue(&node("beta")).unwrap();
    assert_eq!(format!("{:?}", keys.identity()), "Identity { node: beta, .. }");
}
