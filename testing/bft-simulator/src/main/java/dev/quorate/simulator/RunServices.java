package dev.quorate.simulator;

import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.simulator.fault.MapPlan;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.service.AlarmClock;
import dev.quorate.simulator.node.service.ErraticPredictor;
import dev.quorate.simulator.node.service.ErraticService;
import dev.quorate.simulator.node.service.LargeState;
import dev.quorate.simulator.node.service.PaddedResults;
import dev.quorate.simulator.node.service.PlainWrapper;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.Optional;
import java.util.function.Supplier;

/** Wraps the service of a simulation as the plan of a run says. */
record RunServices(Supplier<? extends ReplicatedService> services, RunPlan plan) {
    /** The service as a replica runs it. */
    ReplicatedService forReplica() {
        return shape().<ReplicatedService>map(shape -> ServiceOnMap.of(
                        shape,
                        services.get(),
                        inner -> withFaults(padded(inner)),
                        plan.service().predicts()))
                .map(this::wrapped)
                .orElseGet(() -> withFaults(padded(services.get())));
    }

    /** The service whose results the checkers expect. */
    ReplicatedService faultless() {
        return shape().<ReplicatedService>map(shape -> ServiceOnMap.of(
                        plan.hasTightBudgets() ? shape : shape.withoutBallast(), services.get(), this::padded, false))
                .map(this::wrapped)
                .orElseGet(() -> padded(services.get()));
    }

    /** Makes the service whose map the checkers expect; empty unless clients watch. */
    Optional<Supplier<MapService>> watched() {
        return plan.service()
                .map()
                .filter(MapPlan::watches)
                .flatMap(MapPlan::shape)
                .map(shape -> () -> ServiceOnMap.of(shape, services.get(), this::padded, false));
    }

    private Optional<ServiceOnMap.Shape> shape() {
        return plan.service().map().flatMap(MapPlan::shape);
    }

    private ReplicatedService wrapped(ReplicatedService onMap) {
        return plan.service().map().orElseThrow().isWrapped() ? new PlainWrapper(onMap) : onMap;
    }

    private ReplicatedService padded(ReplicatedService service) {
        int padding = plan.service().maxPaddingBytes();
        return padding > 0 ? new PaddedResults(service, padding) : service;
    }

    /** A user's service that predicts or has a map runs with its own state alone. */
    private ReplicatedService withFaults(ReplicatedService plain) {
        ReplicatedService inner = plan.service().hasTimersAndReceipts() ? new AlarmClock(plain) : plain;
        boolean grows = plan.stateParts() > 0
                && !(inner instanceof PredictingService || ForwardingService.unwrap(inner) instanceof MapService);
        ReplicatedService service = grows ? new LargeState(inner, plan.stateParts()) : inner;
        if (plan.service().predicts()) {
            return new ErraticPredictor(
                    service, plan.service().freezes(), plan.limits().get(Limit.MAX_PREDICTION_BYTES));
        }
        return plan.service().erratic()
                ? new ErraticService(service, plan.service().freezes())
                : service;
    }
}
