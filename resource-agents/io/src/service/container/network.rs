//! Network of the containers of a group. Each node has its own, which the first start creates. The engine resolves the
//! names in it.

use crate::service::{SharedState, Verdict};
use config::Container;
use resource_agents::Exit;
use std::collections::BTreeMap;
use std::time::Duration;

impl SharedState {
    /// Creates the network of a container if it is missing, and returns the options of the engine that join it.
    pub(in crate::service) async fn prepare_network(
        &self,
        container: &Container,
        limit: Duration,
    ) -> Result<Vec<String>, Verdict> {
        let Some(group) = &container.network else { return Ok(Vec::new()) };
        let (name, env) = (format!("{}{group}", self.options.prefix), BTreeMap::new());
        let call =
            |verb: &str| self.run_engine(container, &env, vec!["network".into(), verb.into(), name.clone()], limit);
        // With two requests at once, docker creates two networks of the same name.
        let _turn = self.network_turn.lock().await;
        if call("inspect").await.exit != Exit::Code(0) {
            let created = call("create").await;
            if created.exit != Exit::Code(0) {
                return Err(self.engine_error(container, &created));
            }
        }
        let aliases = container.aliases.iter().map(|alias| format!("--network-alias={alias}"));
        Ok(aliases.chain([format!("--network={name}")]).collect())
    }
}
