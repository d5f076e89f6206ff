//! Clusters that the model checker examines.

use crate::shell::Moment;
use cib::{Cib, Durable, ProposedFile};
use config::NodeId;
use std::time::Instant;

/// Names of the members.
const NAMES: [&str; 3] = ["a", "b", "c"];

/// Kind of cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Variant {
    Three,
    /// The third node only votes.
    VoteOnly,
    /// Two nodes and an arbiter.
    Arbiter,
    TwoNode,
    /// Three nodes that can shrink to one.
    LastManStanding,
    /// Three members, and a remote node.
    Remote,
    TwoNodeRemote,
}

/// Settings that never change during a search.
pub(super) struct Cluster {
    pub(super) names: Vec<NodeId>,
    pub(super) remote: Option<NodeId>,
    /// File with other votes or another arbiter.
    pub(super) other_file: ProposedFile,
    /// CIBs of the usual file, the other one, and that from which the first node was installed.
    pub(super) files: [Cib; 3],
    pub(super) start: Instant,
}

fn arbiter(digit: &str) -> String {
    format!("quorum.arbiter = {{ address = \"10.0.1.{digit}\", fingerprint = \"sha256:{}\" }}\n", digit.repeat(64))
}

fn file(names: &[&str], rest: &str) -> String {
    let nodes = names.iter().zip(1..).map(|(name, number)| format!("nodes.{name}.addresses = [\"10.0.0.{number}\"]\n"));
    format!(
        "cluster.name = \"test\"\nproperties.unstable-node-delay = \"0s\"\n\
         {}{rest}fencing.pdu = {{ agent = \"fence_apc\", nodes = {names:?} }}\n\
         resources.web = {{ start = \"up\", stop = \"down\", check = \"check\" }}\n\
         [[ticket]]\nticket = \"site\"\nresource = \"web\"\n",
        nodes.collect::<String>()
    )
}

impl Cluster {
    #[expect(clippy::disallowed_methods, reason = "any start time is suitable")]
    pub(super) fn new(variant: Variant) -> Cluster {
        const TWO_NODE: &str = "quorum.two-node = true\n";
        let last_man = "quorum = { last-man-standing = true, wait-for-all = true, auto-tie-breaker = \"highest\" }\n";
        let heavy = |rest: &str| (rest.to_owned(), format!("nodes.c.votes = 3\n{rest}"));
        let (members, (rest, other)) = match variant {
            Variant::Three | Variant::Remote => (3, heavy("")),
            Variant::VoteOnly => (3, ("nodes.c.role = \"vote-only\"\n".to_owned(), String::new())),
            Variant::LastManStanding => (3, heavy(last_man)),
            Variant::Arbiter => (2, (arbiter("1"), arbiter("2"))),
            Variant::TwoNode | Variant::TwoNodeRemote => (2, (TWO_NODE.to_owned(), arbiter("1"))),
        };
        let remote = matches!(variant, Variant::Remote | Variant::TwoNodeRemote).then_some("far");
        let all: Vec<&str> = NAMES[..members].iter().copied().chain(remote).collect();
        let role = if remote.is_some() { "nodes.far.role = \"remote\"\nnodes.far.all-resources = true\n" } else { "" };
        let texts = [file(&all, &(rest + role)), file(&all, &(other + role)), file(&NAMES[..1], "")];
        let name = |name: &str| NodeId::new(name).unwrap();
        Cluster {
            names: NAMES[..members].iter().map(|it| name(it)).collect(),
            remote: remote.map(name),
            other_file: ProposedFile::parse(&texts[1], &Cib::new(Durable::first(texts[0].clone())).unwrap()).unwrap(),
            files: texts.map(|text| Cib::new(Durable::first(text)).unwrap()),
            start: Instant::now(),
        }
    }

    /// Returns the CIB of a daemon that starts with this disk, without parsing its file again.
    pub(super) fn read(&self, disk: &Durable) -> Cib {
        let known = self.files.iter().find(|cib| cib.durable.text == disk.text).expect("no other file is applied");
        Cib { durable: disk.clone(), ..known.clone() }
    }

    /// Returns the time. It never passes: a timer fires only as a step of the search.
    pub(super) fn now(&self) -> Moment {
        Moment { at: self.start, wall_ms: 1 }
    }

    /// Returns the set of all members.
    pub(super) fn all(&self) -> Members {
        Members((1 << self.names.len()) - 1)
    }
}

/// Set of members, with one bit for each.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Members(pub(super) u8);

impl Members {
    pub(super) fn one(at: usize) -> Members {
        Members(1 << at)
    }

    pub(super) fn has(self, at: usize) -> bool {
        self.0 & (1 << at) != 0
    }

    pub(super) fn without(self, at: usize) -> Members {
        Members(self.0 & !(1 << at))
    }

    pub(super) fn iter(self) -> impl Iterator<Item = usize> + Clone {
        (0..NAMES.len()).filter(move |at| self.has(*at))
    }

    /// Returns the subsets that are not empty.
    pub(super) fn subsets(self) -> impl Iterator<Item = Members> {
        (1..=self.0).filter(move |bits| bits & !self.0 == 0).map(Members)
    }
}

impl FromIterator<usize> for Members {
    fn from_iter<T: IntoIterator<Item = usize>>(members: T) -> Members {
        Members(members.into_iter().map(|at| 1 << at).sum())
    }
}

impl std::fmt::Debug for Members {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.iter().try_for_each(|at| f.write_str(NAMES[at]))
    }
}
