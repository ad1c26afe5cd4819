package dev.quorate.junit;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SignedChange;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/** The clients that an open cluster has handed out. Thread-safe. */
final class Clients {
    private final ClusterFiles clusterFiles;
    private final int timeoutMillis;
    private final Queue<BftClient> all = new ConcurrentLinkedQueue<>();
    private final Map<Integer, BftClient> shared = new ConcurrentHashMap<>();

    Clients(ClusterFiles clusterFiles, int timeoutMillis) {
        this.clusterFiles = clusterFiles;
        this.timeoutMillis = timeoutMillis;
    }

    BftClient connect(int id) {
        ClusterConfig config = clusterFiles.config();
        ClusterConfig patient = config.withLimits(config.limits().with(Limit.CLIENT_TIMEOUT, timeoutMillis));
        BftClient client = ClusterFiles.unchecked(() -> clusterFiles.folder().connect(patient, id));
        all.add(client);
        return client;
    }

    BftClient shared(int id) {
        return shared.computeIfAbsent(id, absent -> forgottenWhenClosed(id, connect(id)));
    }

    /** A proxy passes on the default methods of the interface, too. */
    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    private BftClient forgottenWhenClosed(int id, BftClient client) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return proxy == arguments[0];
            } else if (method.getName().equals("close")) {
                shared.remove(id, proxy);
            }
            try {
                return method.invoke(client, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (BftClient)
                Proxy.newProxyInstance(BftClient.class.getClassLoader(), new Class<?>[] {BftClient.class}, handler);
    }

    /** Signs a reconfiguration with the keys in the directory, and submits it as the first client. */
    ClusterConfig change(UnaryOperator<ClusterChange> edit) {
        ClusterConfig inForce = clusterFiles.config();
        ClusterConfig next = edit.apply(ClusterChange.of(inForce)).next();
        try (BftClient client = connect(inForce.clients().get(0).id().value())) {
            return ClusterFiles.unchecked(() -> {
                SignedChange change =
                        SignedChange.of(inForce, next, clusterFiles.folder().signers(inForce));
                ClusterConfig changed = client.change(change, true).join();
                clusterFiles.folder().keep(changed);
                return changed;
            });
        }
    }

    /** Closes all clients so far, so that their calls fail. */
    void closeAll() {
        shared.clear();
        for (BftClient client = all.poll(); client != null; client = all.poll()) {
            client.close();
        }
    }
}
