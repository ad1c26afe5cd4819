package dev.quorate.objects.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Entries;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.call.Methods;
import dev.quorate.objects.codec.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The call behind {@link Entries#read} and {@link Entries#prove}. It makes a {@link WatchRule} part of a result, which older rules may not be fit for. So raising
 * the level leaves {@link Limit#MAX_PAGE_ENTRIES} at 0.
 *
 * <pre>
 * call    ID, from, to, cursor, limit
 * reply   whether more entries follow; then a key and a value for each entry, as they are stored
 * </pre>
 *
 * <p>A client that may not watch the range gets an empty page, as for a collection that is empty or does not exist. So replicas agree
 * while only some of them have the code for a new collection. The client learns the reason from a watch, which is not ordered.
 *
 * @param range what the {@link WatchRule} judges, on every page
 * @param cursor the last key of the page before, as it is in the map; empty for the first page
 * @param usesBackupRight whether the client's right to take backups decides, and no rule. Such a read has an id of its own, and no receipt
 */
public record PageRead(KeyRange range, Bytes cursor, int limit, boolean usesBackupRight) {
    /** Stands where a {@link Call} has its id. */
    private static final long ID = 0x4547415054524f51L;

    private static final long ID_BY_BACKUP_RIGHT = 0x4e41435354524f51L;

    /** The refusal of a receipt for an empty page that may stand for a forbidden one. It is a result, so it must not change. */
    public static final String NOT_CERTIFIED =
            "The collection is empty, or this client may not read these keys: ask a method for the receipt";

    private static final int MAX_BYTES = 256 << 10;

    /** The lengths of a key and its value take no more. */
    private static final int FRAMING_BYTES = 8;

    /** The stored entries of a page. */
    public record Reply(List<StateMap.Entry> entries, boolean hasMore) {
        public static final Reply EMPTY = new Reply(List.of(), false);

        /** The cursor for the next page; empty after the last one. */
        public Optional<Bytes> next() {
            return hasMore ? Optional.of(entries.getLast().key()) : Optional.empty();
        }

        public List<Bytes> values() {
            return entries.stream().map(StateMap.Entry::value).toList();
        }

        public byte[] encode() {
            return Codec.bytesOf(out -> {
                out.writeBoolNoTag(hasMore);
                for (StateMap.Entry entry : entries) {
                    out.writeByteArrayNoTag(entry.key().unsafeArray());
                    out.writeByteArrayNoTag(entry.value().unsafeArray());
                }
            });
        }

        public static Reply decode(byte[] answer) {
            CodedInputStream in = CodedInputStream.newInstance(answer);
            try {
                boolean hasMore = in.readBool();
                List<StateMap.Entry> entries = new ArrayList<>();
                while (!in.isAtEnd()) {
                    entries.add(new StateMap.Entry(bytes(in), bytes(in)));
                }
                return new Reply(entries, hasMore);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public PageRead {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1");
        } else if (!cursor.isEmpty() && (cursor.length() > StateMap.MAX_KEY_BYTES || !range.contains(cursor))) {
            throw new IllegalArgumentException(
                    "the cursor is not one of these keys: ask for the same keys on every page");
        }
    }

    public PageRead(KeyRange range, Bytes cursor, int limit) {
        this(range, cursor, limit, false);
    }

    private static Bytes bytes(CodedInputStream in) throws IOException {
        return Bytes.wrap(in.readByteArray());
    }

    public byte[] encode() {
        return Codec.bytesOf(out -> {
            out.writeFixed64NoTag(usesBackupRight ? ID_BY_BACKUP_RIGHT : ID);
            out.writeByteArrayNoTag(range.from().unsafeArray());
            out.writeByteArrayNoTag(range.to().orElseThrow().unsafeArray());
            out.writeByteArrayNoTag(cursor.unsafeArray());
            out.writeUInt32NoTag(limit);
        });
    }

    private Bytes firstKey() {
        return cursor.isEmpty() ? range.from() : Layout.successor(cursor);
    }

    // --- at a replica

    /** Empty for any other operation. A malformed read is then refused like an unknown method. */
    public static Optional<PageRead> of(Operation operation) {
        CallRules rules = operation.rules();
        return decode(operation.bytes())
                .filter(read -> read.usesBackupRight
                        ? rules.has(Versions.Feature.SCANS_BY_BACKUP_RIGHT)
                        : rules.limits().get(Limit.MAX_PAGE_ENTRIES) > 0);
    }

    private static Optional<PageRead> decode(Bytes operation) {
        byte[] given = operation.unsafeArray();
        CodedInputStream in = CodedInputStream.newInstance(given);
        try {
            long id = in.readFixed64();
            if (id != ID && id != ID_BY_BACKUP_RIGHT) {
                return Optional.empty();
            }
            return Optional.of(new PageRead(
                            new KeyRange(bytes(in), Optional.of(bytes(in))), bytes(in), in.readUInt32(), id != ID))
                    .filter(read -> Arrays.equals(read.encode(), given));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** A page has at least one entry. Beyond that, it stays well within the limits on a call and its result. */
    public Reply answer(StateMap state, Limits limits) {
        int most = share(
                limits,
                Limit.MAX_CALL_READS,
                usesBackupRight ? limit : Math.min(limit, limits.get(Limit.MAX_PAGE_ENTRIES)));
        long bytesLeft = share(limits, Limit.MAX_CALL_READ_BYTES, share(limits, Limit.MAX_RESULT_BYTES, MAX_BYTES));
        List<StateMap.Entry> page = new ArrayList<>();
        for (StateMap.Entry entry : state.range(firstKey(), range.to())) {
            bytesLeft -= entry.key().length() + entry.value().length() + FRAMING_BYTES;
            if (!page.isEmpty() && (page.size() >= most || bytesLeft < 0)) {
                return new Reply(page, true);
            }
            page.add(entry);
        }
        return new Reply(page, false);
    }

    /** The client could get the same entries from a backup, so neither rules nor wrappers are asked. */
    public Reply answerByBackupRight(Operation operation, StateMap state) throws OperationRefusedException {
        if (!ServiceScope.mayBackUp(operation.client())
                || operation.needsReceipt()
                || !Layout.isWithinACollection(range)) {
            throw new OperationRefusedException(
                    "This read needs the right to take backups and the keys of one collection, and has no receipt");
        }
        return answer(state, operation.rules().limits());
    }

    /** From level 9, refuses an entry that would not fit into a page by itself, and so could be neither read nor proved. */
    static void requireFit(Bytes key, Bytes value) {
        CallRules rules = ServiceScope.rules();
        int bytes = 1 + key.length() + value.length() + FRAMING_BYTES;
        if (bytes > rules.maxResultBytes() && rules.has(Versions.Feature.EXACT_VALUES)) {
            throw new UnfitException("an entry takes " + bytes + " bytes in a page, but a result may have "
                    + rules.maxResultBytes() + ": split the value, or raise maxResultBytes");
        }
    }

    private static int share(Limits limits, Limit limit, int wanted) {
        return limits.get(limit) == 0 ? wanted : Math.min(wanted, limits.get(limit) / 4);
    }

    // --- at a client

    public CompletableFuture<Reply> send(BftClient client) {
        return read(client)
                .thenCompose(reply ->
                        reply.entries().isEmpty() && !usesBackupRight ? confirmEmpty(client) : completedFuture(reply));
    }

    private CompletableFuture<Reply> read(BftClient client) {
        return client.read(encode()).exceptionallyCompose(PageRead::explained).thenApply(Reply::decode);
    }

    /** An empty page counts only if the client may watch the range both before and after it. */
    private CompletableFuture<Reply> confirmEmpty(BftClient client) {
        return client.watch(range)
                .thenCompose(allowed -> read(client))
                .thenCompose(reply -> reply.entries().isEmpty()
                        ? client.watch(range).thenApply(allowed -> reply)
                        : completedFuture(reply));
    }

    /** Gets a receipt for this page. The future fails if the replicas refuse the read. */
    public CompletableFuture<Receipt> certify(BftClient client) {
        return Receipt.asProof(client, encode())
                .exceptionallyCompose(failure -> says(failure, NOT_CERTIFIED)
                        // The watch fails with the reason if the client may not read the keys.
                        ? client.watch(range)
                                .thenCompose(
                                        allowed -> refused(
                                                "An empty collection has no proofs: get a receipt for a method that reads it, with Receipt.collecting"))
                        : explained(failure));
    }

    private static <T> CompletableFuture<T> explained(Throwable failure) {
        return says(failure, Methods.NO_SUCH_METHOD) || says(failure, Methods.NOT_READ)
                ? refused(
                        "Reading or proving entries needs the limit maxPageEntries: have the administrators run 'limits set DIR maxPageEntries=10000'")
                : CompletableFuture.failedFuture(failure);
    }

    private static boolean says(Throwable failure, String refusal) {
        return String.valueOf(failure.getMessage()).contains(refusal);
    }

    private static <T> CompletableFuture<T> refused(String reason) {
        return CompletableFuture.failedFuture(InvocationException.refused(reason.getBytes(UTF_8)));
    }

    // --- at a checker

    /** What a verified call shows of the map; empty unless it has read a page. */
    public static Optional<ProvenEntries> provenBy(ExecutedCall call) {
        try {
            return decode(call.operation())
                    .filter(read -> !read.usesBackupRight
                            && call.outcome() == CallKey.Outcome.Kind.RETURNED
                            && Layout.isWithinACollection(read.range))
                    .map(read -> read.proven(call, Reply.decode(call.value().toArray())));
        } catch (UncheckedIOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty(); // No key is left after the cursor, or another kind of service has replied.
        }
    }

    private ProvenEntries proven(ExecutedCall call, Reply reply) {
        ProofQuery query = new ProofQuery(firstKey(), range.to(), limit);
        return new ProvenEntries(
                call.epoch(),
                call.position(),
                query,
                reply.entries(),
                reply.next().map(query::after),
                Bytes.EMPTY,
                call.serviceVersion());
    }
}
