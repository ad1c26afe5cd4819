package dev.quorate.core.map;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.Versions;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Connects a host with the maps of the service that it is calling. A host cannot reach a map behind a hand-written wrapper, so the map
 * finds its host through a scoped value. For the service's thread.
 */
public final class ServiceScope {
    private static final ScopedValue<ServiceScope> CURRENT = ScopedValue.newInstance();

    /** Asks the wrappers around a map. */
    @FunctionalInterface
    public interface Wrappers {
        /** Refuses a client that may not watch, page or prove these keys of that map. */
        void requireMayWatch(ServiceMap map, ClientId client, KeyRange range) throws OperationRefusedException;
    }

    private final Wrappers wrappers;
    private final Function<ClientId, Optional<String>> names;
    private final Predicate<ClientId> backupRight;
    private final CallWrites writes = new CallWrites();
    private CallRules rules;

    public ServiceScope(
            Wrappers wrappers, Function<ClientId, Optional<String>> names, Predicate<ClientId> backupRight) {
        this.names = names;
        this.backupRight = backupRight;
        this.wrappers = wrappers;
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
        if (isHosted()) {
            CURRENT.get().writes.add(digest);
        }
    }

    /** The rules of the host that is calling. Other code, such as a client's, gets the newest. */
    public static CallRules rules() {
        return rulesOr(CallRules.newest());
    }

    /** A client's name in the configuration in effect. */
    public static Optional<String> nameOf(ClientId client) {
        return isHosted() ? CURRENT.get().names.apply(client) : Optional.empty();
    }

    /** Whether the configuration in effect lets a client take backups. */
    public static boolean mayBackUp(ClientId client) {
        return isHosted() && CURRENT.get().backupRight.test(client);
    }

    /** False in a unit test. */
    static boolean isHosted() {
        return CURRENT.isBound();
    }

    static CallRules rulesOr(CallRules withoutHost) {
        return isHosted() ? CURRENT.get().rules : withoutHost;
    }

    static void requireWrappersAllow(ServiceMap map, ClientId client, KeyRange range) throws OperationRefusedException {
        if (isHosted() && CURRENT.get().rules.has(Versions.Feature.WRAPPERS_DECIDE)) {
            CURRENT.get().wrappers.requireMayWatch(map, client, range);
        }
    }
}
