//! Steps of the [`Archiver`] of a primary, and its risks.

use crate::archive::Archiver;
use crate::context::Context;
use crate::{Archive, ArchiverState, Chore, DatabaseRisk, History, Mark, Marks, Output, Remains};
use std::time::{Duration, Instant};

/// Times for which a file may wait for the archive: after a failed attempt, and without one.
const TIMEOUTS: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(300)];

/// Archive of a primary.
pub(crate) struct Archiving {
    archiver: Archiver,
    /// State of the archiver at the last step.
    state: ArchiverState,
    /// Marks of that step. The next one repeats them if they have failed.
    marks: Marks,
    /// Last time at which the archiver was idle, or has archived a file.
    progressed: Instant,
}

impl Archiving {
    /// Takes over the archive for a primary that begins to write at the end of `start`.
    pub(crate) fn inherit(
        it: &mut Context,
        system: u64,
        start: &History,
        size: u64,
        state: &ArchiverState,
    ) -> Archiving {
        let (archiver, marks) =
            Archiver::inherit(it.handover.archive, system, start, size, (&state.files, &state.ready));
        let archiving = Archiving { archiver, state: ArchiverState::default(), marks, progressed: it.now };
        archiving.mark(it);
        archiving
    }

    pub(crate) fn archive(&self) -> Archive {
        self.archiver.archive
    }

    /// Returns the value of [`Look::archiver`](crate::Look).
    pub(crate) fn look(&self) -> (u32, u64) {
        (self.archive().next.timeline, self.state.failed.0)
    }

    pub(crate) fn step(&mut self, it: &mut Context, state: &ArchiverState) {
        if it.take_result(Chore::Marks).is_ok() {
            if state.ready.is_empty() || state.archived.0 != self.state.archived.0 {
                self.progressed = it.now;
            }
            (self.marks, self.state) = (self.archiver.step(state), state.clone());
        }
        self.mark(it);
    }

    fn mark(&self, it: &mut Context) {
        if !self.marks.is_empty() {
            let needs_file = self.marks.values().any(|it| *it == Mark::None);
            it.outputs.extend([
                Output::Mark(self.marks.clone()),
                if needs_file { Output::SwitchSegment } else { Output::Reload },
            ]);
        }
    }

    /// Returns the state after the shutdown of the server, which archives until its end.
    pub(crate) fn finish(mut self, Remains { checkpoint, ready, .. }: Remains) -> Archive {
        self.archiver.step(&ArchiverState { end: checkpoint.max(self.state.end), ready, ..self.state });
        self.archiver.archive
    }

    pub(crate) fn risks(&self, now: Instant) -> impl Iterator<Item = DatabaseRisk> {
        let fails = now - self.progressed > TIMEOUTS[usize::from(self.state.failed.1.is_none())];
        let gap = self.archive().gap.map(|_| DatabaseRisk::ArchiveGap);
        fails.then_some(DatabaseRisk::ArchiverFails).into_iter().chain(gap)
    }
}
