package dev.quorate.objects.codec;

import dev.quorate.core.BftClient;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.objects.UnfitException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the components whose values this process has dropped, because its records are older than the cluster's. Any record that
 * it sends afterwards may be an edited copy, which would erase that value. Thread-safe.
 */
public final class Losses {
    private static final ScopedValue<BftClient> CLIENT = ScopedValue.newInstance();

    /** By cluster, because a process may read through one client and write through another. */
    private static final Map<Object, Set<Loss>> BY_CLUSTER = new ConcurrentHashMap<>();

    private record Loss(String record, String component) {}

    private Losses() {}

    /** Runs code that encodes values for a client, or decodes its results. */
    public static <T, X extends Throwable> T through(BftClient client, ScopedValue.CallableOp<T, X> code) throws X {
        return ScopedValue.where(CLIENT, client).call(code);
    }

    static void onDropped(String record, String component) {
        if (CLIENT.isBound()) {
            BY_CLUSTER
                    .computeIfAbsent(cluster(), _ -> ConcurrentHashMap.newKeySet())
                    .add(new Loss(record, component));
        }
    }

    /** Throws an {@link UnfitException} if one of these types has a record that lacks a dropped component. */
    public static void requireNoneIn(List<? extends Codec<?>> sent) {
        if (!BY_CLUSTER.isEmpty() && CLIENT.isBound()) {
            for (Loss loss : BY_CLUSTER.getOrDefault(cluster(), Set.of())) {
                sent.forEach(codec -> requireAbsent(loss, Shape.of(codec)));
            }
        }
    }

    private static void requireAbsent(Loss loss, Shape sent) {
        if (sent.kind() == Shape.Kind.RECORD
                && sent.name().equals(loss.record())
                && !sent.labels().contains(loss.component())) {
            throw new UnfitException("Nothing was sent: this client has read a " + loss.record()
                    + " without its component " + loss.component() + ", and could erase that. Upgrade the client");
        }
        sent.parts().forEach(part -> requireAbsent(loss, part));
    }

    private static Object cluster() {
        try {
            return CLIENT.get().cluster().clusterId();
        } catch (RuntimeException e) {
            // A client for unit tests has no cluster, and a mock may have no hashCode.
            return System.identityHashCode(ClientView.unwrap(CLIENT.get()));
        }
    }
}
