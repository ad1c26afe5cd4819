package dev.quorate.core.restore;

import dev.quorate.core.Address;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Recoveries;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What the configuration of a restored cluster takes from the new cards, and what from the old cluster. */
public final class RestoredConfig {
    private static final byte[] DOMAIN = "quorate-restore\0".getBytes(StandardCharsets.US_ASCII);

    private RestoredConfig() {}

    /** Throws a {@link ConfigException} if these members cannot succeed the old cluster. */
    public static void requireFit(ClusterConfig founded, ClusterConfig old) {
        if (!founded.signatureScheme().equals(old.signatureScheme())) {
            throw new ConfigException("the old cluster's clients stay, so the cards need its signature scheme "
                    + old.signatureScheme() + ": create new cards");
        }
        for (ReplicaInfo replica : founded.replicas()) {
            if (old.replicaWithKey(replica.key()).isPresent()) {
                throw new ConfigException("the card with the address " + Address.of(replica)
                        + " is from the old cluster, but replicas need keys that were never used:"
                        + " its party must create a new card");
            }
        }
    }

    /**
     * The restored cluster's id. It is the same for all parties, and different from that of a cluster that is created with the
     * same cards.
     */
    public static Bytes clusterId(ClusterConfig founded, ClusterConfig old, SequenceNumber last) {
        Digest digest = Digest.sha256(
                DOMAIN,
                founded.clusterId().toArray(),
                old.clusterId().toArray(),
                ByteBuffer.allocate(Long.BYTES).putLong(last.value()).array());
        return Bytes.wrap(Arrays.copyOf(digest.toArray(), ClusterConfig.CLUSTER_ID_BYTES));
    }

    /** The service knows clients by their ids. So the old ones stay, and a new client gets an old id only if it is named for that. */
    public static List<ClientInfo> clients(
            ClusterConfig old, ClusterConfig founded, Map<PublicKey, ClientId> successors) {
        NavigableMap<ClientId, ClientInfo> all = new TreeMap<>();
        // Only a party with a replica on its card keeps the backup right, because it holds the state anyway.
        Predicate<PublicKey> hasReplica = key ->
                founded.clients().stream().anyMatch(client -> client.key().equals(key) && client.mayBackUp());
        old.clients().forEach(client -> all.put(client.id(), client));
        successors.forEach((key, id) -> {
            if (!all.containsKey(id)) {
                throw new ConfigException("the old cluster has no client " + id.value() + " to replace");
            } else if (founded.clientWithKey(key).isEmpty()) {
                throw new ConfigException("no card has the key that is to replace client " + id.value());
            }
            all.put(
                    id,
                    new ClientInfo(id, key, all.get(id).mayBackUp(), all.get(id).name()));
        });
        all.replaceAll((id, client) ->
                new ClientInfo(id, client.key(), client.mayBackUp() && hasReplica.test(client.key()), client.name()));
        for (ClientInfo client : founded.clients()) {
            if (all.values().stream().noneMatch(known -> known.key().equals(client.key()))) {
                ClientId id = new ClientId(Math.max(
                        old.nextClientId().value(),
                        all.isEmpty() ? 0 : all.lastKey().value() + 1));
                // The service grants rights to names, and a revoked client may have had any.
                Optional<String> name = client.name()
                        .filter(wanted -> old.revokedClients().isEmpty()
                                && old.clientNamed(wanted).isEmpty());
                all.put(id, new ClientInfo(id, client.key(), client.mayBackUp(), name));
            }
        }
        return List.copyOf(all.values());
    }

    /** The configuration with the newer keys. That is {@code other}, unless it is of an earlier change or of another cluster. */
    public static ClusterConfig newer(ClusterConfig one, ClusterConfig other) {
        return other.clusterId().equals(one.clusterId())
                        && other.epoch().number() >= one.epoch().number()
                ? other
                : one;
    }

    /** The new configuration, with the protocol, the replicas and the administrators of {@code members}. */
    public static ClusterConfig of(
            Bytes clusterId,
            ClusterConfig members,
            Optional<UsigConfig> usigs,
            List<ClientInfo> clients,
            NumberRanges revoked,
            ClusterConfig old,
            Epoch first) {
        try {
            return members.toBuilder()
                    .clusterId(clusterId)
                    .clients(clients)
                    .limits(old.limits())
                    .fastReads(old.fastReads())
                    .usig(usigs)
                    .epoch(first)
                    .recoveries(Recoveries.NONE)
                    .versions(served(old.versions()))
                    .revokedClients(revoked)
                    .build();
        } catch (IllegalArgumentException e) {
            throw new ConfigException("the new members do not fit the old cluster: " + e.getMessage(), e);
        }
    }

    /** A restored cluster keeps its level if this release serves it, and otherwise gets the newest. */
    public static Versions served(Versions old) {
        return old.awaitsRaise() ? Versions.newest(old.service()) : old;
    }
}
