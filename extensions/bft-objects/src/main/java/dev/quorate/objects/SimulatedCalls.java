package dev.quorate.objects;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.core.service.KeySupport;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.hosting.HostedObjects;
import dev.quorate.objects.table.Layout;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Carries out a {@link Workload} at a simulated service. The simulator's clients may be few, faulty or cut off, so the service sets
 * itself up at its first operation, and a drawn call ends with the id of its client.
 */
record SimulatedCalls(ObjectService service, RestoredTwin twin, Workload<?> workload) {
    private static final Bytes MARK = Bytes.fromHex("9d41c7e25b08f36a");
    private static final int TRAILER_BYTES = Integer.BYTES + MARK.length();

    static byte[] withClient(byte[] call, int client) {
        return ByteBuffer.allocate(call.length + TRAILER_BYTES)
                .put(call)
                .putInt(new ClientId(client).value())
                .put(MARK.unsafeBuffer())
                .array();
    }

    /** The call that a drawn operation makes; empty if it is refused. */
    static Optional<Call> callOf(HostedObjects objects, Bytes operation) {
        return objects.call(withoutClient(operation));
    }

    private static Bytes withoutClient(Bytes call) {
        return hasClient(call) ? Bytes.wrap(call.unsafeArray(), 0, call.length() - TRAILER_BYTES) : call;
    }

    private static boolean hasClient(Bytes call) {
        return call.length() > TRAILER_BYTES && call.last(MARK.length()).equals(MARK);
    }

    private static ClientId clientOf(Operation sent) {
        return hasClient(sent.asSent())
                ? new ClientId(sent.asSent().last(TRAILER_BYTES).unsafeBuffer().getInt())
                : sent.client();
    }

    byte[] execute(Operation sent) throws Exception {
        if (needsSetUp()) {
            KeySupport.requireKeyKept(sent); // The calls of the set-up do not replace this one.
            setUp(workload, sent);
        }
        return twin.execute(
                hasClient(sent.asSent())
                        ? ordered(sent, clientOf(sent), withoutClient(sent.asSent()), 0)
                        : named(sent, sent));
    }

    Operation fastRead(Operation sent) {
        if (needsSetUp()) {
            throw new UnsupportedOperationException("only an ordered call sets the service up");
        }
        return named(Operation.ofFastRead(clientOf(sent), sent.sequenceNumber(), withoutClient(sent.asSent())), sent);
    }

    private boolean needsSetUp() {
        return workload.setUp.isPresent() && service.state().get(Layout.SET_UP).isEmpty();
    }

    private <T> void setUp(Workload<T> own, Operation first) throws Exception {
        service.serviceMap().keepBooks(first.sequenceNumber(), map -> map.put(Layout.SET_UP, Bytes.EMPTY));
        service.objects().noteUseOf(service.state());
        int[] calls = {0};
        try {
            own.setUp
                    .orElseThrow()
                    .run(id -> ObjectClient.of(
                            own.type,
                            new Direct(call -> LocalClient.answer(() ->
                                    twin.execute(ordered(first, new ClientId(id), Bytes.wrap(call), ++calls[0]))))));
        } catch (Exception e) {
            service.serviceMap()
                    .afterOperation(first.sequenceNumber()); // Throws if a simulated fault of the disk is to blame.
            throw new UncontainedError("Call " + calls[0] + " of the workload's setUp threw " + e, e);
        }
    }

    private Operation ordered(Operation sent, ClientId client, Bytes call, int index) {
        byte[] seed = new byte[Long.BYTES];
        sent.random().nextBytes(seed);
        AgreedValues agreed = new AgreedValues(sent.time(), Bytes.wrap(seed), sent.prediction());
        return named(
                Operation.of(client, sent.sequenceNumber(), call, sent.rules()).inBatch(agreed, index), sent);
    }

    private Operation named(Operation call, Operation sent) {
        return call.withRules(sent.rules())
                .withServiceVersion(sent.serviceVersion())
                .withClientName(
                        workload.names.stream().skip(call.client().value()).findFirst());
    }

    /** A client that hands its calls to a function. */
    record Direct(Function<byte[], CompletableFuture<byte[]>> calls) implements BftClient {
        @Override
        public CompletableFuture<byte[]> invoke(byte[] operation) {
            return calls.apply(operation);
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] operation) {
            return calls.apply(operation);
        }

        @Override
        public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
            return Map.of();
        }

        @Override
        public void close() {}
    }
}
