//! Rules of the model. Each is one test that runs on the model, and on real servers.

use crate::lab::{Lab, Modelled, Real, Signal, Write};
use crate::model::{At, Settings};
use libtest_mimic::Trial;
use std::process::Command;
use test_depth::Depth;

/// The first primary, and two other hosts.
const A: At = 0;
const B: At = 1;
const C: At = 2;

/// Directory for PostgreSQL 18, which comes from conda-forge.
const VERSION_18: &str = "/var/cache/paceline-e2e/postgresql-18/env";

type Rule = fn(&mut dyn Lab);

const RULES: [(&str, Rule); 14] = [
    ("a commit waits for a named standby", commits_wait),
    ("commits wait only when the checkpointer has read the names", checkpointer_decides),
    ("a promotion takes the first timeline without a history file", promotions),
    ("a longer log follows only after a rewind", rewinds),
    ("a rewound server needs the start of the last common checkpoint", long_checkpoints),
    ("a checkpoint deletes segments, and the archive replaces them", old_segments),
    ("a slot of a standby keeps segments", slots),
    ("a primary keeps what it has not archived", failing_archiver),
    ("a successor archives inherited segments only with a new mark", inherited_segments),
    ("a crashed primary adds nothing to its log as a standby", crashed_primary),
    ("a part of a record ends with a page, and keeps a standby from a short timeline", partial_record),
    ("only a clean restart keeps unlogged tables", clean_stop),
    ("a server that stops or hangs refuses new clients", refused_clients),
    ("a standby opens only after a large transaction", large_transaction),
];

pub fn trials() -> Vec<Trial> {
    let of_rule = |(name, rule): (&str, Rule)| {
        let trial = |servers: &str, depth: Depth, run: fn(Rule)| {
            depth.trial(format!("{servers}: {name}"), move || {
                run(rule);
                Ok(())
            })
        };
        [
            trial("model", Depth::Always, |rule| (0..10).for_each(|seed| rule(&mut Modelled::new(seed)))),
            trial("PostgreSQL 15", Depth::Ci("needs root and PostgreSQL"), |rule| {
                rule(&mut Real::new("/usr/lib/postgresql/15/bin".to_owned()))
            }),
            trial("PostgreSQL 18", Depth::Nightly("needs root and micromamba"), |rule| {
                rule(&mut Real::new(install_18()))
            }),
        ]
    };
    RULES.into_iter().flat_map(of_rule).collect()
}

/// Installs PostgreSQL 18, and returns the directory of its programs.
fn install_18() -> String {
    let script = "test -e $0/bin/postgres || micromamba create -qy -p $0 -c conda-forge postgresql=18";
    let status = Command::new("flock").args(["/var/cache", "sh", "-c", script, VERSION_18]).status();
    assert!(status.is_ok_and(|it| it.success()), "cannot install PostgreSQL 18");
    format!("{VERSION_18}/bin")
}

impl dyn Lab + '_ {
    #[track_caller]
    fn soon(&mut self, mut holds: impl FnMut(&mut dyn Lab) -> bool) {
        assert!((0..600).any(|_| (self.wait(), holds(self)).1), "it has not happened");
    }

    #[track_caller]
    fn never(&mut self, mut holds: impl FnMut(&mut dyn Lab) -> bool) {
        assert!(!(0..10).any(|_| (self.wait(), holds(self)).1), "it has happened");
    }

    fn follow(&mut self, at: At, upstream: Option<At>) {
        self.configure(at, Settings { upstream, standbys: [].into() });
    }

    fn name_standbys(&mut self, at: At, standbys: &[At]) {
        self.configure(at, Settings { upstream: None, standbys: standbys.iter().copied().collect() });
        (0..5).for_each(|_| self.wait());
    }

    /// Starts a primary with these standbys.
    fn replicate(&mut self, standbys: &[At]) {
        self.create(A);
        for &at in standbys {
            self.copy(at, A);
            self.follow(at, Some(A));
            self.start(at, false);
        }
        self.write_to(A, standbys);
    }

    /// Writes, and waits until these standbys have replayed that.
    #[track_caller]
    fn write_to(&mut self, primary: At, standbys: &[At]) -> Write {
        let write = self.write(primary);
        self.soon(|lab| standbys.iter().all(|at| lab.has(*at, write)));
        write
    }

    fn disconnect(&mut self, at: At) {
        self.follow(at, None);
        self.soon(|lab| !lab.is_streaming(at));
    }

    /// Ends more segments than a server keeps, and returns their names when the archive has them.
    fn advance(&mut self, at: At) -> Vec<String> {
        let names = Vec::from_iter((0..6).map(|_| self.switch_segment(at)));
        self.soon(|lab| names.iter().all(|it| lab.is_archived(it)));
        names
    }
}

