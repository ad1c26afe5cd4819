package dev.quorate.simulatedapp.planted;

import static dev.quorate.simulatedapp.planted.Runs.pbft;
import static dev.quorate.simulator.byzantine.ByzantineKind.CODES_BADLY;
import static dev.quorate.simulator.byzantine.ByzantineKind.FLOODS_STRIPES;
import static dev.quorate.simulator.fault.Feature.STRIPES;

import dev.quorate.simulator.observation.Invariant;
import java.util.List;

/** Faults in the checks on stripes. */
final class StripeFaults {
    static final List<PlantedFault> ALL = List.of(
            new PlantedFault(
                    Invariant.SURVIVES_INPUT,
                    "stripes may have any shape",
                    new Edit("wire/MessageValidator", "[[StripeCodec.requireFit(stripe, config);]]", ""),
                    pbft(STRIPES).withLiar(CODES_BADLY)),
            new PlantedFault(
                    Invariant.SURVIVES_INPUT,
                    "stripes may name different lengths",
                    new Edit(
                            "smr/policy/stripe/ProposalAssembler",
                            "[[assembly.bytes != stripe.proposalBytes()]]",
                            "false"),
                    pbft(STRIPES).withLiar(CODES_BADLY)),
            new PlantedFault(
                    Invariant.BOUNDED_MEMORY,
                    "stripes are kept for any number of positions",
                    new Edit("smr/policy/stripe/ProposalBuffer", "[[positions.size() > POSITIONS]]", "false"),
                    pbft(STRIPES).withLiar(FLOODS_STRIPES)),
            new PlantedFault(
                    Invariant.BOUNDED_MEMORY,
                    "stripes are kept for any number of bytes",
                    new Edit("smr/policy/stripe/ProposalBuffer", ".sum() > [[maxBytes]]", "Long.MAX_VALUE"),
                    pbft(STRIPES).withLiar(FLOODS_STRIPES)));

    private StripeFaults() {}
}
