//! Tests of certificates, grants and invalid files.

use super::*;
use membership::RingId;

fn authority(name: &str) -> (Authority, TrustList) {
    let authority = Authority::create(name).unwrap();
    let trust = authority.trust_list().clone();
    (authority, trust)
}

fn keys(authority: &Authority) -> Identity {
    authority.issue(&NodeId::new("alpha").unwrap()).unwrap().identity()
}

#[test]
fn a_certificate_leads_to_the_cluster_whose_authority_signed_it() {
    let home = tempfile::tempdir().unwrap();
    let registry = Registry::new(&home.path().join("state"));
    registry.init().unwrap();
    let (shop, shop_file) = authority("shop");
    let (bank, bank_file) = authority("bank");
    let (stranger, _) = authority("shop");
    registry.add_cluster("shop", &shop_file).unwrap();
    registry.add_cluster("bank", &bank_file).unwrap();
    let members = ServedClusters::default();
    members.replace(registry.load_clusters().unwrap());
    let of = |authority: &Authority| members.verify(&keys(authority).chain()).map(|(name, _)| name);
    assert_eq!((of(&shop).unwrap(), of(&bank).unwrap()), ("shop".to_owned(), "bank".to_owned()));
    assert!(of(&stranger).unwrap_err().contains("the node's CA is not registered"));
    let next = Authority::create_successor(&keys(&shop)).unwrap();
    assert_eq!(of(&next).unwrap(), "shop");
    let mut trust = next.trust_list().clone();
    trust.retire_earlier();
    assert!(members.merge("bank", trust.clone()).is_none());
    registry.store_trust_list("shop", &members.merge("shop", trust).unwrap()).unwrap();
    members.replace(registry.load_clusters().unwrap());
    let objections = [&next, &shop].map(|it| members.objection("shop", keys(it).certificate_details()));
    assert_eq!(objections, [None, Some(Objection::RetiredAuthority)]);

    assert!(registry.add_cluster("shop", stranger.trust_list()).is_err());
    let twice = registry.add_cluster("shop2", &shop_file).unwrap_err().to_string();
    assert!(twice.contains("already belongs to cluster shop"), "{twice}");
    registry.remove_cluster("shop").unwrap();
    members.replace(registry.load_clusters().unwrap());
    assert!(of(&next).is_err());
}

#[test]
fn a_grant_survives_and_a_damaged_one_is_not_taken_for_none() {
    let home = tempfile::tempdir().unwrap();
    let registry = Registry::new(home.path());
    registry.init().unwrap();
    let (_, file) = authority("shop");
    registry.add_cluster("shop", &file).unwrap();
    assert_eq!(registry.load_grant("shop").unwrap(), None);
    let alpha = NodeId::new("alpha").unwrap();
    let ring = RingId { number: 7, representative: alpha.clone() };
    let term = membership::Term::default();
    let grant = VoteGrant { ring, term, members: [alpha.clone()].into(), holders: [(alpha, term)].into() };
    registry.store_grant("shop", &grant).unwrap();
    assert_eq!(registry.load_grant("shop").unwrap(), Some(grant.clone()));
    registry.add_cluster("shop", &file).unwrap();
    assert_eq!(
        registry.load_grant("shop").unwrap(),
        Some(grant.clone()),
        "a new CA certificate does not change the grant"
    );
    registry.remove_cluster("shop").unwrap();
    assert!(registry.store_grant("shop", &grant).is_err(), "storing a grant does not restore a removed cluster");
    registry.add_cluster("shop", &file).unwrap();
    assert_eq!(registry.load_grant("shop").unwrap(), None);
    for damage in ["", "{}", "{\"form\":2,\"grant\":null}"] {
        fs::write(registry.cluster_directory("shop").join("grant.json"), damage).unwrap();
        assert!(registry.load_grant("shop").is_err(), "{damage}");
    }
}