fn commits_wait(lab: &mut dyn Lab) {
    lab.replicate(&[B, C]);
    lab.disconnect(B);
    lab.name_standbys(A, &[B]);
    lab.checkpoint(A);
    let write = lab.write_to(A, &[C]);
    lab.never(|lab| lab.is_acknowledged(write));
    lab.follow(B, Some(A));
    lab.soon(|lab| lab.is_acknowledged(write));
    lab.disconnect(B);
    let write = lab.write(A);
    lab.name_standbys(A, &[]);
    lab.soon(|lab| lab.is_acknowledged(write));
}

fn checkpointer_decides(lab: &mut dyn Lab) {
    lab.create(A);
    lab.signal(A, Signal::HoldCheckpointer);
    lab.name_standbys(A, &[B]);
    let write = lab.write(A);
    lab.soon(|lab| lab.is_acknowledged(write));
    lab.checkpoint(A);
    let write = lab.write(A);
    lab.never(|lab| lab.is_acknowledged(write));
}

fn promotions(lab: &mut dyn Lab) {
    lab.replicate(&[B, C]);
    lab.disconnect(C);
    let last = lab.write_to(A, &[B]);
    lab.signal(A, Signal::Kill);
    // A standby can fetch from another one.
    lab.follow(C, Some(B));
    lab.soon(|lab| lab.has(C, last));
    assert_eq!(lab.promote(B, &[2]), 3);
    lab.write_to(B, &[B, C]);
    lab.soon(|lab| lab.is_archived("00000003.history"));
    assert!(lab.has(B, last) && !lab.is_archived("00000002.history"));
}

fn rewinds(lab: &mut dyn Lab) {
    lab.replicate(&[B, C]);
    lab.disconnect(B);
    let lost = lab.write_to(A, &[C]);
    lab.signal(A, Signal::Kill);
    lab.promote(B, &[]);
    lab.follow(C, Some(B));
    let new = lab.write(B);
    lab.never(|lab| lab.has(C, new));
    lab.signal(C, Signal::Stop);
    for at in [A, C] {
        assert!(lab.rewind(at, B));
        lab.follow(at, Some(B));
        lab.start(at, false);
        lab.soon(|lab| lab.has(at, new));
        assert!(!lab.has(at, lost));
    }
}

fn long_checkpoints(lab: &mut dyn Lab) {
    lab.replicate(&[B]);
    lab.begin_checkpoint(A);
    let segments = lab.advance(A);
    lab.end_checkpoint(A);
    lab.write_to(A, &[B]);
    lab.disconnect(B);
    lab.write(A);
    lab.signal(A, Signal::Kill);
    lab.promote(B, &[]);
    assert!(lab.has_segment(A, &segments[0]));
    assert!(lab.rewind(A, B));
    assert!(!lab.has_segment(A, &segments[0]));
    lab.follow(A, Some(B));
    lab.start(A, false);
    lab.never(|lab| lab.is_open(A));
    segments.iter().for_each(|it| lab.fetch(A, it));
    lab.write_to(B, &[A]);
}

fn old_segments(lab: &mut dyn Lab) {
    lab.replicate(&[B]);
    lab.signal(B, Signal::Stop);
    let segments = lab.advance(A);
    assert!(lab.has_segment(A, &segments[0]));
    lab.checkpoint(A);
    assert!(!lab.has_segment(A, &segments[1]) && lab.has_segment(A, &segments[4]));
    lab.start(B, false);
    lab.soon(|lab| lab.is_open(B));
    lab.never(|lab| lab.is_streaming(B));
    segments[..3].iter().for_each(|it| lab.fetch(B, it));
    lab.write_to(A, &[B]);
}

fn slots(lab: &mut dyn Lab) {
    lab.replicate(&[B, C]);
    lab.create_slot(B);
    let segments = lab.advance(A);
    lab.write_to(A, &[B, C]);
    lab.checkpoint(A);
    lab.write_to(A, &[B, C]);
    [B, C].into_iter().for_each(|at| lab.checkpoint(at));
    assert!(lab.has_segment(B, &segments[0]) && !lab.has_segment(C, &segments[0]));
}

