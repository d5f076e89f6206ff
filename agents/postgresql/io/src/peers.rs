//! Exchange with the other instances, through attributes of the cluster.

use super::settings::Settings;
use super::{Error, Result};
use api::control::ControlRequest;
use api::replication::{FORCE_PROMOTION, REPLICATION};
use api::summary::{NodeCondition, ResourceSummary, Summary};
use api::{Attribute, AttributeTarget, Attributes};
use client::{Client, DaemonOptions, Failure, Output, TemporaryAttributes};
use config::{Address, Config, NodeId};
use postgresql::{Nodes, OfPrimary, Record, Report, Sites, Snapshot};
use serde_json::json;
use std::collections::BTreeMap;

/// Prefix of promotion scores.
const SCORE: &str = "master-";

/// Returns the prefixes of the temporary node attributes that only a primary has.
fn primary_prefixes() -> [&'static str; 4] {
    let row = config::BuiltIn::named(crate::AGENT).expect("this agent has a row");
    row.measurements.try_into().expect("the row lists lags, archive, slots and settings")
}

/// Connection to the daemon, which outlasts its restarts.
pub(super) struct Peers {
    name: String,
    node: NodeId,
    client: Option<Client>,
    /// Temporary attributes of this node at the last read.
    own: BTreeMap<String, String>,
    /// Text of the cluster file at the last read, its members, and their sites.
    file: (String, Members, BTreeMap<NodeId, String>),
}

/// Addresses of each node that can run an instance.
type Members = BTreeMap<NodeId, Vec<String>>;

fn members_in(config: &Config) -> Members {
    let hosts = |all: &[String]| all.iter().filter_map(|it| Some(Address::parse(it).ok()?.host)).collect();
    let members = config.ring_nodes().filter(|it| !it.is_vote_only());
    members.map(|it| (it.name.clone(), hosts(&it.addresses))).collect()
}

/// Returns the reports of members in this attribute. A remote node can set any value.
fn reports_in(attributes: &TemporaryAttributes, name: &str, members: &Members) -> BTreeMap<NodeId, Report> {
    let reports = members.iter().filter_map(|(node, hosts)| {
        let mut report: Report = parse(attributes.get(node)?.get(name))?;
        report.endpoint.host.clone_from(hosts.first()?);
        Some((node.clone(), report))
    });
    reports.collect()
}

/// Returns the sites of the cluster file, each "NAME VALUE", after that of a node attribute with the same name. Both
/// count, so that a mistyped attribute cannot turn a neighbour into a distant node.
fn sites_in(file: &BTreeMap<NodeId, String>, temporary: &TemporaryAttributes, permanent: &Attributes) -> Sites {
    let of_node = |(node, site): (&NodeId, &String)| {
        let name = site.split(' ').next().unwrap_or_default();
        let values = [temporary, &permanent.nodes].into_iter().filter_map(|all| all.get(node)?.get(name));
        let moved = values.map(|value| format!("{name} {value}")).filter(|it| it != site);
        (node.clone(), moved.chain([site.clone()]).collect())
    };
    file.iter().map(of_node).collect()
}

fn parse<T: serde::de::DeserializeOwned>(attribute: Option<&String>) -> Option<T> {
    serde_json::from_str(attribute?).ok()
}

fn connect() -> std::result::Result<Client, Failure> {
    DaemonOptions::default().connect(&Output::new())
}

impl Peers {
    pub(super) fn new(settings: &Settings) -> Peers {
        let (name, node) = (settings.name.clone(), settings.node.clone());
        Peers { name, node, client: None, own: BTreeMap::new(), file: Default::default() }
    }

    fn call<T>(&mut self, request: impl FnOnce(&mut Client) -> std::result::Result<T, Failure>) -> Result<T> {
        let mut client = self.client.take().map_or_else(connect, Ok).map_err(Error::of_cluster)?;
        let reply = request(&mut client).map_err(Error::of_cluster)?;
        self.client = Some(client);
        Ok(reply)
    }

    fn attribute_name(&self, prefix: &str) -> String {
        format!("{prefix}{}", self.name)
    }

