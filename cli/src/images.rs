//! Brings the images of a cluster file to the nodes before it is applied, so that no start waits for a registry.

use api::control::ControlRequest;
use api::image::{ImageQuery, ImageState, describe_missing_image, has_registry};
use api::problem::Topic;
use api::{HostReport, join_names};
use client::{Client, Failure, Output};
use config::{Config, Container, Mount, NodeId, ResourceId};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Time between two reports of a pull.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// State of an image on each node, or the reason why it is unknown.
type States<'c> = BTreeMap<&'c NodeId, Result<ImageState, Failure>>;

/// Pulls the missing images of new, changed and endangered containers. If the file is `unchanged`, all containers
/// count. Fails if a new image cannot be pulled, or if data would be lost.
pub(crate) fn prepare_images(
    client: &mut Client,
    config: &Config,
    unchanged: bool,
    output: &Output,
) -> Result<(), Failure> {
    let containers = Vec::from_iter(config.resources.iter().filter_map(|(name, it)| Some((name, it.container()?))));
    if containers.is_empty() {
        return Ok(());
    }
    let (old, status) = (client.request_config()?, client.request_status()?);
    let is_changed = |name: &ResourceId| old.resources.get(name) != config.resources.get(name);
    let has_risk = |name: &ResourceId| {
        status.risks.iter().any(|it| matches!(it.subject.topic(), Topic::Instance(id, _) if id == name))
    };
    let has_same_places = old.written.constraints.locations == config.written.constraints.locations;
    let mut users: BTreeMap<ImageQuery, Vec<(&ResourceId, &Container)>> = BTreeMap::new();
    for (name, it) in containers {
        let has_new_nodes = || !config.allowed_nodes(name.as_str()).is_subset(&old.allowed_nodes(name.as_str()));
        let has_new_nodes = !has_same_places && has_new_nodes();
        if has_new_nodes {
            check_move(name, it, &old, config)?;
        }
        if unchanged || is_changed(name) || has_risk(name) || has_new_nodes {
            let image = ImageQuery { engine: it.engine, name: it.image.clone(), pull: false, digest: None };
            users.entry(image).or_default().push((name, it));
        }
    }
    let known = api::image::image_names(old.resources.values());
    for (image, users) in users {
        let allowed = BTreeSet::from_iter(users.iter().flat_map(|(name, _)| config.allowed_nodes(name.as_str())));
        let online = status.nodes.iter().filter(|it| it.state.is_member() && allowed.contains(&it.name));
        // The checks of the hosts report an engine that is missing or hangs.
        let mut states: States<'_> = online.map(|it| (&it.name, client.query_image(&it.name, &image))).collect();
        let lacking = states.iter().filter(|(_, it)| matches!(it, Ok(ImageState::Missing))).map(|(node, _)| *node);
        let lacking = Vec::from_iter(lacking.filter(|_| has_registry(&image.name)));
        pull_everywhere(client, config, &image, lacking.clone(), &mut states, output);
        for node in lacking {
            let what = format!("cannot pull {}", image.name);
            match &states[node] {
                Err(why) if known.contains_key(&image.name) || config.is_remote(node) => {
                    output.note(&format!("warning: {what}: {why}"));
                }
                Err(why) => {
                    let hint = "correct the name or the access to the registry; to skip the pull, add --force";
                    return Err(Failure::refused(format!("nothing was changed: {what}")).because(why).hint(hint));
                }
                // The probe of the resource has found no image there.
                Ok(_) => {
                    for (name, _) in users.iter().filter(|(name, _)| !is_changed(name)) {
                        let (resource, node) = (Some((*name).clone()), Some(node.clone()));
                        client.request_change(&ControlRequest::Cleanup { resource, node })?;
                    }
                }
            }
        }
        users
            .iter()
            .filter(|(name, _)| is_changed(name))
            .try_for_each(|(name, it)| check_volumes(name, it, &states))?;
    }
    Ok(())
}