fn failing_archiver(lab: &mut dyn Lab) {
    lab.create(A);
    lab.set_archiver(A, false);
    let segments = Vec::from_iter((0..6).map(|_| lab.switch_segment(A)));
    lab.checkpoint(A);
    lab.soon(|lab| lab.archiver_fails(A));
    lab.copy(B, A);
    assert!(lab.has_segment(A, &segments[0]) && !lab.has_segment(B, &segments[0]));
    lab.set_archiver(A, true);
    lab.soon(|lab| segments.iter().all(|it| lab.is_archived(it)));
    lab.checkpoint(A);
    assert!(!lab.has_segment(A, &segments[0]));
}

fn inherited_segments(lab: &mut dyn Lab) {
    lab.replicate(&[B]);
    // The last segment of a copy has no mark. The first checkpoint as a primary would offer it to the archive again.
    lab.advance(A);
    lab.write_to(A, &[B]);
    lab.checkpoint(A);
    lab.write_to(A, &[B]);
    lab.checkpoint(B);
    let archived = lab.switch_segment(A);
    lab.soon(|lab| lab.is_archived(&archived));
    lab.set_archiver(A, false);
    let waiting = lab.switch_segment(A);
    lab.write_to(A, &[B]);
    lab.signal(A, Signal::Kill);
    lab.promote(B, &[]);
    let own = lab.switch_segment(B);
    lab.soon(|lab| lab.is_archived(&own));
    assert!(!lab.is_archived(&waiting));
    lab.mark_ready(B, &waiting);
    lab.soon(|lab| lab.is_archived(&waiting));
    // A file that the archive refuses blocks all later ones.
    lab.mark_ready(B, &archived);
    let later = lab.switch_segment(B);
    lab.soon(|lab| lab.archiver_fails(B));
    lab.never(|lab| lab.is_archived(&later));
}

fn crashed_primary(lab: &mut dyn Lab) {
    lab.replicate(&[B]);
    let last = lab.write_to(A, &[B]);
    lab.signal(A, Signal::Kill);
    lab.start(A, false);
    lab.soon(|lab| lab.has(A, last) && lab.ends(A).0 == lab.ends(B).0);
    lab.promote(B, &[]);
    lab.follow(A, Some(B));
    lab.write_to(B, &[A]);
}

fn partial_record(lab: &mut dyn Lab) {
    lab.replicate(&[B, C]);
    lab.signal(A, Signal::KillInRecord);
    let (replayed, received) = lab.ends(B);
    assert!(received > replayed && received % 8192 == 0, "{replayed} {received}");
    lab.start(A, false);
    lab.soon(|lab| lab.is_open(A) && lab.ends(A).0 == replayed);
    lab.promote(A, &[]);
    let write = lab.write(A);
    lab.never(|lab| lab.has(B, write));
    lab.signal(B, Signal::Stop);
    lab.start(B, false);
    lab.soon(|lab| lab.is_open(B) && lab.ends(B).1 > replayed);
    lab.never(|lab| lab.has(B, write));
    lab.signal(B, Signal::Stop);
    lab.trim(B, replayed);
    lab.start(B, false);
    lab.soon(|lab| lab.has(B, write));
    (0..3).for_each(|_| drop(lab.switch_segment(A)));
    lab.soon(|lab| !lab.runs(C));
    lab.start(C, false);
    lab.write_to(A, &[C]);
}

fn clean_stop(lab: &mut dyn Lab) {
    lab.replicate(&[B]);
    lab.signal(A, Signal::Stop);
    lab.start(A, true);
    lab.write_to(A, &[B]);
    assert!(lab.has_unlogged_rows(A));
    lab.signal(A, Signal::Stop);
    lab.disconnect(B);
    lab.start(A, false);
    // The standby has received the last checkpoint.
    lab.soon(|lab| lab.is_open(A) && lab.ends(A).0 == lab.ends(B).0);
    assert_eq!(lab.promote(A, &[]), 2);
    assert!(!lab.has_unlogged_rows(A));
}

fn refused_clients(lab: &mut dyn Lab) {
    lab.replicate(&[B]);
    for (at, signal) in [(A, Signal::Terminate), (B, Signal::Hang)] {
        lab.signal(at, signal);
        lab.soon(|lab| !lab.is_open(at));
        lab.never(|lab| !lab.runs(at));
    }
}

fn large_transaction(lab: &mut dyn Lab) {
    lab.replicate(&[B]);
    lab.restart_in_large_transaction(B, A);
    lab.never(|lab| lab.is_open(B));
    lab.checkpoint(A);
    lab.soon(|lab| lab.is_open(B));
}
