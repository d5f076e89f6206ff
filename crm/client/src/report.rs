//! Reports for support (`paceline report`): an archive with the replies of one daemon. Commands that only read can use
//! it instead of the daemon (`--from`).

use crate::archive::{MAX_ARCHIVE_SIZE, unpack};
use crate::failure::Failure;
use api::control::{ControlRequest, ControlResponse};
use api::event::Event;
use api::query::DecisionId;
use std::collections::{BTreeMap, VecDeque};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// Files in a report, each with the request whose reply it contains.
pub const REPLY_FILES: [(&str, ControlRequest); 11] = [
    ("status.json", ControlRequest::Status),
    ("quorum.json", ControlRequest::Quorum),
    ("fencing.json", ControlRequest::Fencing),
    ("ring.json", ControlRequest::Ring),
    ("keys.json", ControlRequest::Keys),
    ("config.json", ControlRequest::Config),
    ("attributes.json", ControlRequest::Attributes { service: None }),
    ("nodes.json", ControlRequest::Nodes),
    ("operations.json", ControlRequest::Operations { node: None, resource: None }),
    ("situation.json", ControlRequest::Situation),
    ("missed.json", ControlRequest::MissedIncidents),
];

/// File with the events, one in each line.
pub const EVENTS_FILE: &str = "events.jsonl";

/// File with the requests of operators.
pub const AUDIT_FILE: &str = "audit.json";
/// File with the list of decisions.
pub const DECISIONS_FILE: &str = "decisions.json";

/// Returns the name of the file with the input of a decision.
pub fn decision_file(id: &DecisionId) -> String {
    format!("decision-{id}.json")
}

/// Contents of a report, or only the events of a node.
#[derive(Debug)]
pub(crate) struct Report {
    path: PathBuf,
    /// Contents by file name, without the directory.
    files: BTreeMap<String, Vec<u8>>,
}

impl Report {
    /// Reads a report, or the file in which a daemon stores its events.
    pub(crate) fn read(path: &Path) -> Result<Report, Failure> {
        let failed = |error: io::Error| {
            Failure::cannot("read", path, error).hint(
                "--from requires a file from `paceline report`, or the events of a node: \
                 /var/lib/paceline/events.jsonl",
            )
        };
        let mut start = Vec::new();
        File::open(path).and_then(|file| file.take(2).read_to_end(&mut start)).map_err(failed)?;
        let file = File::open(path).map_err(failed)?;
        let files = if start == [0x1f, 0x8b] {
            unpack(file)
        } else {
            let mut events = Vec::new();
            file.take(MAX_ARCHIVE_SIZE).read_to_end(&mut events).map(|_| [(EVENTS_FILE.to_owned(), events)].into())
        };
        let report = Report { path: path.to_owned(), files: files.map_err(failed)? };
        if report.events().is_empty() && report.files.len() < 2 {
            let error = io::Error::new(io::ErrorKind::InvalidData, "it contains neither replies nor events");
            return Err(failed(error));
        }
        Ok(report)
    }

    /// Returns the daemon's replies to this request at the time of the report.
    pub(crate) fn replies(&self, request: &ControlRequest) -> Result<VecDeque<ControlResponse>, Failure> {
        let events = self.events().into_iter();
        match request {
            ControlRequest::Events(query) => {
                let begin = [ControlResponse::EventsBegin { missed: false }];
                let events = events.filter(|event| query.matches(event)).map(ControlResponse::Event);
                return Ok(begin.into_iter().chain(events).collect());
            }
            ControlRequest::StoredEvents => {
                return Ok(events.map(ControlResponse::Event).chain([ControlResponse::EventsEnd]).collect());
            }
            _ => {}
        }
        let name = REPLY_FILES.iter().find(|(_, question)| question == request).map(|(name, _)| *name);
        let answer = name.and_then(|name| self.files.get(name)).and_then(|text| serde_json::from_slice(text).ok());
        Ok([answer.ok_or_else(|| self.missing())?].into())
    }

    /// Returns the content of a file in the report.
    pub(crate) fn file(&self, name: &str) -> Result<&[u8], Failure> {
        self.files.get(name).map(Vec::as_slice).ok_or_else(|| self.missing())
    }

    fn missing(&self) -> Failure {
        Failure::refused(format!("{} does not contain this information", self.path.display())).hint(
            "a report contains status, events, incident, audit, decisions, fencing, quorum, ring and config, and logs \
             as text files; other commands need a daemon",
        )
    }

    /// Returns the events. Lines that are not valid, for example after a power failure, are skipped.
    fn events(&self) -> Vec<Event> {
        let lines = self.files.get(EVENTS_FILE).into_iter().flat_map(|text| text.split(|byte| *byte == b'\n'));
        lines.filter_map(|line| serde_json::from_slice(line).ok()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::archive::pack;

    #[test]
    fn a_report_answers_what_the_daemon_had_answered() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("report.tar.gz");
        let answer = ControlResponse::Invalid { problems: Vec::new() };
        let event = r#"{"response":"event","wall_ms":1,"kind":"alert","subject":null,"text":"one"}"#;
        let events = format!("{event}\ntorn{event}\n").into_bytes();
        let files = [("ring.json", serde_json::to_vec(&answer).unwrap()), (EVENTS_FILE, events)];
        std::fs::write(&path, pack("folder", &files).unwrap()).unwrap();
        let report = Report::read(&path).unwrap();
        assert_eq!(report.replies(&ControlRequest::Ring).unwrap(), [answer]);
        assert_eq!(report.replies(&ControlRequest::StoredEvents).unwrap().len(), 2);
        assert!(report.replies(&ControlRequest::Shutdown).unwrap_err().to_string().contains("does not contain"));
        let other = home.path().join("other");
        std::fs::write(&other, "something else\n").unwrap();
        assert!(Report::read(&other).unwrap_err().to_string().contains("neither"));
    }
}
