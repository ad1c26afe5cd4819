package dev.quorate.core.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapService;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.core.wrapper.ServiceWrapper;

/** Asks every wrapper between a host's service and a map. One that cannot be asked refuses, since it may be a filter. */
public record WrapperChain(ReplicatedService outermost) implements ServiceScope.Wrappers {
    // These texts are replicated results, so they must not change.
    private static final String FORBIDDEN =
            "The service's wrapper does not let this client watch, page or prove these keys";
    private static final String CANNOT_DECIDE =
            "The service's wrapper cannot decide who may page and prove. Let it extend ServiceWrapper, and override mayWatch";

    @Override
    public void requireMayWatch(ServiceMap map, ClientId client, KeyRange range) throws OperationRefusedException {
        ReplicatedService layer = outermost;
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
