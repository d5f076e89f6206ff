//! Tasks for services that need no agent: systemd units, programs, containers and addresses.

use crate::call::NotRunnable;
use crate::invocation::Invocation;
use crate::ocf;
use crate::operation::Operation;
use crate::outcome::Outcome;
use config::{OperationName, ResourceId, Service};
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

/// Directory of the OCF agents in an image.
const OCF_ROOT_IN_IMAGE: &str = "/usr/lib/ocf";

/// An action on one service. Its result is [`crate::Exit::Reported`], after a failure with the last output of the
/// service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceTask {
    /// Name of the resource. It also identifies the processes and containers of the service.
    pub resource: ResourceId,
    /// Service to act on.
    pub service: Service,
    /// Action to perform.
    pub action: ServiceAction,
    /// Time after which the task has failed.
    pub timeout: Duration,
    /// Additional time for a stop whose service is still ending.
    pub extra_time: Duration,
    /// `true` for a stop that must kill the processes of the service at once.
    pub is_forced: bool,
    /// `true` for a check that must also find a service that an operator has started again.
    pub is_probe: bool,
    /// Call of the OCF agent inside a container. With [`ServiceAction::Check`], it can be any operation that needs a
    /// running container, such as a promotion.
    pub agent: Option<Invocation>,
    /// Outcome that the plan assumed.
    pub expect: Outcome,
    /// `true` if an operator may be changing the service by hand, so that a check must repair nothing.
    pub is_unmanaged: bool,
    /// `true` if the executor searches for stopped services. Only then does the cluster learn that a node has got a
    /// link or a program which it has lacked.
    pub is_searched: bool,
}

impl ServiceTask {
    /// Marks the task if its service is one of the `unmanaged` ones. A recurring monitor outlasts changes of these.
    #[must_use]
    pub fn with_unmanaged(self, unmanaged: &BTreeSet<ResourceId>) -> ServiceTask {
        ServiceTask { is_unmanaged: unmanaged.contains(self.resource.base_name()), ..self }
    }
}

/// Actions on a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServiceAction {
    /// Start the service and wait until it is running.
    Start,
    /// Stop the service and wait until nothing of it is running.
    Stop,
    /// Check whether the service is running.
    Check,
}

impl ServiceAction {
    /// Returns the outcome of this action for a container whose engine fails. Each start is recorded first, so without
    /// a record since the boot, no container runs: the node only cannot run one.
    #[must_use]
    pub fn without_engine(self, has_record: bool) -> Outcome {
        match self {
            _ if has_record => Outcome::Error,
            ServiceAction::Stop => Outcome::Ok,
            ServiceAction::Start | ServiceAction::Check => Outcome::NotInstalled,
        }
    }
}

/// Returns the task that performs `operation` on `service`.
///
/// # Errors
/// Fails for actions other than start, stop and monitor, unless an agent in a container runs them.
pub(crate) fn service_task(service: &Service, operation: &Operation) -> Result<ServiceTask, NotRunnable> {
    let agent = if let Service::Container(container) = service { container.agent.as_ref() } else { None };
    let agent = agent.map(|(provider, kind)| ocf::invocation(Path::new(OCF_ROOT_IN_IMAGE), provider, kind, operation));
    let agent = agent.transpose().map_err(NotRunnable::not_configured)?;
    let action = match operation.name {
        OperationName::Start => ServiceAction::Start,
        OperationName::Stop => ServiceAction::Stop,
        OperationName::Monitor => ServiceAction::Check,
        OperationName::Promote | OperationName::Demote | OperationName::Notify if agent.is_some() => {
            ServiceAction::Check
        }
        other => {
            let kind = match service {
                Service::Unit(_) => "a systemd unit",
                Service::Program(_) => "a program",
                Service::Container(_) => "a container",
                Service::Address(_) => "an address",
            };
            let why = format!(
                "{} is {kind}, which supports only start, stop and check: {} requires an OCF agent",
                operation.resource,
                other.as_str()
            );
            return Err(NotRunnable { outcome: Outcome::Unimplemented, why });
        }
    };
    let (resource, timeout) = (operation.resource.clone(), operation.timeout);
    let service = match (service, resource.instance_number()) {
        (Service::Container(container), Some(number)) => Service::Container(Box::new(container.replica(number))),
        _ => service.clone(),
    };
    Ok(ServiceTask {
        resource,
        service,
        action,
        timeout,
        extra_time: operation.stop_policy.extra_time,
        is_forced: false,
        is_probe: operation.is_probe(),
        agent,
        expect: operation.expect,
        is_unmanaged: false,
        is_searched: false,
    })
}
