package dev.quorate.simulator.fault;

import java.util.Optional;

/**
 * What is unusual about the service of a run.
 *
 * @param erratic whether faults can make it diverge or predict wrongly
 * @param predicts whether it is a {@link dev.quorate.core.PredictingService}; only an erratic one is
 * @param freezes whether it writes its snapshots while it goes on; only an erratic one does
 * @param maxPaddingBytes up to how many bytes it appends to some results; 0 for none
 * @param map present if it runs as a {@link dev.quorate.core.MapService}
 * @param hasTimersAndReceipts whether it sets timers, and correct clients ask for receipts
 */
public record ServicePlan(
        boolean erratic,
        boolean predicts,
        boolean freezes,
        int maxPaddingBytes,
        Optional<MapPlan> map,
        boolean hasTimersAndReceipts) {
    /** The service as it is. */
    public static final ServicePlan PLAIN = new ServicePlan(false, false, false, 0, Optional.empty(), false);
}
