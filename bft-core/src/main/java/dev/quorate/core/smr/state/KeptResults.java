package dev.quorate.core.smr.state;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The most recent results, for clients that ask again: replicated state. It changes only when a batch is complete,
 * based only on that batch, and so it is the same at every correct replica after the same batches, however much more
 * each has given the service already.
 *
 * <p>Bounds: {@code W_c} results for each session, and {@link Limit#KEPT_RESULT_BYTES} in all. Where that is not
 * enough, the client that takes most of it loses its oldest result: a client that takes no more than an equal share
 * loses nothing to others.
 */
final class KeptResults {
    private static final int CLIENT_HEADER_BYTES = 2 * Integer.BYTES;
    /** Holds any one result's entry in the table. */
    private static final int BUFFER_BYTES = 2 * KeptResult.LARGE_BYTES;

    /**
     * What is kept for one client at one moment, in the order in which it was executed. Every checkpoint encodes all results, so the
     * totals are kept here to spare further passes over them.
     */
    record OfClient(ClientId id, List<KeptResult> results, int encodedLength, boolean hasLarge) {
        void encode(DataOutputStream out) throws IOException {
            ByteBuffer buffer = ByteBuffer.allocate(Math.min(encodedLength, BUFFER_BYTES));
            buffer.putInt(id.value()).putInt(results.size());
            for (KeptResult kept : results) {
                if (kept.encodedLength() > buffer.remaining()) {
                    out.write(buffer.array(), 0, buffer.position());
                    buffer.clear();
                }
                kept.encode(buffer);
            }
            out.write(buffer.array(), 0, buffer.position());
        }

        List<SnapshotPart> large() {
            if (!hasLarge) {
                return List.of();
            }
            return results.stream()
                    .filter(KeptResult::isLarge)
                    .flatMap(kept -> kept.parts().stream())
                    .toList();
        }
    }

    private static final class Client {
        private final ClientId id;
        private final NavigableMap<Long, NavigableMap<Long, KeptResult>> sessions = new TreeMap<>();
        private final Map<Long, KeptResult> byOrder = new LinkedHashMap<>();
        private long bytes;
        private int encodedLength = CLIENT_HEADER_BYTES;
        private int largeResults;

        /** The bytes by which it is sorted among the others; -1 if it is not among them. */
        private long sortedBy = -1;
        /** Null if it has changed since it was frozen last. */
        private OfClient frozen;

        private Client(ClientId id) {
            this.id = id;
        }
    }

    private final int perSession;
    private final long maxBytes;
    private final NavigableMap<ClientId, Client> clients = new TreeMap<>();
    /** The clients that have kept results, the largest last. */
    private final NavigableSet<Client> byBytes = new TreeSet<>(
            Comparator.comparingLong((Client client) -> client.sortedBy).thenComparing(client -> client.id));

    private long bytes;
    private long executed;

    /** The order of the first result since the last state. */
    private long firstNew;

    /** The bytes of the large results from there on. */
    private long newBytes;

    /** The bytes of all small results. Each state has its own copy of them. */
    private long smallBytes;

    KeptResults(Limits limits) {
        this.perSession = limits.get(Limit.REQUESTS_PER_SESSION);
        this.maxBytes = limits.get(Limit.KEPT_RESULT_BYTES);
    }

    /** Null if it is not kept. */
    Result find(RequestId request) {
        KeptResult kept = entry(request);
        return kept == null ? null : kept.result();
    }

    boolean has(RequestId request) {
        return entry(request) != null;
    }

    /** Null if it is not kept. */
    KeptResult entry(RequestId request) {
        Client client = clients.get(request.client());
        NavigableMap<Long, KeptResult> ofSession = client == null ? null : client.sessions.get(request.session());
        return ofSession == null ? null : ofSession.get(request.number());
    }

    /** The next request has executed, with this {@linkplain dev.quorate.core.message.Request#span span}. */
    void add(RequestId request, Result result, int span) {
        int needed = span == 0 ? perSession : Math.min(span, perSession);
        Client client = clients.computeIfAbsent(request.client(), Client::new);
        NavigableMap<Long, KeptResult> ofSession =
                client.sessions.computeIfAbsent(request.session(), session -> new TreeMap<>());
        while (!ofSession.isEmpty() && ofSession.firstKey() <= request.number() - needed) {
            forget(client, ofSession.pollFirstEntry().getValue());
        }
        KeptResult kept = new KeptResult(request, executed++, result);
        KeptResult replaced = ofSession.put(request.number(), kept);
        if (replaced != null) {
            forget(client, replaced);
        }
        client.byOrder.put(kept.order(), kept);
        count(client, kept, 1);
        sortAgain(client);
        // A statement of the largest result may exceed the limit. Keep the statement if no other result is left.
        while (bytes > maxBytes && !(result.outcome() == Result.Outcome.STATED && bytes == kept.bytes())) {
            remove(byBytes.last().byOrder.values().iterator().next().request());
        }
    }

    boolean hasSession(ClientId of, long session) {
        return clients.containsKey(of) && clients.get(of).sessions.containsKey(session);
    }

    /** Drops the results of a session, and returns them. */
    Collection<KeptResult> removeSession(ClientId of, long session) {
        if (!hasSession(of, session)) {
            return List.of();
        }
        Client client = clients.get(of);
        Collection<KeptResult> removed = client.sessions.remove(session).values();
        removed.forEach(kept -> forget(client, kept));
        sortAgain(client);
        return removed;
    }

    /** Drops the results of all other clients. */
    void retain(Set<ClientId> admitted) {
        for (Client client : List.copyOf(clients.values())) {
            if (!admitted.contains(client.id)) {
                List.copyOf(client.sessions.keySet()).forEach(session -> removeSession(client.id, session));
            }
        }
    }

    void remove(RequestId request) {
        if (!has(request)) {
            return;
        }
        Client client = clients.get(request.client());
        client.sessions.computeIfPresent(request.session(), (session, results) -> {
            forget(client, results.remove(request.number()));
            return results.isEmpty() ? null : results;
        });
        sortAgain(client);
    }

    /** The result has left its session. */
    private void forget(Client client, KeptResult kept) {
        client.byOrder.remove(kept.order());
        count(client, kept, -1);
    }

    /** Usually a result replaces one of the same size, and the client keeps its place. */
    private void sortAgain(Client client) {
        if (client.byOrder.isEmpty()) {
            byBytes.remove(client);
            clients.remove(client.id);
        } else if (client.sortedBy != client.bytes) {
            byBytes.remove(client);
            client.sortedBy = client.bytes;
            byBytes.add(client);
        }
    }

    /** @param sign 1 for a result that is added, -1 for one that is removed */
    private void count(Client client, KeptResult kept, int sign) {
        long by = sign * kept.bytes();
        if (!kept.isLarge()) {
            smallBytes += by;
        } else if (kept.order() >= firstNew) {
            newBytes += by;
        }
        client.frozen = null;
        client.bytes += by;
        client.encodedLength += sign * kept.encodedLength();
        client.largeResults += kept.isLarge() ? sign : 0;
        bytes += by;
    }

    /** How many bytes a state that is written now does not share with the one at the last call. */
    long takeNewBytes() {
        long taken = newBytes + smallBytes;
        newBytes = 0;
        firstNew = executed;
        return taken;
    }

    /** Each client's current results; equal contents give equal lists. Copies only clients that have changed. */
    List<OfClient> freeze() {
        List<OfClient> all = new ArrayList<>(clients.size());
        for (Client client : clients.values()) {
            if (client.frozen == null) {
                client.frozen = new OfClient(
                        client.id, List.copyOf(client.byOrder.values()), client.encodedLength, client.largeResults > 0);
            }
            all.add(client.frozen);
        }
        return all;
    }

    /** Replaces all results with encoded ones: the number of clients, then each client. */
    void decode(DataInputStream in, InputStream large) throws IOException {
        clients.clear();
        byBytes.clear();
        bytes = 0;
        smallBytes = 0;
        for (int i = in.readInt(); i > 0; i--) {
            ClientId client = new ClientId(in.readInt());
            for (int j = in.readInt(); j > 0; j--) {
                RequestId request = new RequestId(client, in.readLong(), in.readLong());
                add(request, KeptResult.decode(in, large), 0);
            }
        }
        takeNewBytes();
    }
}
