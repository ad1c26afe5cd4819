package dev.quorate.core.smr.replica;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.message.Handover;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.checkpoint.StateTransfer;
import dev.quorate.core.smr.policy.admission.ServiceTimes;
import dev.quorate.core.smr.policy.pacing.CoolDown;
import dev.quorate.core.smr.policy.primary.Laggards;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.policy.timeout.RenewalDelay;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.smr.state.ExpiredResults;
import dev.quorate.core.smr.view.Synchronizer;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Passes what the parts have learnt in one epoch on to their successors in the next. */
final class Carryovers {
    private final ClusterConfig config;
    private final Synchronizer synchronizer;
    private final PrimaryMonitor monitor;
    private final CoolDown coolDown;
    private final RenewalDelay renewalDelay;
    private final Laggards laggards;
    private final StateTransfer stateTransfer;
    private final ExpiredResults expired;
    private final Uploads uploads;
    private final ServiceTimes serviceTimes;

    Carryovers(
            ClusterConfig config,
            Synchronizer synchronizer,
            PrimaryMonitor monitor,
            CoolDown coolDown,
            RenewalDelay renewalDelay,
            Laggards laggards,
            StateTransfer stateTransfer,
            ExpiredResults expired,
            Uploads uploads,
            ServiceTimes serviceTimes) {
        this.config = config;
        this.synchronizer = synchronizer;
        this.monitor = monitor;
        this.coolDown = coolDown;
        this.renewalDelay = renewalDelay;
        this.laggards = laggards;
        this.stateTransfer = stateTransfer;
        this.expired = expired;
        this.uploads = uploads;
        this.serviceTimes = serviceTimes;
    }

    /**
     * Doublings belong to the timeout that was too short: they would multiply one that administrators have just raised. And after
     * a change by administrators, the replicas may have other ids.
     */
    Carryover collect(Handover end, ClusterConfig next) {
        Carryover.Timing timing = synchronizer.timing();
        boolean keepsTimeout =
                next.limits().get(Limit.VIEW_TIMEOUT) == config.limits().get(Limit.VIEW_TIMEOUT);
        boolean isRenewal = next.epoch().number() == config.epoch().number();
        Set<ClientId> clients = next.clients().stream()
                .map(ClusterConfig.ClientInfo::id)
                .collect(Collectors.toCollection(TreeSet::new));
        return new Carryover(
                isRenewal
                        ? timing
                        : new Carryover.Timing(
                                keepsTimeout ? timing.doublings() : 0,
                                next.protocol() == config.protocol() ? timing.uiMillis() : 0,
                                Optional.empty()),
                monitor.carryover(),
                coolDown.carryover(),
                renewalDelay.carryover(end),
                isRenewal ? laggards.carryover() : 0,
                stateTransfer.fetched(),
                expired.carryover(),
                uploads.carryover().stream()
                        .filter(credit -> clients.contains(credit.client()))
                        .toList(),
                serviceTimes.carryover(clients));
    }

    /** Takes over what the last epoch has {@linkplain #collect collected}. */
    void inherit(Carryover carryover) {
        synchronizer.inherit(carryover.timing());
        monitor.inherit(carryover.judging());
        coolDown.inherit(carryover.coolDown());
        renewalDelay.inherit(carryover);
        laggards.inherit(carryover.epochsWithLaggard());
        stateTransfer.inherit(carryover);
        carryover.expired().forEach(expired::keep);
        carryover.credits().forEach(uploads::inherit);
        serviceTimes.inherit(carryover.serviceTimes());
    }
}
