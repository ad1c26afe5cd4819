package dev.quorate.core.smr.state;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The progress of each session: replicated state, the same at every correct replica after the same batches. It makes
 * every request execute exactly once and in the order of its session.
 *
 * <p>Bounds: {@code S_c} open and {@code S_c} closed sessions for each client, and no client evicts another's; for the results, see
 * {@link KeptResults}. Not final: tests substitute tables that forget, to check that the fault is detected.
 */
public class SessionTable {
    /** What becomes of a request when its batch executes. */
    public enum Admission {
        /** It is next in its session. */
        EXECUTE,
        /** It is not next in its session: every replica skips it. */
        SKIP,
        /** Its session was evicted, so whether it has executed before cannot be told. */
        EVICTED
    }

    private static final class ClientSessions {
        private final NavigableMap<Long, Session> sessions = new TreeMap<>();
        private long highestEvicted;

        private boolean isEvicted(long id) {
            Session session = sessions.get(id);
            return session == null ? id <= highestEvicted : session.isClosed();
        }

        /** Forgets all but {@code kept} of these sessions, the least recently used first, and returns their ids. */
        private List<Long> trim(Predicate<Session> which, int kept) {
            List<Long> ids = sessions.keySet().stream()
                    .filter(id -> which.test(sessions.get(id)))
                    .toList();
            // By sequence number, then by id: the same choice everywhere. Several go after the limit was lowered.
            List<Long> forgotten = ids.stream()
                    .sorted(Comparator.comparing(id -> sessions.get(id).lastUsed()))
                    .limit(Math.max(0, ids.size() - kept))
                    .toList();
            for (long id : forgotten) {
                sessions.remove(id);
                highestEvicted = Math.max(highestEvicted, id);
            }
            return forgotten;
        }
    }

    /** The batch at {@code at} drops the results of {@code session}. */
    private record Eviction(SequenceNumber at, ClientId client, long session, boolean isSweep) {}

    private static final long STEP = RequestId.SESSION_STEP;

    private final int sessionsPerClient;
    private final NavigableMap<ClientId, ClientSessions> clients = new TreeMap<>();
    private final KeptResults results;
    private final ExpiredResults expired;
    /** Evictions by batches that are not complete. The evicted sessions keep their results until then. */
    private final Deque<Eviction> evictions = new ArrayDeque<>();

    public SessionTable(Limits limits) {
        this.sessionsPerClient = limits.get(Limit.SESSIONS_PER_CLIENT);
        this.results = new KeptResults(limits);
        this.expired = new ExpiredResults(limits);
    }

    /** The only part of the table that is not replicated. */
    public ExpiredResults expired() {
        return expired;
    }

    /** Decides about a request in the batch at {@code at}, and counts it as given to the service if it executes. */
    public Admission schedule(RequestId request, SequenceNumber at) {
        ClientSessions client = clients.computeIfAbsent(request.client(), id -> new ClientSessions());
        Session session = client.sessions.get(request.session());
        if (client.isEvicted(request.session())) {
            return Admission.EVICTED;
        }
        if (session == null) {
            if (request.number() != 1) {
                return Admission.SKIP;
            }
            session = open(request, client, at);
        }
        if (request.number() != session.scheduled() + 1) {
            return Admission.SKIP;
        }
        session.schedule(at);
        return Admission.EXECUTE;
    }

    private Session open(RequestId first, ClientSessions client, SequenceNumber at) {
        if (client.sessions.size() >= sessionsPerClient) {
            client.trim(other -> !other.isClosed(), sessionsPerClient - 1)
                    .forEach(evicted -> evictions.add(new Eviction(at, first.client(), evicted, false)));
        }
        Session session = new Session();
        client.sessions.put(first.session(), session);
        return session;
    }

    /**
     * Closes the session of a request that was just scheduled. The session counts as evicted, and its place is free. Its id is remembered
     * for a while, because forgetting it also bars the lower ids of sessions that are just about to begin.
     *
     * @return what a repetition of the request is answered, too
     */
    public Result close(RequestId last, SequenceNumber at) {
        find(last).close();
        evictions.add(new Eviction(at, last.client(), last.session(), false));
        clients.get(last.client()).trim(Session::isClosed, sessionsPerClient);
        return Result.error(Result.Outcome.SESSION_EVICTED);
    }

    /**
     * Drops the results of the sessions last used before {@code usedBefore}, once the batch at {@code at} is complete. The sessions
     * keep their numbers, so they can go on, and no request executes twice.
     *
     * @return whether any of them has results now; only for reports, since it depends on the service's progress
     */
    public boolean expire(SequenceNumber usedBefore, SequenceNumber at) {
        List<Eviction> idle = new ArrayList<>();
        clients.forEach((client, own) -> own.sessions.forEach((id, session) -> {
            if (!session.isClosed() && usedBefore.isAfter(session.lastUsed())) {
                idle.add(new Eviction(at, client, id, true));
            }
        }));
        evictions.addAll(idle);
        return idle.stream().anyMatch(each -> results.hasSession(each.client(), each.session()));
    }

