/** A whole cluster in one thread on virtual time, from one seed. */
open module dev.quorate.simulator {
    requires transitive dev.quorate.core;
    requires transitive dev.quorate.trace;
    requires java.instrument;
    requires java.management;
    requires jdk.unsupported;
    requires org.slf4j;

    exports dev.quorate.simulator;

    // For the hooks in docs/reference/api.md.
    exports dev.quorate.simulator.check;
    exports dev.quorate.simulator.fault;
    exports dev.quorate.simulator.kernel;
    exports dev.quorate.simulator.node;
    exports dev.quorate.simulator.observation;
    exports dev.quorate.simulator.determinism to
            dev.quorate.objects;

    provides dev.quorate.crypto.SignatureScheme with
            dev.quorate.simulator.crypto.SimulatedSignatures,
            dev.quorate.simulator.crypto.SimulatedSignatures.Padded;
    provides dev.quorate.usig.UsigProvider with
            dev.quorate.simulator.incident.OfflineUsigs;
}
