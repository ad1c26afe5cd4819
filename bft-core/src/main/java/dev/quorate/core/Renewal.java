package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lets replicas that have forgotten what they sent take part again, in a new epoch. The configuration stays the same,
 * apart from their trusted counters, if any. A renewal holds everything new since the administrators' last change, so a
 * member that was away needs only the newest one.
 *
 * @param renewals see {@link Epoch}
 * @param nonces of the replicas whose rejoin ended the epoch: each nonce distinguishes the replica's new incarnation
 *     from earlier ones
 * @param usigs the identities of all replicas' USIGs, in the order of the ids; empty in PBFT
 */
public record Renewal(long renewals, NavigableMap<ReplicaId, Bytes> nonces, List<UsigIdentity> usigs) {
    private static final int NONCE_BYTES = 32;
    /** Tells this from a configuration: no text begins like that. */
    private static final byte MARK = 0;

    public Renewal {
        nonces = Collections.unmodifiableNavigableMap(new TreeMap<>(nonces));
        usigs = List.copyOf(usigs);
    }

    /** Encodes this renewal, for use in place of the next configuration. */
    public Bytes encode() {
        List<Bytes> identities = usigs.stream().map(UsigIdentity::encode).toList();
        int length = 1 + Long.BYTES + 2 * Integer.BYTES + nonces.size() * (Integer.BYTES + NONCE_BYTES);
        for (Bytes identity : identities) {
            length += Integer.BYTES + identity.length();
        }
        ByteBuffer out = ByteBuffer.allocate(length).put(MARK).putLong(renewals).putInt(nonces.size());
        nonces.forEach((replica, nonce) -> out.putInt(replica.value()).put(nonce.unsafeBuffer()));
        out.putInt(identities.size());
        identities.forEach(identity -> out.putInt(identity.length()).put(identity.unsafeBuffer()));
        return Bytes.wrap(out.array());
    }

    /**
     * What {@link #encode} wrote; empty if these bytes are a configuration.
     *
     * @throws IllegalArgumentException if they are neither
     */
    public static Optional<Renewal> decode(Bytes configuration) {
        ByteBuffer in = configuration.unsafeBuffer();
        if (!in.hasRemaining() || in.get() != MARK) {
            return Optional.empty();
        }
        try {
            long renewals = in.getLong();
            NavigableMap<ReplicaId, Bytes> nonces = new TreeMap<>();
            for (int left = in.getInt(); left > 0; left--) {
                nonces.put(new ReplicaId(in.getInt()), Bytes.read(in, NONCE_BYTES));
            }
            List<UsigIdentity> usigs = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                usigs.add(UsigIdentity.decode(Bytes.read(in, in.getInt())));
            }
            return Optional.of(new Renewal(renewals, nonces, usigs));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a renewal that is cut off", e);
        }
    }

    /**
     * The next renewal of a configuration, with no rejoining replicas yet. Add them using {@link #with}.
     *
     * @param inForce of the epoch that ends
     */
    public static Renewal of(ClusterConfig inForce) {
        return new Renewal(
                inForce.epoch().renewals() + 1,
                new TreeMap<>(),
                inForce.usig().map(UsigConfig::identities).orElse(List.of()));
    }

    /** The renewal that led to the configuration in force, if the configuration was renewed. */
    public static Renewal inForce(ClusterConfig config) {
        return new Renewal(
                config.epoch().renewals(),
                new TreeMap<>(),
                config.usig().map(UsigConfig::identities).orElse(List.of()));
    }

    /**
     * A copy with one more rejoining replica.
     *
     * @param usig the identity of its new USIG, as {@link UsigIdentity#encode} writes it; empty in PBFT
     * @throws IllegalArgumentException if that identity is not a valid successor of the replica's current USIG
     */
    public Renewal with(ReplicaId replica, Bytes nonce, Bytes usig) {
        NavigableMap<ReplicaId, Bytes> all = new TreeMap<>(nonces);
        all.put(replica, nonce);
        List<UsigIdentity> identities = new ArrayList<>(usigs);
        if (!identities.isEmpty()) {
            UsigIdentity now = UsigIdentity.decode(usig);
            UsigIdentity before = identities.set(replica.value(), now);
            if (!now.provider().equals(before.provider()) || now.epoch() <= before.epoch()) {
                throw new IllegalArgumentException(replica + " had a USIG of '" + before.provider() + "' in epoch "
                        + before.epoch() + ", and cannot have one of '" + now.provider() + "' in epoch " + now.epoch());
            }
        }
        return new Renewal(renewals, all, identities);
    }

    /** The next configuration. */
    ClusterConfig next(ClusterConfig inForce) {
        return inForce.toBuilder()
                .usig(inForce.usig().map(before -> new UsigConfig(before.provider(), before.settings(), usigs)))
                .epoch(Epoch.planned(inForce.epoch().number(), renewals))
                .build();
    }
}