    pub(super) fn read(&mut self) -> Result<Snapshot> {
        let (mut nodes, permanent) = self.call(Client::request_attributes)?;
        let name = self.attribute_name(REPLICATION);
        let text = self.call(Client::request_config_text)?.0;
        if text != self.file.0 {
            let config = config::parse_stored(&text).config.ok_or(Error::of_cluster("cannot read the cluster file"))?;
            let mut sites = BTreeMap::new();
            if config.written.resources.iter().any(|it| !config.written.spread_attributes(it).is_empty()) {
                // After a rename, the resource has another name than its service.
                let summary = self.call(Client::request_status)?;
                sites = config.sites_of(self.own_row(&summary).map_or(self.name.as_str(), |it| it.name.as_str()));
            }
            self.file = (text, members_in(&config), sites);
        }
        let sites = sites_in(&self.file.2, &nodes, &permanent);
        self.own = nodes.remove(&self.node).unwrap_or_default();
        let record: Option<Record> = parse(permanent.cluster.get(&name));
        let possible = record.is_none().then(|| self.possible_nodes().ok()).flatten();
        let primary =
            record.as_ref().filter(|it| self.file.1.contains_key(&it.primary)).and_then(|it| nodes.get(&it.primary));
        let [_, archive, slots, settings] = primary_prefixes().map(|prefix| primary?.get(&self.attribute_name(prefix)));
        Ok(Snapshot {
            record,
            has_lost_record: permanent.cluster.get(&name).is_some_and(|it| it == api::LOST_RECORD),
            of_primary: OfPrimary {
                lags: None,
                archive: parse(archive),
                slots: parse(slots),
                settings: parse(settings),
            },
            reports: reports_in(&nodes, &name, &self.file.1),
            is_forced: self.own.get(&self.attribute_name(FORCE_PROMOTION)).is_some_and(|value| value == "true"),
            nodes: self.file.1.keys().filter(|it| **it != self.node).cloned().collect(),
            possible,
            sites,
            hosts: self.file.1.values().flatten().cloned().collect(),
        })
    }

    pub(super) fn set(&mut self, prefix: &str, value: Option<String>) -> Result {
        let (subject, name) = (AttributeTarget::Transient { node: self.node.clone() }, self.attribute_name(prefix));
        if self.own.get(&name) != value.as_ref() {
            let attribute = Attribute { subject, name, value };
            self.call(|it| it.request_change(&ControlRequest::SetAttribute { attribute: attribute.clone() }))?;
            attribute.set_in(&mut self.own).map_err(|refused| Error::Cluster(refused.message))?;
        }
        Ok(())
    }

    /// Sets the attributes of this instance. Without a `score`, no constraint can get it promoted.
    pub(super) fn publish(&mut self, mut report: Report, score: Option<u32>) -> Result {
        let is_too_long = |it: &Report| json!(it).to_string().len() > api::MAX_ATTRIBUTE_VALUE;
        while is_too_long(&report)
            && (report.replication.risks.pop().is_some() || report.replication.promotion_loses.pop_last().is_some())
        {
        }
        self.set(REPLICATION, Some(json!(report).to_string()))?;
        self.set(SCORE, Some(score.map_or_else(|| "-INFINITY".to_owned(), |it| it.to_string())))
    }

    /// Sets the attributes of a primary.
    pub(super) fn share(&mut self, OfPrimary { lags, archive, slots, settings }: &OfPrimary) -> Result {
        let values = [json!(lags), json!(archive), json!(slots), json!(settings)];
        let mut all = primary_prefixes().into_iter().zip(values);
        all.try_for_each(|(prefix, value)| self.set(prefix, (!value.is_null()).then(|| value.to_string())))
    }

    /// Deletes the attributes of this instance.
    pub(super) fn withdraw(&mut self) -> Result {
        self.read()?;
        [SCORE, REPLICATION, FORCE_PROMOTION]
            .into_iter()
            .chain(primary_prefixes())
            .try_for_each(|prefix| self.set(prefix, None))
    }

    /// Returns when a quorum has stored the record.
    pub(super) fn store(&mut self, record: &Record) -> Result {
        let mut value = json!(record);
        // The reply to an unchanged value does not show that a quorum has stored it.
        value["id"] = json!(fastrand::u32(..));
        let attribute = Attribute {
            subject: AttributeTarget::Cluster,
            name: self.attribute_name(REPLICATION),
            value: Some(value.to_string()),
        };
        self.call(|it| it.request_change(&ControlRequest::SetAttribute { attribute })).map(drop)
    }

