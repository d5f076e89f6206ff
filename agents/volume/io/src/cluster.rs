//! Exchange with the cluster, through its attributes.

use crate::Result;
use crate::settings::Settings;
use api::control::{ControlRequest, ControlResponse};
use api::volume::{PASSWORD, REPORT, Record, find_report, set_request};
use api::{Attribute, AttributeTarget, Attributes};
use client::{Client, DaemonOptions, Failure, Output, REPLY_TIMEOUT};
use config::{Address, Config, NodeId, ResourceId};
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use volume::{Publication, Snapshot};

/// Prefix of promotion scores.
const SCORE: &str = "master-";

/// Connection to the daemon, which outlasts its restarts.
pub(crate) struct Cluster {
    volume: ResourceId,
    client: Option<Client>,
    /// Temporary attributes of this node, as far as they are known.
    own: BTreeMap<String, String>,
    password: Option<String>,
    /// Cluster file at the last read, with its text.
    file: Option<(String, Config)>,
}

impl Cluster {
    pub(crate) fn new(volume: &ResourceId) -> Cluster {
        Cluster { volume: volume.clone(), client: None, own: BTreeMap::new(), password: None, file: None }
    }

    pub(crate) fn call<T>(
        &mut self,
        request: impl FnOnce(&mut Client) -> std::result::Result<T, Failure>,
    ) -> Result<T> {
        let client = self.client.take().map_or_else(|| DaemonOptions::default().connect(&Output::new()), Ok);
        let replied = client.and_then(|mut client| Ok((request(&mut client)?, client)));
        let (reply, client) = replied.map_err(|failure| format!("cannot use the cluster: {failure}"))?;
        self.client = Some(client);
        Ok(reply)
    }

    /// Returns the members, if they have quorum.
    fn read_members(&mut self) -> Result<BTreeSet<NodeId>> {
        match self.call(|it| it.request(&ControlRequest::Quorum, REPLY_TIMEOUT))? {
            ControlResponse::Quorum { quorum, members, .. } if quorum.quorate => Ok(members.into_iter().collect()),
            _ => Err("has no quorum".to_owned()),
        }
    }

    /// Returns the name of this node, and the permanent attributes.
    pub(crate) fn read_attributes(&mut self) -> Result<(NodeId, Attributes)> {
        match self.call(|it| it.request(&ControlRequest::Attributes { service: None }, REPLY_TIMEOUT))? {
            ControlResponse::Attributes { node, lasting, .. } => Ok((node, lasting)),
            _ => Err("cannot read the attributes of the cluster".to_owned()),
        }
    }

    pub(crate) fn read_config(&mut self) -> Result<&Config> {
        let text = self.call(Client::request_config_text)?.0;
        if self.file.as_ref().is_none_or(|it| it.0 != text) {
            self.file = config::parse_stored(&text).config.map(|config| (text, config));
        }
        self.file.as_ref().map(|it| &it.1).ok_or_else(|| "cannot read the cluster file".to_owned())
    }

    /// Returns the state of the cluster. Fails without quorum, because the record could then be old.
    pub(crate) fn read(&mut self, settings: &Settings) -> Result<Snapshot> {
        let mut members = self.read_members()?;
        let (mut nodes, lasting) = self.call(Client::request_attributes)?;
        let (me, stored) = (&settings.options.node, lasting.volume(&self.volume));
        self.own = nodes.remove(me).unwrap_or_default();
        self.password = lasting.cluster.get(PASSWORD).cloned();
        let report = |node: &NodeId| Some((node.clone(), find_report(nodes.get(node)?, &self.volume)?));
        let reports = members.iter().filter_map(report).collect();
        let record = stored.clone().flatten();
        if record.as_ref().is_some_and(|it| it.current.len() == 2 && !it.current.is_subset(&members)) {
            let all = self.call(Client::request_status)?.nodes;
            members.extend(all.into_iter().filter(|it| it.is_restarting).map(|it| it.name));
        }
        let mut loads = BTreeMap::new();
        for (_, record) in lasting.volumes() {
            record.iter().flat_map(Record::nodes).for_each(|it| *loads.entry(it.clone()).or_default() += 1);
        }
        let address =
            |it: &config::Node| Some((it.name.clone(), Address::parse(it.addresses.get(settings.link)?).ok()?.host));
        let leader = settings.leader.as_ref().and_then(|it| lasting.volume(it)?);
        Ok(Snapshot {
            free_number: lasting.free_volume_number().filter(|_| stored.is_none()),
            leader: leader.map(|it| it.nodes().cloned().collect()),
            addresses: self.read_config()?.ring_nodes().filter_map(address).collect(),
            record,
            reports,
            members,
            loads,
        })
    }

    /// Returns when a quorum has stored the record.
    pub(crate) fn store(&mut self, record: &Record) -> Result {
        let request = record.request(&self.volume);
        self.call(|it| it.request_change(&request)).map(drop)
    }

    /// Returns the password of all volumes. If two nodes create it at once, their next attempt to connect succeeds.
    pub(crate) fn password(&mut self) -> Result<String> {
        if let Some(known) = &self.password {
            return Ok(known.clone());
        }
        let mut bytes = [0; 16];
        let random = std::fs::File::open("/dev/urandom").and_then(|mut it| it.read_exact(&mut bytes));
        random.map_err(|error| format!("cannot create a password: {error}"))?;
        let new = format!("{:032x}", u128::from_le_bytes(bytes));
        self.call(|it| it.request_change(&set_request(PASSWORD.to_owned(), Some(new.clone())))).map(|_| new)
    }

    /// Sets the attributes of this instance, or deletes them.
    pub(crate) fn publish(&mut self, node: &NodeId, state: Option<&Publication>) -> Result {
        let score = state.map(|it| it.score.map_or_else(|| "-INFINITY".to_owned(), |it| it.to_string()));
        for (prefix, value) in [(SCORE, score), (REPORT, state.map(|it| serde_json::json!(it.report).to_string()))] {
            let (subject, name) =
                (AttributeTarget::Transient { node: node.clone() }, format!("{prefix}{}", self.volume));
            if value.is_none() || self.own.get(&name) != value.as_ref() {
                let attribute = Attribute { subject, name, value };
                self.call(|it| it.request_change(&ControlRequest::SetAttribute { attribute: attribute.clone() }))?;
                attribute.set_in(&mut self.own).map_err(|refused| refused.message)?;
            }
        }
        Ok(())
    }

    /// Makes the daemon run the monitor of this instance now.
    pub(crate) fn request_monitor(&mut self) -> Result {
        let request = ControlRequest::MonitorNow { service: self.volume.clone() };
        self.call(|it| it.request_change(&request)).map(drop)
    }
}
