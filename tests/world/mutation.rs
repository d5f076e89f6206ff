//! Injected bugs that the checks must detect. Each breaks one guarantee in the simulated environment, so production
//! code needs no test hooks.

/// An injected bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutation {
    /// The start of a service also starts it on a second node.
    StartsTwice,
    /// The fence device reports a node as switched off, but does nothing.
    FenceLies,
    /// The fence device reports a node as switched off, but does so seconds later.
    FenceHasty,
    /// One ring delivers pairs of messages in the wrong order.
    SwapsDeliveries,
    /// One ring does not deliver the messages that it recovered during a view change.
    DropsRecovered,
    /// Disks report a version as stored, but store nothing.
    DiskLies,
    /// One node has enough votes to be quorate alone.
    ActsAlone,
    /// One node misses messages that its ring delivered.
    MissesDelivery,
    /// Daemons forget the used ring numbers when they restart.
    ForgetsRingNumber,
    /// One node reports itself as the DC.
    ClaimsDc,
    /// A promotion of the store is also attempted on a second node.
    PromotesTwice,
    /// The agent of the store reports a demotion that did not happen.
    DemoteLies,
    /// The results of some agent calls are lost.
    LosesAnswers,
    /// Daemons forget the voting nodes when they restart.
    ForgetsRoll,
    /// The arbiter votes for every partition.
    GrantsTwice,
    /// A node with an empty disk may start a new cluster.
    LostDiskFounds,
    /// Nodes report that their ring can apply a cluster file although it cannot.
    ClaimsReady,
    /// Nodes of the later release send its messages before an operator has upgraded the cluster.
    SpeaksEarly,
    /// A migrated guest also continues to run on its old node.
    SendsCopy,
    /// Agents report a service as started two seconds before it is.
    AnswersEarly,
    /// After a failed stop, agents report that the service still runs although it does not.
    LiesAfterStop,
    /// The fence device reports a node as unfenced, but does nothing.
    EntryLies,
    /// Watchdogs do not reset their nodes.
    WatchdogSleeps,
    /// Stops do not get one of their parameters.
    DropsParameter,
    /// Stops have the default timeout, whatever the cluster file sets.
    ForgetsTimeout,
    /// Some services are not monitored.
    ForgetsMonitor,
    /// Services start before those that they depend on.
    IgnoresOrder,
    /// Agents cannot tell the instances of a unique clone apart when they stop.
    ForgetsInstance,
    /// Removed services continue to run.
    KeepsRemoved,
    /// A second instance of each service starts on another node.
    StartsCopy,
    /// A change of the cluster file restarts other services.
    RestartsOthers,
    /// A crash of a daemon restarts services.
    RestartsAfterCrash,
    /// An idle cluster restarts services.
    RestartsAlways,
}

impl Mutation {
    /// All injected bugs, each with the name of the check that must detect it.
    pub const ALL: [(Mutation, &'static str); 23] = [
        (Mutation::StartsTwice, "one_active_instance"),
        (Mutation::FenceLies, "no_start_before_confirmed_fencing"),
        (Mutation::FenceHasty, "no_start_before_confirmed_fencing"),
        (Mutation::SwapsDeliveries, "same_order"),
        (Mutation::DropsRecovered, "virtual_synchrony"),
        (Mutation::DiskLies, "acknowledged_change_is_never_lost"),
        (Mutation::ActsAlone, "minority_changes_nothing"),
        (Mutation::MissesDelivery, "same_cib"),
        (Mutation::ForgetsRingNumber, "ring_numbers_grow"),
        (Mutation::ClaimsDc, "one_dc_per_view"),
        (Mutation::PromotesTwice, "no_second_promotion"),
        (Mutation::DemoteLies, "one_promoted_instance"),
        (Mutation::LosesAnswers, "no_needless_fencing"),
        (Mutation::ForgetsRoll, "one_quorate_partition"),
        (Mutation::GrantsTwice, "one_quorate_partition"),
        (Mutation::LostDiskFounds, "acknowledged_change_is_never_lost"),
        (Mutation::ClaimsReady, "every_member_is_ready"),
        (Mutation::SendsCopy, "one_guest_runs"),
        (Mutation::AnswersEarly, "no_start_before_dependencies"),
        (Mutation::LiesAfterStop, "no_needless_fencing"),
        (Mutation::EntryLies, "unfenced_before_start"),
        (Mutation::WatchdogSleeps, "no_start_before_confirmed_fencing"),
        (Mutation::SpeaksEarly, "messages_are_understood"),
    ];

    /// Injected bugs in worlds with random cluster files, each with the law that must detect it.
    pub const OF_FILES: [(Mutation, &'static str); 10] = [
        (Mutation::DropsParameter, "agents_get_what_the_file_sets"),
        (Mutation::ForgetsTimeout, "agents_get_what_the_file_sets"),
        (Mutation::ForgetsMonitor, "running_services_are_monitored"),
        (Mutation::IgnoresOrder, "dependencies_are_kept"),
        (Mutation::ForgetsInstance, "what_should_run_runs"),
        (Mutation::KeepsRemoved, "what_should_run_runs"),
        (Mutation::StartsCopy, "what_should_run_runs"),
        (Mutation::RestartsOthers, "others_are_not_interrupted"),
        (Mutation::RestartsAfterCrash, "others_are_not_interrupted"),
        (Mutation::RestartsAlways, "an_idle_cluster_stays_at_rest"),
    ];
}