    /// Makes the daemon run the monitor of this instance now.
    pub(super) fn request_monitor(&mut self) -> Result {
        let service = config::ResourceId::new(&self.name).map_err(Error::of_cluster)?;
        self.call(|it| it.request_change(&ControlRequest::MonitorNow { service })).map(drop)
    }

    /// Checks that this node can run an instance.
    pub(super) fn check_member(&mut self) -> Result {
        let is_member = self.read().map(|_| self.file.1.contains_key(&self.node))?;
        is_member.then_some(()).ok_or(Error::RemoteNode)
    }

    fn own_row<'s>(&self, summary: &'s Summary) -> Option<&'s ResourceSummary> {
        summary.resources.iter().find(|it| it.service.as_ref().unwrap_or(&it.name).as_str() == self.name)
    }

    /// Returns `true` if the cluster certainly manages this instance now.
    pub(super) fn is_managed(&mut self) -> Result<bool> {
        let summary = self.call(Client::request_status)?;
        let paused =
            Vec::from_iter(summary.nodes.iter().filter(|it| it.state == NodeCondition::Maintenance).map(|it| &it.name));
        // One node in maintenance mode makes the whole row unmanaged.
        Ok(!paused.contains(&&self.node) && self.own_row(&summary).is_some_and(|it| it.managed || !paused.is_empty()))
    }

    /// Returns the nodes that get an instance, and those that may get one when they are online.
    fn possible_nodes(&mut self) -> Result<Nodes> {
        let summary = self.call(Client::request_status)?;
        let row = self.own_row(&summary).filter(|it| !it.planned.is_empty()).ok_or(Error::NoPlan)?;
        let possible = summary.nodes.iter().filter(|node| {
            node.state != NodeCondition::Online
                || row.planned.iter().any(|it| it.node == node.name)
                || summary.failures.iter().any(|it| it.node == node.name && it.resource == row.name)
        });
        Ok(possible.map(|it| it.name.clone()).filter(|it| self.file.1.contains_key(it)).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::{Record, Report, members_in, reports_in};
    use serde_json::{from_str, to_string};

    #[test]
    fn only_members_report_and_the_cluster_file_has_their_addresses() {
        let file = r#"cluster.name = "x"
            nodes.member.addresses = ["10.0.0.1:7000"]
            nodes.voter = { addresses = ["10.0.0.2"], role = "vote-only" }
            nodes.remote = { addresses = ["10.0.0.3"], role = "remote" }"#;
        let claim = r#"{"state":"standby","host":"10.6.6.6","port":5999,"promotion":1}"#;
        let attributes = ["member", "voter", "remote", "removed"]
            .map(|node| (config::NodeId::new(node).unwrap(), [("report".to_owned(), claim.to_owned())].into()));
        let reports = reports_in(&attributes.into(), "report", &members_in(&config::parse(file).config.unwrap()));
        let hosts = Vec::from_iter(reports.iter().map(|(node, it)| (node.as_str(), it.endpoint.host.as_str())));
        assert_eq!(hosts, [("member", "10.0.0.1")]);
    }

    #[test]
    fn a_node_that_an_attribute_has_moved_is_at_both_sites() {
        let node = config::NodeId::new("alpha").unwrap();
        let sites = |value: &str| {
            let attributes = [(node.clone(), [("site".to_owned(), value.to_owned())].into())].into();
            super::sites_in(&[(node.clone(), "site east".to_owned())].into(), &attributes, &Default::default())
        };
        assert_eq!(sites("west")[&node], ["site west", "site east"]);
        assert_eq!(sites("east")[&node], ["site east"]);
    }

    /// An agent ignores an attribute that it cannot read, so later releases must keep these forms.
    #[test]
    fn the_attributes_of_the_first_release_stay_the_same() {
        let end = r#"{"timeline":2,"lsn":9}"#;
        let record = format!(r#"{{"system":7,"primary":"alpha","timeline":2,"reached":{end},"standbys":["beta"]}}"#);
        assert_eq!(to_string(&from_str::<Record>(&record).unwrap()).unwrap(), record);
        for data in [r#""empty""#.to_owned(), format!(r#"{{"log":{{"system":7,"end":{end}}}}}"#)] {
            let start = r#""state":"primary","lag_bytes":1,"problem":"x","port":5432"#;
            let report = format!(r#"{{{start},"data":{data},"promotion":3,"seen":[3]}}"#);
            assert_eq!(to_string(&from_str::<Report>(&report).unwrap()).unwrap(), report);
        }
    }
}
