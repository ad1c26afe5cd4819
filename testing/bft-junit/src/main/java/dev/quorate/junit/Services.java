package dev.quorate.junit;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Creates a cluster's services. The one that was asked for its version goes to the first replica, since a test may count them. */
final class Services implements Supplier<ReplicatedService> {
    private final Supplier<? extends ReplicatedService> factory;
    private final AtomicReference<ReplicatedService> unused = new AtomicReference<>();

    Services(Supplier<? extends ReplicatedService> factory) {
        this.factory = factory;
    }

    Versions newestVersions() {
        unused.set(factory.get());
        return Versions.newest(unused.get());
    }

    @Override
    public ReplicatedService get() {
        return Objects.requireNonNullElseGet(unused.getAndSet(null), factory);
    }
}
