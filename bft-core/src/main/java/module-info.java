/** The replication protocols as pure state machines, and the public API. */
open module dev.quorate.core {
    requires transitive dev.quorate.usig;
    requires com.google.protobuf;
    requires java.logging;
    requires org.slf4j;
    requires org.snakeyaml.engine.v2;

    exports dev.quorate.core;
    exports dev.quorate.core.receipt;
    exports dev.quorate.core.storage;
    exports dev.quorate.core.storage.disk;
    exports dev.quorate.core.timer;
    exports dev.quorate.core.wrapper;

    // For the hooks in docs/reference/api.md.
    exports dev.quorate.core.driver;
    exports dev.quorate.core.message;
    exports dev.quorate.core.runtime;
    exports dev.quorate.core.smr;
    exports dev.quorate.core.wire;
    exports dev.quorate.core.backup to
            dev.quorate.objects,
            dev.quorate.operator,
            dev.quorate.simulator,
            dev.quorate.transport;
    exports dev.quorate.core.check to
            dev.quorate.objects,
            dev.quorate.simulator;
    exports dev.quorate.core.client to
            dev.quorate.gateway,
            dev.quorate.objects,
            dev.quorate.simulator,
            dev.quorate.transport;
    exports dev.quorate.core.client.protocol to
            dev.quorate.simulator,
            dev.quorate.transport;
    exports dev.quorate.core.config to
            dev.quorate.monitor,
            dev.quorate.operator;
    exports dev.quorate.core.health to
            dev.quorate.operator;
    exports dev.quorate.core.keyed to
            dev.quorate.objects;
    exports dev.quorate.core.legacy to
            dev.quorate.simulator,
            dev.quorate.transport;
    exports dev.quorate.core.map to
            dev.quorate.objects,
            dev.quorate.operator,
            dev.quorate.simulator,
            dev.quorate.state.rocksdb;
    exports dev.quorate.core.minbft to
            dev.quorate.simulator;
    exports dev.quorate.core.pbft to
            dev.quorate.simulator;
    exports dev.quorate.core.proof to
            dev.quorate.objects,
            dev.quorate.operator,
            dev.quorate.simulator,
            dev.quorate.transport;
    exports dev.quorate.core.quorum to
            dev.quorate.simulator;
    exports dev.quorate.core.service to
            dev.quorate.gateway,
            dev.quorate.junit,
            dev.quorate.logging,
            dev.quorate.objects,
            dev.quorate.operator,
            dev.quorate.simulator,
            dev.quorate.transport;
    exports dev.quorate.core.smr.policy.link to
            dev.quorate.simulator;
    exports dev.quorate.core.smr.policy.primary to
            dev.quorate.simulator;
    exports dev.quorate.core.smr.policy.stripe to
            dev.quorate.simulator;
    exports dev.quorate.core.smr.replica to
            dev.quorate.simulator;
    exports dev.quorate.core.smr.state to
            dev.quorate.operator,
            dev.quorate.simulator,
            dev.quorate.trace;
    exports dev.quorate.core.smr.view to
            dev.quorate.simulator;

    uses dev.quorate.core.runtime.RuntimeProvider;
    uses dev.quorate.core.storage.StateEngineProvider;
}
