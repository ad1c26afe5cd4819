package dev.quorate.simulatedapp.planted;

import static dev.quorate.simulatedapp.planted.Runs.pbft;
import static dev.quorate.simulator.byzantine.ByzantineKind.ORDERS_NULL_BATCHES;
import static dev.quorate.simulator.fault.Feature.ATTACKERS;
import static dev.quorate.simulator.fault.Feature.BULK_CALLS;
import static dev.quorate.simulator.fault.Feature.FAULTY_CLIENTS;
import static dev.quorate.simulator.fault.Feature.LARGE_REQUESTS;
import static dev.quorate.simulator.fault.Feature.PLAYING_FOR_TIME;
import static dev.quorate.simulator.fault.Feature.SLOWDOWNS;
import static dev.quorate.simulator.fault.Feature.UNDISTURBED;

import dev.quorate.simulator.observation.Invariant;
import java.util.List;

/** Faults against the rules in docs/internals/liveness.md. Each names its rule. */
final class LivenessFaults {
    static final List<PlantedFault> ALL = List.of(
            new PlantedFault(
                    Invariant.REPLACES_PRIMARY,
                    "Follow: a view change needs all replicas",
                    new Edit("smr/view/Synchronizer", "peers.wantedBy([[quorums.weak()]])", "quorums.n()"),
                    pbft(ATTACKERS, UNDISTURBED, SLOWDOWNS)),
            new PlantedFault(
                    Invariant.REPLACES_PRIMARY,
                    "Insist: a wait never ends a tenure",
                    new Edit("smr/policy/timeout/Tenure", "return [[isInterrupted || isOver()]];", "false"),
                    pbft(ATTACKERS, UNDISTURBED, SLOWDOWNS).withLiar(ORDERS_NULL_BATCHES)),
            new PlantedFault(
                    Invariant.REPLACES_PRIMARY,
                    "Insist: the first tenure is long",
                    new Edit("smr/policy/timeout/Tenure", "[[predecessors >= f]]", "true"),
                    pbft(ATTACKERS, UNDISTURBED, SLOWDOWNS).withLiar(ORDERS_NULL_BATCHES)),
            new PlantedFault(
                    Invariant.KEEPS_TENURE,
                    "Stay: a complaint counts at once",
                    new Edit("smr/policy/timeout/Tenure", "return isInterrupted || [[isOver()]];", "true"),
                    pbft(ATTACKERS, UNDISTURBED, SLOWDOWNS, PLAYING_FOR_TIME, FAULTY_CLIENTS)),
            new PlantedFault(
                    Invariant.KEEPS_TENURE,
                    "Stay: every tenure is short",
                    new Edit("smr/policy/timeout/Tenure", "[[predecessors >= f]]", "false"),
                    pbft(ATTACKERS, UNDISTURBED, SLOWDOWNS, PLAYING_FOR_TIME, FAULTY_CLIENTS)),
            new PlantedFault(
                    Invariant.KEEPS_TENURE,
                    "Stay: a primary resigns as soon as it holds a request back",
                    new Edit(
                            "smr/policy/pacing/ProposalDrain",
                            "<= [[TIMEOUTS_TO_RESIGN * timeoutTicks]])",
                            "Long.MAX_VALUE - 1"),
                    pbft(ATTACKERS, UNDISTURBED, SLOWDOWNS, PLAYING_FOR_TIME, FAULTY_CLIENTS, LARGE_REQUESTS)),
            new PlantedFault(
                    Invariant.LIVENESS,
                    "Admit: no replica grants a turn",
                    new Edit("smr/policy/admission/AdmissionQueue", "[[cost > credit]]", "true"),
                    pbft(BULK_CALLS).alone()));

    private LivenessFaults() {}
}
