//! Corrects simulated losses for built-in kinds with [one primary](config::Shape::OnePrimary). The scheduler assumes
//! that any instance can be promoted.

use api::replication::ReplicationState;
use api::summary::Summary;
use config::{
    Config, Location, LocationPreference, LocationScore, LocationSubject, ResourceId, Role, Score, WITHOUT_STANDBY,
};
use scheduler::facts;
use scheduler::loss::{EffectKind, Loss, simulate_loss};
use scheduler::outcome::Outcome;
use scheduler::situation::Situation;

/// Database, with the nodes of its instances.
struct Database<'a> {
    name: &'a ResourceId,
    clone: &'a str,
    primary: &'a str,
    /// Standbys of which one confirms each write.
    confirming: Vec<&'a str>,
    continues_alone: bool,
}

/// Removes the promotions that the agent would refuse. Marks each loss of a site after which writes would wait.
pub(super) fn correct_losses(config: &Config, rest: &Situation, status: Option<&Summary>, losses: &mut [Loss]) {
    let before = Outcome::without_failed(&facts::read(rest));
    let names = config.resources.iter().filter(|(_, agent)| agent.has_one_primary());
    let databases = Vec::from_iter(names.filter_map(|(name, _)| Database::find(config, name, &before, status)));
    for loss in losses.iter_mut().filter(|it| it.quorate) {
        let is_lost = |node: &&str| loss.nodes.iter().any(|it| it == node);
        let stuck = databases.iter().filter(|it| is_lost(&it.primary));
        let stuck = Vec::from_iter(stuck.filter(|it| it.confirming.is_empty() || it.confirming.iter().any(is_lost)));
        if !stuck.is_empty() {
            let (mut situation, nodes) = (rest.clone(), Vec::from_iter(loss.nodes.iter().map(String::as_str)));
            situation.configuration_mut().constraints.locations.extend(stuck.iter().flat_map(|it| it.bans(config)));
            loss.effects = simulate_loss(&situation, &before, &nodes, true).effects;
        }
        for effect in &mut loss.effects {
            let Some(database) = databases.iter().find(|it| it.name.as_str() == effect.resource) else { continue };
            match effect.kind {
                EffectKind::NotPromoted { .. } if stuck.iter().any(|it| it.name == database.name) => {
                    let hint = loss.domain.as_ref().filter(|_| config.sites_of(&effect.resource).is_empty());
                    let hint = hint.map(|(name, _)| format!("add spread = \"{name}\" to it"));
                    let why = "some acknowledged writes may exist only on the lost nodes".to_owned();
                    effect.because = [why].into_iter().chain(hint).collect();
                }
                EffectKind::Fewer { after: 1, .. } if !database.continues_alone && loss.domain.is_some() => {
                    let name = database.name;
                    loss.obstacles.push(format!("{name} has no standby left, so its writes wait (`without_standby`)"));
                }
                _ => {}
            }
        }
    }
}

impl<'a> Database<'a> {
    fn find(config: &'a Config, name: &'a ResourceId, now: &'a Outcome, status: Option<&Summary>) -> Option<Self> {
        let around = config.written.chain(name.as_str())?;
        let own = || now.resources.iter().filter(|it| it.resource.split(':').next() == Some(name.as_str()));
        let primary = own().find(|it| it.role == Role::Promoted)?.node.as_str();
        let rows = status.iter().flat_map(|it| &it.resources).filter(|it| it.name == *name);
        let instances = Vec::from_iter(rows.flat_map(|it| &it.instances));
        let is_behind = |node: &str| {
            let mut reports = instances.iter().filter(|it| it.node.as_str() == node).flat_map(|it| &it.replication);
            reports.any(|it| it.state != ReplicationState::Standby)
        };
        let mut confirming =
            Vec::from_iter(own().map(|it| it.node.as_str()).filter(|it| *it != primary && !is_behind(it)));
        let sites = config.sites_of(name.as_str());
        let is_distant = |node: &&str| sites.get(*node) != sites.get(primary);
        if confirming.iter().any(is_distant) {
            confirming.retain(is_distant);
        }
        let mut params = around.iter().flat_map(|it| &it.params).flat_map(|it| &it.values);
        let continues_alone = params.any(|it| it.name == WITHOUT_STANDBY && it.value.as_deref() == Some("continue"));
        Some(Database { name, clone: &around[0].id, primary, confirming, continues_alone })
    }

    /// Returns constraints that prevent its promotion.
    fn bans(&self, config: &Config) -> Vec<Location> {
        let ban = |node: &config::NodeId| Location {
            id: format!("{}-lacks-writes", self.name).into(),
            subject: LocationSubject::Resource(self.clone.to_owned()),
            role: Some(Role::Promoted),
            discovery: config::Discovery::Always,
            preference: LocationPreference::Node(LocationScore { node: node.to_string(), score: Score::NEVER }),
        };
        config.nodes.keys().map(ban).collect()
    }
}