#[test]
fn what_is_revoked_survives_a_renewed_authority_and_goes_with_the_cluster() {
    let home = tempfile::tempdir().unwrap();
    let registry = Registry::new(home.path());
    let (_, file) = authority("shop");
    registry.add_cluster("shop", &file).unwrap();
    assert_eq!(registry.load_revoked("shop").unwrap(), BTreeSet::new());
    let revoked: BTreeSet<Fingerprint> = [[7; 32], [9; 32]].into();
    registry.store_revoked("shop", &revoked).unwrap();
    registry.add_cluster("shop", &file).unwrap();
    assert_eq!(registry.load_revoked("shop").unwrap(), revoked);
    for damage in ["", "{}", "{\"form\":2,\"revoked\":[]}", "{\"form\":1,\"revoked\":[\"sha256:7\"]}"] {
        fs::write(registry.cluster_directory("shop").join("revoked.json"), damage).unwrap();
        assert!(registry.load_revoked("shop").is_err(), "{damage}");
    }
    registry.remove_cluster("shop").unwrap();
    registry.add_cluster("shop", &file).unwrap();
    assert_eq!(registry.load_revoked("shop").unwrap(), BTreeSet::new());
}

#[test]
fn bad_names_and_files_are_refused_in_words() {
    let home = tempfile::tempdir().unwrap();
    let registry = Registry::new(home.path());
    assert!(registry.identity().unwrap_err().to_string().contains("paceline-arbiter init"));
    let fingerprint = registry.init().unwrap();
    let again = registry.init().unwrap_err().to_string();
    assert!(again.contains(&format_fingerprint(&fingerprint)), "{again}");
    let text = home.path().join("text");
    fs::write(&text, "hello").unwrap();
    assert!(read_trust_list(&text).unwrap_err().to_string().contains("no certificate"));
    assert!(registry.add_cluster("../shop", &authority("shop").1).is_err());
    assert!(registry.remove_cluster("..").is_err());
    assert!(registry.remove_cluster("shop").unwrap_err().to_string().contains("no cluster shop"));
}

#[test]
fn a_cluster_can_neither_stop_the_arbiter_nor_claim_the_nodes_of_another_one() {
    let (_, hostile) = authority("aaa");
    std::thread::sleep(std::time::Duration::from_millis(5));
    let (shop, trust) = authority("shop");
    let mut foreign = serde_json::to_value(&hostile).unwrap();
    foreign["earlier"] = serde_json::json!([{ "serial": 1, "pem": trust.authority().pem, "endorsement": null }]);
    let mut empty = serde_json::to_value(&hostile).unwrap();
    empty["retired_below"] = u64::MAX.into();
    for forged in [foreign, empty] {
        let home = tempfile::tempdir().unwrap();
        let (registry, members) = (Registry::new(home.path()), ServedClusters::default());
        registry.add_cluster("aaa", &hostile).unwrap();
        registry.add_cluster("shop", &trust).unwrap();
        members.replace(registry.load_clusters().unwrap());
        let merged = members.merge("aaa", serde_json::from_value(forged).unwrap()).unwrap();
        registry.store_trust_list("aaa", &merged).unwrap();
        members.replace(registry.load_clusters().unwrap());
        assert_eq!(members.verify(&keys(&shop).chain()).unwrap().0, "shop");
    }
}

#[test]
#[ignore = "needs root"]
fn links_of_the_arbiters_user_do_not_mislead_root() {
    use std::os::unix::fs::{PermissionsExt, chown, symlink};
    let home = tempfile::tempdir().unwrap();
    fs::set_permissions(home.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let [state, victim] = ["state", "victim"].map(|name| home.path().join(name));
    fs::create_dir(&state).unwrap();
    fs::create_dir_all(victim.join("data")).unwrap();
    chown(&state, Some(65534), Some(65534)).unwrap();
    symlink(&victim, state.join("clusters")).unwrap();
    let registry = Registry::new(&state);
    let commands: [fn(&Registry) -> bool; 3] = [
        |it| it.init().is_ok(),
        |it| it.add_cluster("shop", &authority("shop").1).is_err(),
        |it| it.remove_cluster("data").is_err(),
    ];
    for command in commands {
        assert!(std::thread::scope(|scope| scope.spawn(|| command(&registry)).join().unwrap()));
    }
    let owners = [&victim, &victim.join("data"), &state.join("keys")].map(|it| fs::metadata(it).unwrap().uid());
    assert_eq!((owners, fs::read_dir(&victim).unwrap().count()), ([0, 0, 65534], 1));
}
