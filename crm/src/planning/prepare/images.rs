//! Missing images in simulations. The cluster itself learns of them from probes, one container after the other.

use api::image::missing_image;
use cib::Cib;
use config::{Addition, Location, Score};
use scheduler::situation::Situation;

/// Bans stopped containers from the nodes that have reported their image as missing, until a probe has failed there.
pub(crate) fn anticipate_probes(input: &mut Situation, cib: &Cib) {
    for (node, status) in cib.status.nodes.online().filter(|(_, it)| it.images.iter().any(|it| it.id.is_empty())) {
        for (id, _) in cib.config.resources.iter().filter(|(_, agent)| missing_image(agent, &status.images).is_some()) {
            if cib.status.nodes.instances(id, node).all(|(_, it)| !it.may_run() && it.failures.is_empty()) {
                let ban = Location::on_node(Addition::NoImage, id.to_string(), None, node, Score::NEVER);
                input.configuration_mut().constraints.locations.push(ban);
            }
        }
    }
}
