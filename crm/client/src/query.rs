//! Reads what single nodes have stored, page by page: logs, requests of operators, and decisions.

use super::{Client, REPLY_TIMEOUT, ReplySource};
use crate::archive::MAX_ARCHIVE_SIZE;
use crate::failure::{Exit, Failure};
use crate::report::{AUDIT_FILE, DECISIONS_FILE, decision_file};
use api::audit::{AuditRecord, merge_records};
use api::control::{ControlRequest, ControlResponse};
use api::image::{ImageQuery, ImageState};
use api::query::{
    Decision, DecisionId, LogEntry, LogPage, LogQuery, PAGE_BYTES, Period, QUERY_TIMEOUT, Query, QueryReply,
    encoded_size,
};
use api::summary::NodeSummary;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use config::NodeId;
use flate2::read::GzDecoder;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io::Read;

/// Maximum number of pages for one log, list or input.
const MAX_PAGES: usize = 1024;

/// Last entries of a log on one node.
#[derive(Default)]
pub struct NodeLog {
    /// Entries, oldest first.
    pub entries: Vec<LogEntry>,
    /// Position of the newest entry.
    pub cursor: Option<String>,
    /// `true` if the period has earlier entries.
    pub is_cut: bool,
}

/// Last records of all nodes.
#[derive(Serialize, Deserialize)]
pub struct Collected<T> {
    /// Records, oldest first.
    pub records: Vec<T>,
    /// `true` if the period has earlier records.
    pub is_cut: bool,
    /// Nodes that did not reply, with the reasons.
    pub silent: BTreeMap<NodeId, String>,
}

/// Record of which nodes keep a list.
pub trait Record: Serialize + DeserializeOwned {
    /// Name of the list in a report.
    const FILE: &str;
    /// Returns the query for a node, unless it has no such records.
    fn query(node: &NodeSummary, period: Period) -> Option<Query>;
    /// Returns the records in a reply, unless it has another kind.
    fn from_reply(node: &NodeSummary, reply: QueryReply) -> Option<Vec<Self>>;
    /// Returns the time of the record, in milliseconds since 1970.
    fn wall_ms(&self) -> u64;
    /// Sorts records, newest first, and removes copies.
    fn merge(all: &mut Vec<Self>);
}

impl Record for AuditRecord {
    const FILE: &str = AUDIT_FILE;

    fn query(_: &NodeSummary, period: Period) -> Option<Query> {
        Some(Query::Audit(period))
    }

    fn from_reply(node: &NodeSummary, reply: QueryReply) -> Option<Vec<Self>> {
        let QueryReply::Audit(mut page) = reply else { return None };
        // A remote node is trusted only with its own requests.
        page.retain(|it| !node.is_remote || it.node == node.name);
        Some(page)
    }

    fn wall_ms(&self) -> u64 {
        self.wall_ms
    }

    fn merge(all: &mut Vec<Self>) {
        merge_records(all);
    }
}

impl Record for Decision {
    const FILE: &str = DECISIONS_FILE;

    fn query(node: &NodeSummary, period: Period) -> Option<Query> {
        (!node.is_remote).then_some(Query::Decisions(period))
    }

    fn from_reply(_: &NodeSummary, reply: QueryReply) -> Option<Vec<Self>> {
        if let QueryReply::Decisions(page) = reply { Some(page) } else { None }
    }

    fn wall_ms(&self) -> u64 {
        self.wall_ms
    }

    fn merge(all: &mut Vec<Self>) {
        all.sort_by(|one, other| other.cmp(one));
        all.dedup();
    }
}

impl Client {
    /// Returns one page, if `take` accepts its kind.
    fn query<T>(
        &mut self,
        node: &NodeId,
        query: Query,
        take: impl FnOnce(QueryReply) -> Option<T>,
    ) -> Result<T, Failure> {
        match self.request(&ControlRequest::Query { node: node.clone(), query }, QUERY_TIMEOUT + REPLY_TIMEOUT)? {
            ControlResponse::Page { page } => {
                take(page).ok_or_else(|| Failure::refused(format!("unexpected reply from {node}")))
            }
            other => Err(Failure::unexpected(&other)),
        }
    }

