package dev.quorate.objects.journal.store;

import dev.quorate.core.Operation;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * The answer to the read {@link #CALL}. Its receipt vouches for every chained entry, even for those that have expired.
 *
 * @param first the number of the oldest entry that the replicas keep
 * @param end the number that the next entry will get
 * @param expiredUntil no entry before {@code first} is later
 * @param link that of the last entry
 */
public record JournalHead(long first, long end, Instant expiredUntil, Digest link) {
    public static final Bytes CALL = Bytes.wrap("QORTHEAD".getBytes(StandardCharsets.US_ASCII));

    /** Below level 6, this call is an unknown method. */
    public static boolean isReadBy(Operation operation) {
        return operation.bytes().equals(CALL) && operation.rules().has(Versions.Feature.CHAINED_JOURNAL);
    }

    public Bytes encode() {
        return EntryBytes.join(JournalStore.longs(first, end, expiredUntil.toEpochMilli()), link.toBytes());
    }

    /** Other bytes may cause a {@link RuntimeException}. */
    public static JournalHead decode(byte[] reply) {
        ByteBuffer in = ByteBuffer.wrap(reply);
        return new JournalHead(in.getLong(), in.getLong(), Instant.ofEpochMilli(in.getLong()), Chain.readDigest(in));
    }
}
