package dev.quorate.core.message;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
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
 * Describes a rejoin epoch, which readmits replicas that have lost their stores. The configuration stays the same, apart from
 * their USIGs, if any. Each instance includes everything since the last reconfiguration, so a member that was offline needs only
 * the latest.
 *
 * @param renewals see {@link dev.quorate.core.Epoch}
 * @param nonces the nonces of the rejoining replicas, which distinguish their new incarnations from earlier ones
 * @param usigs the identities of all replicas' USIGs, in id order; empty in PBFT
 */
public record Renewal(long renewals, NavigableMap<ReplicaId, Bytes> nonces, List<UsigIdentity> usigs) {
    private static final int NONCE_BYTES = 32;
    /** Tells this from a configuration: no text begins like that. */
    private static final byte MARK = 0;

    public Renewal {
        nonces = Collections.unmodifiableNavigableMap(new TreeMap<>(nonces));
        usigs = List.copyOf(usigs);
    }

    /** Encodes this rejoin epoch for use in place of the next configuration. */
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
     * Decodes the output of {@link #encode}. Returns empty if the bytes are a configuration.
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
     * Returns the next rejoin epoch of a configuration, with no rejoining replicas yet. Add them using {@link #with}.
     *
     * @param inForce the configuration of the ending epoch
     */
    public static Renewal of(ClusterConfig inForce) {
        return new Renewal(
                inForce.epoch().renewals() + 1,
                new TreeMap<>(),
                inForce.usig().map(UsigConfig::identities).orElse(List.of()));
    }

    /** Returns the description of the current epoch, provided that it is a rejoin epoch. */
    public static Renewal inForce(ClusterConfig config) {
        return new Renewal(
                config.epoch().renewals(),
                new TreeMap<>(),
                config.usig().map(UsigConfig::identities).orElse(List.of()));
    }

    /**
     * Returns a copy with one more rejoining replica.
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
}