/// Removes the images that a real change would pull from the reports of a dry run, and names them.
pub(crate) fn assume_pulls(config: &Config, reports: &mut BTreeMap<NodeId, HostReport>, output: &Output) {
    let mut pulls: BTreeMap<&str, BTreeSet<&NodeId>> = BTreeMap::new();
    for (node, report) in reports {
        report.resources.retain(|name, why| {
            let image = config.resources.get(name).and_then(|it| it.container()).map(|it| it.image.as_str());
            let Some(image) = image.filter(|it| has_registry(it) && *why == describe_missing_image(it)) else {
                return true;
            };
            if config.allowed_nodes(name.as_str()).contains(node) {
                pulls.entry(image).or_default().insert(node);
            }
            false
        });
    }
    for (image, nodes) in pulls {
        output.note(&format!("would pull {image} on {}; a dry run does not ask the registry", join_names(nodes)));
    }
}

/// Pulls the content that a member has already. If the registry does not have that, the first node pulls by the name,
/// and the others get the same content.
fn pull_everywhere<'c>(
    client: &mut Client,
    config: &Config,
    image: &ImageQuery,
    mut nodes: Vec<&'c NodeId>,
    states: &mut States<'c>,
    output: &Output,
) {
    // A remote node must not choose what members run.
    nodes.sort_by_key(|node| config.is_remote(node));
    let Some((first, others)) = nodes.split_first() else { return };
    let digest_of = |state: &Result<ImageState, Failure>| match state {
        Ok(ImageState::Present { digest, .. }) => digest.clone(),
        _ => None,
    };
    let known = states.iter().filter(|(node, _)| !config.is_remote(node)).find_map(|(_, state)| digest_of(state));
    let mut query = ImageQuery { pull: true, digest: known, ..image.clone() };
    pull(client, &query, &[first], states, output);
    if states[first].is_err() && query.digest.take().is_some() {
        pull(client, &query, &[first], states, output);
    }
    query.digest = query.digest.or_else(|| digest_of(&states[first]));
    pull(client, &query, others, states, output);
}

/// Pulls an image on these nodes at the same time.
fn pull<'c>(client: &mut Client, query: &ImageQuery, nodes: &[&'c NodeId], states: &mut States<'c>, output: &Output) {
    let (mut nodes, began, mut reports) = (nodes.to_vec(), Instant::now(), 0);
    while !nodes.is_empty() {
        if began.elapsed() >= reports * PROGRESS_INTERVAL {
            let time = if reports == 0 { String::new() } else { format!(", for {} s now", began.elapsed().as_secs()) };
            output.note(&format!("pulling {} on {}{time}", query.name, join_names(&nodes)));
            reports += 1;
        }
        states.extend(nodes.iter().map(|node| (*node, client.query_image(node, query))));
        nodes.retain(|node| matches!(states[node], Ok(ImageState::Pulling)));
    }
}

/// Fails if an image keeps data in a directory without a mount. Each start would get a new, empty volume for it.
fn check_volumes(name: &ResourceId, container: &Container, states: &States<'_>) -> Result<(), Failure> {
    for state in states.values().flatten() {
        if let ImageState::Present { volumes, .. } = state
            && let Some(volume) = container.unmounted_volumes(volumes).next()
        {
            let hint = format!(
                "add \"DIRECTORY:{volume}\" to `mounts` of {name}; if the data may be lost, add {volume:?} to `mounts` \
                 and to `disposable-mounts`"
            );
            let why = format!("its image keeps data in {volume}, and nothing is mounted at exactly this path");
            return Err(Failure::refused(format!("nothing was changed: {name} would lose data at each start"))
                .because(why)
                .hint(hint));
        }
    }
    Ok(())
}

/// Fails if a container had one node, and must now leave it with the same directories and volumes.
fn check_move(name: &ResourceId, container: &Container, old: &Config, new: &Config) -> Result<(), Failure> {
    let before = old.resources.get(name).and_then(|it| it.container()).into_iter().flat_map(|it| &it.mounts);
    let kept = before.filter(|it| container.mounts.contains(it)).map(|it| Mount::parse(it));
    let sources = Vec::from_iter(kept.filter(|it| it.has_data()).filter_map(|it| it.source));
    match Vec::from_iter(old.allowed_nodes(name.as_str()))[..] {
        [node] if !sources.is_empty() && !new.allowed_nodes(name.as_str()).contains(node) => {
            Err(Failure::refused(format!("nothing was changed: {name} would leave its only node, {node}"))
                .because(format!("the cluster does not copy {}", join_names(sources)))
                .hint("stop it, copy the data and pull its image; then add --force"))
        }
        _ => Ok(()),
    }
}