    /**
     * The service has executed requests: keeps the results. With that, all batches up to {@code at} are complete.
     *
     * @param requests those that were to be executed, of one batch
     * @param answers one for each
     * @param spans the {@linkplain dev.quorate.core.message.Request#span span} of each
     */
    public void complete(SequenceNumber at, List<RequestId> requests, List<Result> answers, List<Integer> spans) {
        for (int i = 0; i < requests.size(); i++) {
            RequestId request = requests.get(i);
            results.add(request, answers.get(i), spans.get(i));
            Session session = find(request);
            if (session != null) {
                session.complete(request.number());
            }
        }
        while (!evictions.isEmpty() && !evictions.peek().at().isAfter(at)) {
            Eviction eviction = evictions.remove();
            Collection<KeptResult> removed = results.removeSession(eviction.client(), eviction.session());
            if (eviction.isSweep()) {
                removed.forEach(expired::add);
            }
        }
    }

    /** The last number of that session that was given to the service; 0 for a session that is not known. */
    public long scheduled(RequestId request) {
        Session session = find(request);
        return session == null ? 0 : session.scheduled();
    }

    /** Whether the session was evicted or closed, or is so old that it must be taken for evicted. */
    public boolean isEvicted(RequestId request) {
        ClientSessions client = clients.get(request.client());
        return client != null && client.isEvicted(request.session());
    }

    /**
     * The lowest id that a new session may use instead of the one in {@code question}: the same, unless a session with a
     * higher one was evicted, or this one was closed.
     */
    public long usableSession(RequestId question) {
        ClientSessions client = clients.get(question.client());
        long behind = client == null ? -1 : client.highestEvicted - question.session();
        long usable = behind < 0 ? question.session() : question.session() + (behind / STEP + 1) * STEP;
        while (client != null && client.sessions.containsKey(usable) && client.isEvicted(usable)) {
            usable += STEP;
        }
        return usable;
    }

    /**
     * What to answer to a request without ordering it: the kept result, or a definite error. Empty if it has not
     * executed yet.
     */
    public Optional<Result> answer(RequestId request) {
        if (isEvicted(request)) {
            return Optional.of(Result.error(Result.Outcome.SESSION_EVICTED));
        }
        Session session = find(request);
        if (session == null || request.number() > session.completed()) {
            return Optional.empty();
        }
        return kept(request).or(() -> Optional.of(Result.error(Result.Outcome.NUMBER_TOO_OLD)));
    }

    /** A request's result while it is kept, even if a batch that is still with the service evicts its session. */
    public Optional<Result> kept(RequestId request) {
        return Optional.ofNullable(results.find(request)).or(() -> expired.find(request));
    }

    /** Notes that this replica has answered a repeat with that result. Not replicated. */
    public void onResent(RequestId request) {
        keptEntry(request).ifPresent(KeptResult::onResent);
    }

    /** Whether that has happened to the result, while it is kept. Does not copy it. */
    public boolean wasResent(RequestId request) {
        return keptEntry(request).filter(KeptResult::wasResent).isPresent();
    }

    private Optional<KeptResult> keptEntry(RequestId request) {
        return Optional.ofNullable(results.entry(request)).or(() -> Optional.ofNullable(expired.entry(request)));
    }

    /** Adds the digest to a request's result. A kept result is hashed only once, however often its client asks. */
    public Answer withDigest(RequestId request, Result result) {
        KeptResult kept = results.entry(request);
        return kept == null ? Answer.whole(result) : kept.withDigest(result);
    }

    private Session find(RequestId request) {
        ClientSessions client = clients.get(request.client());
        return client == null ? null : client.sessions.get(request.session());
    }

    /**
     * The whole table as it is now, equal for equal tables. To be called when every scheduled request is complete.
     *
     * @param first the replica's other bookkeeping, which precedes the table
     */
    Bookkeeping freeze(Bytes first) {
        List<KeptResults.OfClient> kept = results.freeze();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.write(first.unsafeArray());
            out.writeInt(clients.size());
            for (Map.Entry<ClientId, ClientSessions> client : clients.entrySet()) {
                out.writeInt(client.getKey().value());
                out.writeLong(client.getValue().highestEvicted);
                out.writeInt(client.getValue().sessions.size());
                for (Map.Entry<Long, Session> session :
                        client.getValue().sessions.entrySet()) {
                    out.writeLong(session.getKey());
                    out.writeLong(session.getValue().scheduled());
                    out.writeLong(session.getValue().lastUsed().value());
                }
            }
            out.writeInt(kept.size());
        } catch (IOException e) {
            throw new UncheckedIOException("an array cannot fail", e);
        }
        return new Bookkeeping(Bytes.wrap(bytes.toByteArray()), kept);
    }

    /** How many bytes of results the next state does not share with the last one. To be called once at each checkpoint. */
    public long takeNewResultBytes() {
        return results.takeNewBytes();
    }

    /** A new epoch begins with these clients. Nothing that others signed before counts in it, so none of it can execute twice. */
    public void retain(Set<ClientId> admitted) {
        clients.keySet().retainAll(admitted);
        results.retain(admitted);
    }

    /**
     * Replaces the whole table by one that was frozen and written, and that a quorum vouches for.
     *
     * @param large the values of large results
     */
    void decode(Bytes table, InputStream large) {
        clients.clear();
        evictions.clear();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(table.unsafeArray()))) {
            for (int i = in.readInt(); i > 0; i--) {
                ClientSessions client = new ClientSessions();
                clients.put(new ClientId(in.readInt()), client);
                client.highestEvicted = in.readLong();
                for (int j = in.readInt(); j > 0; j--) {
                    client.sessions.put(in.readLong(), new Session(in.readLong(), new SequenceNumber(in.readLong())));
                }
            }
            results.decode(in, large);
        } catch (IOException e) {
            throw new UncheckedIOException("a session table that a quorum vouches for is damaged", e);
        }
    }
}
