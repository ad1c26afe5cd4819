package dev.quorate.core.map;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapService;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.util.Optional;

/**
 * Connects a host with the maps of the service that it is calling. A host cannot reach a map behind a hand-written wrapper, so the map
 * finds its host through a scoped value. For the service's thread.
 */
public final class ServiceScope {
    private static final ScopedValue<ServiceScope> CURRENT = ScopedValue.newInstance();

    // These texts are replicated results, so they must not change.
    private static final String FORBIDDEN =
            "The service's wrapper does not let this client watch, page or prove these keys";
    private static final String CANNOT_DECIDE =
            "The service's wrapper cannot decide who may page and prove. Let it extend ServiceWrapper, and override mayWatch";

    private final ReplicatedService service;
    private final CallWrites writes = new CallWrites();
    private CallRules rules;

    /** @param service the outermost service */
    public ServiceScope(ReplicatedService service) {
        this.service = service;
    }

    /** Runs code that calls the service. */
    public <T, X extends Throwable> T call(CallRules inForce, ScopedValue.CallableOp<T, X> code) throws X {
        rules = inForce;
        return ScopedValue.where(CURRENT, this).call(code);
    }

    /** What the service has written, to any of its maps. */
    public CallWrites writes() {
        return writes;
    }

    /** See {@link CallWrites#add}. */
    static void onWritten(long digest) {
        if (CURRENT.isBound()) {
            CURRENT.get().writes.add(digest);
        }
    }

    /** Empty if no host is calling, as in a unit test. */
    static Optional<CallRules> rules() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get().rules) : Optional.empty();
    }

    /** Refuses a client unless every wrapper around the map lets it see these keys. */
    static void requireWrappersAllow(ServiceMap map, ClientId client, KeyRange range) throws OperationRefusedException {
        if (rules().filter(inForce -> inForce.has(Versions.Feature.WRAPPERS_DECIDE))
                .isEmpty()) {
            return;
        }
        ReplicatedService layer = CURRENT.get().service;
        while (layer instanceof ServiceWrapper wrapper) {
            if (!wrapper.mayWatch(client, range)) {
                throw new OperationRefusedException(FORBIDDEN);
            }
            layer = wrapper.wrapped();
        }
        if (!(layer instanceof MapService owner && owner.serviceMap().equals(map))) {
            throw new OperationRefusedException(CANNOT_DECIDE);
        }
    }
}
