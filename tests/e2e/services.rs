//! Tests of agents and of the services that they run.

pub mod agent_calls;
pub mod agents;
pub mod broker;
pub mod calls;
pub mod checks;
pub mod compose;
pub mod crash_loop;
pub mod database;
pub mod debian_units;
pub mod drbd;
pub mod jobs;
pub mod network_managers;
pub mod ocf_contract;
pub mod one_copy;
pub mod output;
pub mod ownership;
pub mod planned_work;
pub mod racks;
pub mod renamed;
pub mod replicas;
pub mod replication;
pub mod site;
pub mod starts;
pub mod systemd;
pub mod unit_guard;