    /// Returns the state of a container image on a node.
    pub fn query_image(&mut self, node: &NodeId, query: &ImageQuery) -> Result<ImageState, Failure> {
        self.query(node, Query::Image(query.clone()), |it| if let QueryReply::Image(it) = it { Some(it) } else { None })
    }

    /// Returns one page of a log.
    pub fn log_page(&mut self, node: &NodeId, query: &LogQuery) -> Result<LogPage, Failure> {
        self.query(node, Query::Log(query.clone()), |it| if let QueryReply::Log(page) = it { Some(page) } else { None })
    }

    /// Returns the last `count` entries of a log.
    pub fn read_log(&mut self, node: &NodeId, mut query: LogQuery, count: usize) -> Result<NodeLog, Failure> {
        let mut log = NodeLog::default();
        for _ in 0..MAX_PAGES {
            let page = self.log_page(node, &query)?;
            log.entries.extend(page.entries);
            (log.cursor, query.cursor) = (log.cursor.or(page.first), page.last);
            log.is_cut = page.is_full || log.entries.len() > count;
            if !page.is_full || log.entries.len() > count {
                break;
            }
        }
        log.entries.truncate(count);
        log.entries.reverse();
        Ok(log)
    }

    /// Returns the last `count` records of all nodes in a period. Fails if no node replies.
    pub fn collect<T: Record>(&mut self, period: Period, count: usize) -> Result<Collected<T>, Failure> {
        let mut all = Collected { records: Vec::new(), is_cut: false, silent: BTreeMap::new() };
        if let ReplySource::Report(report, _) = &self.peer {
            all = serde_json::from_slice(report.file(T::FILE)?)
                .map_err(|it| Failure::cannot("read", &self.socket, it))?;
        } else {
            let status = self.request_status()?;
            for node in &status.nodes {
                match self.read_records::<T>(node, period, count) {
                    Ok(records) => all.records.extend(records),
                    Err(it) if it.exit_status() == Exit::NoAnswer => return Err(it),
                    Err(failure) => drop(all.silent.insert(node.name.clone(), failure.to_string())),
                }
            }
            if let Some(why) = all
                .silent
                .values()
                .next()
                .filter(|_| status.nodes.iter().all(|it| it.is_remote || all.silent.contains_key(&it.name)))
            {
                return Err(Failure::refused(why.clone()).hint("run the command on a member of the cluster"));
            }
        }
        all.records.retain(|it| period.contains(it.wall_ms()));
        T::merge(&mut all.records);
        all.is_cut |= all.records.len() > count;
        all.records.truncate(count);
        all.records.reverse();
        Ok(all)
    }

    fn read_records<T: Record>(
        &mut self,
        node: &NodeSummary,
        mut period: Period,
        count: usize,
    ) -> Result<Vec<T>, Failure> {
        let mut records = Vec::new();
        for _ in 0..MAX_PAGES {
            let Some(query) = T::query(node, period) else { break };
            let page = self.query(&node.name, query, |it| T::from_reply(node, it))?;
            let (is_last, before) = (encoded_size(&page) < PAGE_BYTES / 2, records.len());
            period.until_ms = page.last().map(T::wall_ms);
            records.extend(page);
            T::merge(&mut records);
            if is_last || records.len() == before || records.len() > count {
                break;
            }
        }
        Ok(records)
    }

    /// Returns the input of a decision as JSON.
    pub fn decision_input(&mut self, id: &DecisionId, with_secrets: bool) -> Result<String, Failure> {
        if let ReplySource::Report(report, _) = &self.peer {
            return Ok(String::from_utf8_lossy(report.file(&decision_file(id))?).into_owned());
        }
        let (mut packed, mut text) = (Vec::new(), String::new());
        for _ in 0..MAX_PAGES {
            let query = Query::DecisionInput { number: id.number, offset: packed.len(), with_secrets };
            let decode = |it| if let QueryReply::DecisionInput(part) = it { STANDARD.decode(part).ok() } else { None };
            match self.query(&id.node, query, decode)? {
                part if part.is_empty() => break,
                part => packed.extend(part),
            }
        }
        let read = GzDecoder::new(&packed[..]).take(MAX_ARCHIVE_SIZE).read_to_string(&mut text);
        read.map(|_| text).map_err(|error| Failure::refused(format!("the input of {id} is damaged")).because(error))
    }
}
