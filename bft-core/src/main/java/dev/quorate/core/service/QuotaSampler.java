package dev.quorate.core.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.QuotaGauges;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Keeps the {@link QuotaGauges} up to date at a bounded cost per batch. Only for the service's thread, except where noted. */
final class QuotaSampler {
    private static final int BATCHES_PER_GAUGE_TURN = 4;

    private final QuotaGauges gauges;
    private final Function<ClientId, Operation> readBy;

    /** The clients whose calls or timers have run since their quotas were measured, in the order of arrival. */
    private final Set<ClientId> unmeasured = new LinkedHashSet<>();

    private volatile List<ClientId> clients = List.of();

    /** The agreed time of the last call in this state. */
    private Optional<Instant> time = Optional.empty();

    /** @param readBy makes the fast read in which a client's quotas are measured */
    QuotaSampler(ReplicatedService service, Function<ClientId, Operation> readBy) {
        this.gauges = ServiceWrapper.find(service, MapService.class)
                .map(own -> own.serviceMap().quotas())
                .orElseGet(QuotaGauges::new);
        this.readBy = readBy;
    }

    /** Takes the clients of a new epoch. On any thread. */
    void use(ClusterConfig next) {
        clients = next.clients().stream().map(ClusterConfig.ClientInfo::id).toList();
    }

    /** See {@link QuotaGauges#fullest}. On any thread. */
    Map<Limit, Double> fullest() {
        return gauges.fullest();
    }

    /** See {@link QuotaGauges#soonestFull}. On any thread. */
    Map<Limit, Duration> soonestFull() {
        return gauges.soonestFull();
    }

    /** A call or timer runs. */
    void onCall(Operation call) {
        unmeasured.add(call.client());
        time = Optional.of(call.time());
    }

    void afterBatch(SequenceNumber executed) {
        measure(nextToMeasure(executed));
    }

    /** The service has been given another state. */
    void onInstalled() {
        gauges.clear();
        unmeasured.clear();
        time = Optional.empty();
        measure(clients);
    }

    /**
     * Picks the clients whose quotas are measured after a batch. To bound the cost, it takes only the caller that has waited
     * longest. Every few batches it adds one of all clients, round-robin, because others' calls may free an idle client's quota.
     */
    private List<ClientId> nextToMeasure(SequenceNumber executed) {
        List<ClientId> next = new ArrayList<>();
        unmeasured.stream().findFirst().ifPresent(next::add);
        List<ClientId> all = clients;
        if (!all.isEmpty() && executed.value() % BATCHES_PER_GAUGE_TURN == 0) {
            next.add(all.get(Math.floorMod(executed.value() / BATCHES_PER_GAUGE_TURN, all.size())));
        }
        next.forEach(unmeasured::remove);
        return next;
    }

    private void measure(List<ClientId> chosen) {
        chosen.forEach(client -> gauges.measure(readBy.apply(client), time));
    }
}
