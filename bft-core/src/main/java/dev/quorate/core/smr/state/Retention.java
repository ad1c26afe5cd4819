package dev.quorate.core.smr.state;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What decides how long departed clients leave traces: replicated state from level 6 on. Immutable.
 *
 * <p>A <em>sweep</em> drops the results of the sessions that were last used before the previous sweep. Sweeps are at least
 * {@link Limit#KEPT_RESULT_SECONDS} apart, so results need no time of their own, and no single jump of the agreed time, as after an
 * outage, expires one that is newer than the last sweep. The limit's default covers the longest client timeout and three of the
 * largest clock skews.
 *
 * @param sweptAt the position of the last sweep; 0 before the first
 * @param sweptMillis its agreed time
 * @param names those of revoked clients, for their timers. A state that may begin an epoch has those of all clients
 */
public record Retention(SequenceNumber sweptAt, long sweptMillis, SortedMap<ClientId, String> names) {
    public static final Retention NONE = new Retention(SequenceNumber.ZERO, 0, new TreeMap<>());

    /** Stands where the session table would have its number of clients. */
    private static final int TAG = -1;

    public Retention {
        names = Collections.unmodifiableSortedMap(new TreeMap<>(names));
    }

    /** Whether a batch sweeps. One without a time does not, because the agreed time may then be long past. */
    public boolean isSweepDue(long proposedMillis, CallRules rules) {
        return rules.has(Versions.Feature.EXPIRING_RESULTS)
                && proposedMillis >= sweptMillis + 1000L * rules.limits().get(Limit.KEPT_RESULT_SECONDS);
    }

    public Retention afterSweep(SequenceNumber at, long agreedMillis) {
        return new Retention(at, agreedMillis, names);
    }

    /** Adds the names of an epoch that ends, since a reconfiguration, a decision or a restore may revoke any client. */
    public Retention leaving(ClusterConfig config) {
        SortedMap<ClientId, String> all = new TreeMap<>(within(config).names);
        if (config.versions().has(Versions.Feature.LASTING_NAMES)) {
            config.clients().forEach(client -> client.name().ifPresent(name -> all.put(client.id(), name)));
        }
        return new Retention(sweptAt, sweptMillis, all);
    }

    /** Drops the names of an epoch's own clients, which its configuration decides. */
    public Retention within(ClusterConfig config) {
        SortedMap<ClientId, String> revoked = new TreeMap<>(names);
        config.clients().forEach(client -> revoked.remove(client.id()));
        return new Retention(sweptAt, sweptMillis, revoked);
    }

    /** See {@link Bookkeeping}. */
    byte[] encode() {
        if (equals(NONE)) {
            return new byte[0];
        }
        int nameBytes = names.values().stream()
                .mapToInt(name -> 2 * Integer.BYTES + name.getBytes(StandardCharsets.UTF_8).length)
                .sum();
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES + 2 * Long.BYTES + nameBytes);
        out.putInt(TAG).putLong(sweptAt.value()).putLong(sweptMillis).putInt(names.size());
        names.forEach((client, name) -> {
            byte[] text = name.getBytes(StandardCharsets.UTF_8);
            out.putInt(client.value()).putInt(text.length).put(text);
        });
        return out.array();
    }

    static Retention read(ByteBuffer in) {
        if (in.getInt(in.position()) != TAG) {
            return NONE;
        }
        in.getInt();
        SequenceNumber sweptAt = new SequenceNumber(in.getLong());
        long sweptMillis = in.getLong();
        SortedMap<ClientId, String> names = new TreeMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            names.put(
                    new ClientId(in.getInt()),
                    new String(Bytes.read(in, in.getInt()).toArray(), StandardCharsets.UTF_8));
        }
        return new Retention(sweptAt, sweptMillis, names);
    }
}
