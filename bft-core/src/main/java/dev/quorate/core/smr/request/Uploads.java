package dev.quorate.core.smr.request;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The replica's half of the flow control for answers (docs/internals/large-answers.md). Every result, fast read and watch report leaves
 * through here. A large answer that exceeds its session's {@link Credit} is held and offered, and the client fetches the parts that it
 * still wants. Sessions of earlier releases grant no credit, and get every answer at once.
 *
 * <p>Bounds: {@value #HELD_BYTES} bytes of answers, or four of the largest size. Beyond that, the client that has most loses its newest.
 * An answer is dropped {@code clientTimeoutMillis} after its last use. Each client has credits for {@code 2 * S_c} sessions.
 */
public final class Uploads {
    static final int HELD_BYTES = 32 << 20;

    private static final class Session {
        private long credit;

        /** The latest request whose result was sent or offered; null before the first. */
        private RequestId lastResult;

        /** A result up to the latest may still be in transit, and only the client can tell. */
        private boolean tryCharge(RequestId call, boolean isResult, int length) {
            boolean mayBeRepeat = isResult
                    && lastResult != null
                    && lastResult.session() == call.session()
                    && call.number() <= lastResult.number();
            lastResult = isResult && !mayBeRepeat ? call : lastResult;
            if (mayBeRepeat || credit < length) {
                return false;
            }
            credit -= length;
            return true;
        }
    }

    private static final class Client {
        /** By the session's name, the least recently used first. */
        private final SequencedMap<Long, Session> sessions = new LinkedHashMap<>(4, 0.75f, true);

        /** By serial number. */
        private final NavigableMap<Long, Upload> uploads = new TreeMap<>();

        private long bytes;
    }

    private final ReplicaId self;
    private final Sealer sealer;
    private final Effects effects;
    private final long maxBytes;
    private final int creditsPerClient;
    private final long lifeTicks;
    private final long staleTicks;
    private final UploadSlots slots;
    private final Map<ClientId, Client> clients = new TreeMap<>();
    private final Map<HeldAnswer, Upload> held = new LinkedHashMap<>();

    private long bytes;
    private long lastSerial;

    public Uploads(ReplicaId self, Limits limits, Sealer sealer, Effects effects) {
        this.self = self;
        this.sealer = sealer;
        this.effects = effects;
        this.maxBytes = Math.max(HELD_BYTES, 4L * HeldAnswer.maxBytes(limits));
        this.creditsPerClient = 2 * limits.get(Limit.SESSIONS_PER_CLIENT);
        this.lifeTicks = 1 + limits.ticks(Limit.CLIENT_TIMEOUT);
        this.staleTicks = 4 * limits.ticks(Limit.CLIENT_RETRY);
        this.slots = new UploadSlots(limits, this::sendPart);
    }

    public void onCredit(RequestId question, Credit credit) {
        session(question.client(), RequestId.sessionName(question.session())).credit = credit.bytes();
    }

    private Session session(ClientId client, long name) {
        SequencedMap<Long, Session> sessions = clients.computeIfAbsent(client, first -> new Client()).sessions;
        Session session = sessions.computeIfAbsent(name, first -> new Session());
        if (sessions.size() > creditsPerClient) {
            sessions.pollFirstEntry();
        }
        return session;
    }

    public List<Carryover.Credit> carryover() {
        List<Carryover.Credit> carried = new ArrayList<>();
        clients.forEach((id, client) -> client.sessions.forEach((name, session) ->
                carried.add(new Carryover.Credit(id, name, session.credit, Optional.ofNullable(session.lastResult)))));
        return carried;
    }

    public void inherit(Carryover.Credit carried) {
        Session session = session(carried.client(), carried.session());
        session.credit = carried.bytes();
        session.lastResult = carried.lastResult().orElse(null);
    }

    /** Sends or offers the answer to a call. */
    public void send(RequestId call, ReplicaMessage message) {
        sendOrOffer(call, sealer.seal(message));
    }

    /**
     * Sends or offers a result. An offer is followed by the result's digest, because the client's quorum should not wait for a transfer.
     *
     * @param digestOnly makes the same message with the digest in place of the result
     */
    void send(RequestId call, ReplicaMessage message, Supplier<ReplicaMessage> digestOnly) {
        Verified<ReplicaMessage> answer = sealer.seal(message);
        if (!trySendWhole(call, answer)) {
            Verified<ReplicaMessage> summary = sealer.seal(digestOnly.get());
            offer(call, answer, Digest.sha256(summary.frame())); // As distinct as the answer, and cheaper to hash.
            sendOrOffer(call, summary);
        }
    }

    private void sendOrOffer(RequestId call, Verified<ReplicaMessage> answer) {
        if (!trySendWhole(call, answer)) {
            offer(call, answer, Digest.sha256(answer.frame()));
        }
    }

    private boolean trySendWhole(RequestId call, Verified<ReplicaMessage> answer) {
        int length = answer.frame().length();
        boolean fits = !Credit.isNeeded(call, length) || tryCharge(call, answer.message() instanceof Reply, length);
        if (fits) {
            effects.add(new Effect.SendToClient(call.client(), call.session(), answer));
        }
        return fits;
    }

    private boolean tryCharge(RequestId call, boolean isResult, int length) {
        Client client = clients.get(call.client());
        Session session = client == null ? null : client.sessions.get(RequestId.sessionName(call.session()));
        return session == null || session.tryCharge(call, isResult, length);
    }

    private boolean makeRoom(HeldAnswer name) {
        Client client = clients.get(name.call().client());
        while (bytes + name.bytes() > maxBytes) {
            Client largest = Collections.max(clients.values(), Comparator.comparingLong(other -> other.bytes));
            Optional<Upload> stale = client.uploads.values().stream()
                    .findFirst()
                    .filter(oldest -> oldest.idleTicks > staleTicks
                            && oldest.name.call().session() != name.call().session());
            if (largest.bytes > client.bytes + name.bytes() + Limits.RESULT_OVERHEAD) {
                withdraw(largest.uploads.lastEntry().getValue().name);
            } else if (stale.isPresent()) {
                withdraw(stale.get().name); // Its session has probably died.
            } else {
                return false;
            }
        }
        return true;
    }

    private void offer(RequestId call, Verified<ReplicaMessage> answer, Digest digest) {
        Bytes frame = answer.frame();
        HeldAnswer name = new HeldAnswer(answer.message().type(), call, digest, frame.length());
        if (!held.containsKey(name)) {
            if (!makeRoom(name)) {
                return;
            }
            Upload upload = new Upload(name, frame, ++lastSerial);
            Client client = clients.get(call.client());
            held.put(name, upload);
            client.uploads.put(upload.serial, upload);
            client.bytes += name.bytes();
            bytes += name.bytes();
        }
        effects.add(new Effect.SendToClient(
                call.client(), call.session(), answer, sealer.seal(AnswerPart.offer(self, name))));
    }

    public void onFetch(FetchAnswer fetch) {
        Upload upload = held.get(fetch.answer());
        if (fetch.length() == 0) {
            drop(fetch.answer());
        } else if (upload == null || upload.isExhausted()) {
            withdraw(fetch.answer());
        } else {
            upload.idleTicks = 0;
            if (fetch.millisLeft() == 0) {
                sendPart(upload, fetch);
            } else {
                slots.onFetch(upload, fetch);
            }
        }
    }

    private void sendPart(Upload upload, FetchAnswer fetch) {
        emit(new AnswerPart(self, upload.name, fetch.offset(), upload.read(fetch.offset(), fetch.length())));
    }

    private void withdraw(HeldAnswer name) {
        drop(name);
        emit(AnswerPart.withdrawal(self, name));
    }

    private void emit(AnswerPart part) {
        RequestId call = part.answer().call();
        effects.add(new Effect.SendToClient(call.client(), call.session(), sealer.seal(part)));
    }

    private void drop(HeldAnswer name) {
        Upload upload = held.remove(name);
        if (upload != null) {
            Client client = clients.get(upload.client());
            client.uploads.remove(upload.serial);
            client.bytes -= name.bytes();
            bytes -= name.bytes();
            slots.remove(upload);
        }
    }

    /** A status interval has passed. */
    public void onTick() {
        for (Upload upload : List.copyOf(held.values())) {
            if (++upload.idleTicks > lifeTicks) {
                drop(upload.name);
            }
        }
        slots.onTick();
    }
}
