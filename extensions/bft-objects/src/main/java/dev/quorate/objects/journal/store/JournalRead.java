package dev.quorate.objects.journal.store;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.journal.Journal;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The call behind {@link Journal#read}. An entry may be larger than a result, and then takes several calls.
 *
 * <pre>
 * call    ID, from, offset (8 each)
 * reply   the number of its first entry, the journal's next number (8 each); entries, or a part of one
 * entry   the lengths of the two parts of {@link EntryBytes} (8 each); these parts
 * </pre>
 *
 * @param offset how many bytes of the entry {@code from} the client has already
 */
public record JournalRead(long from, long offset) {
    /** Stands where other calls have their id. */
    private static final long ID = 0x514f52544a524e4cL;

    private static final int CALL_BYTES = 3 * Long.BYTES;
    private static final int PAGE_BYTES = 256 << 10;

    /** Empty for any other operation. */
    public static Optional<JournalRead> of(Bytes operation) {
        ByteBuffer in = operation.unsafeBuffer();
        return operation.length() == CALL_BYTES && in.getLong() == ID
                ? Optional.of(new JournalRead(in.getLong(), in.getLong()))
                        .filter(read -> read.from >= 0 && read.offset >= 0)
                : Optional.empty();
    }

    /** At a replica. A page ends where the chain begins, because exports sign earlier entries page by page. */
    public byte[] answer(JournalStore store, int maxResultBytes) {
        long start = Math.max(from, store.first());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(JournalStore.longs(start, store.next()).unsafeArray());
        for (long number = start;
                number < store.next() && store.isChained(number) == store.isChained(start);
                number++) {
            EntryBytes entry = store.get(number);
            Bytes lengths =
                    JournalStore.longs(entry.shared().length(), entry.own().length());
            byte[] bytes = EntryBytes.join(EntryBytes.join(lengths, entry.shared()), entry.own())
                    .unsafeArray();
            if (number > start && out.size() + bytes.length > Math.min(PAGE_BYTES, maxResultBytes)) {
                break;
            }
            int skipped = number == from ? (int) Math.min(offset, bytes.length) : 0;
            out.write(bytes, skipped, Math.min(bytes.length - skipped, Math.max(1, maxResultBytes - out.size())));
        }
        return out.toByteArray();
    }

    /** At a client. */
    public static CompletableFuture<Journal.Page> page(BftClient client, long from) {
        return page(client, new PageAssembler(from));
    }

    public static CompletableFuture<Journal.Page> page(BftClient client, PageAssembler assembler) {
        return client.read(assembler.nextCall().unsafeArray())
                .exceptionallyCompose(JournalRead::explained)
                .thenCompose(reply -> assembler
                        .add(Bytes.wrap(reply))
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> page(client, assembler)));
    }

    /** Makes one page of the replies to one or more calls, whether they come from replicas or from receipts. */
    public static final class PageAssembler {
        private final long from;
        private long number;

        /** What has arrived of the entry {@code number}. It may expire meanwhile. */
        private Bytes begun = Bytes.EMPTY;

        private List<StoredEntry> entries = List.of();

        public PageAssembler(long from) {
            this.from = from;
            this.number = from;
        }

        /** The entries of the whole page. */
        public List<StoredEntry> entries() {
            return entries;
        }

        public Bytes nextCall() {
            return JournalStore.longs(ID, number, begun.length());
        }

        /** Takes the reply to {@link #nextCall}, and returns the page once it is whole. Other bytes may cause a {@link RuntimeException}. */
        public Optional<Journal.Page> add(Bytes reply) {
            ByteBuffer in = reply.unsafeBuffer();
            long start = in.getLong();
            long end = in.getLong();
            if (start < number) {
                throw new IllegalArgumentException("the reply begins before the requested entry");
            }
            begun = EntryBytes.join(start == number ? begun : Bytes.EMPTY, Bytes.read(in, in.remaining()));
            number = start;
            entries = wholeEntries(start, begun.unsafeBuffer());
            return entries.isEmpty() && start < end
                    ? Optional.empty()
                    : Optional.of(new Journal.Page(
                            entries.stream().map(StoredEntry::content).toList(),
                            start - from,
                            start + entries.size(),
                            end));
        }
    }

    private static List<StoredEntry> wholeEntries(long start, ByteBuffer in) {
        List<StoredEntry> entries = new ArrayList<>();
        while (in.remaining() >= 2 * Long.BYTES) {
            int shared = (int) in.getLong();
            int own = (int) in.getLong();
            if (in.remaining() < Integer.toUnsignedLong(shared) + Integer.toUnsignedLong(own)) {
                break;
            }
            entries.add(new EntryBytes(Bytes.read(in, shared), Bytes.read(in, own)).decode(start + entries.size()));
        }
        return List.copyOf(entries);
    }

    /** Without a journal, replicas answer as a release does that knows none. */
    private static CompletableFuture<byte[]> explained(Throwable failure) {
        return CompletableFuture.failedFuture(
                String.valueOf(failure.getMessage()).contains("no such method")
                        ? InvocationException.refused(
                                "The service version in effect keeps no journal: see ObjectService.withJournal"
                                        .getBytes(StandardCharsets.UTF_8))
                        : failure);
    }
}
