package dev.quorate.objects;

import dev.quorate.core.wrapper.ForwardingService;

/** Has a {@link LocalClient} run a service in an earlier version than its marks need, as a cluster does before the raise. */
public final class AtVersion extends ForwardingService {
    private transient int version;

    public AtVersion(int version, ObjectService service) {
        super(service);
        this.version = version;
    }

    /** Migrates to the next version. */
    public void raise() throws Exception {
        migrateToVersion(++version);
    }

    @Override
    public int newestServiceVersion() {
        return version;
    }
}
