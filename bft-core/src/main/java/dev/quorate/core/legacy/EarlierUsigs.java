package dev.quorate.core.legacy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UsigIdentity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The USIGs with which replicas rejoined before there were epochs. In the first epoch they count instead of those in the
 * configuration, and messages with older ones can still be read. Later epochs know only the USIGs of their configurations.
 */
public final class EarlierUsigs {
    /** Begins the name of a cell in which a replica's last USIGs are; its id follows. */
    public static final String CELL = "usigs-of-";

    /** For each replica, by generation. */
    private final Map<ReplicaId, NavigableMap<Long, UsigIdentity>> all = new TreeMap<>();

    public EarlierUsigs(Map<String, Bytes> cells) {
        cells.forEach((name, value) -> {
            if (name.startsWith(CELL)) {
                ReplicaId of = new ReplicaId(Integer.parseInt(name.substring(CELL.length())));
                for (ByteBuffer in = value.unsafeBuffer(); in.hasRemaining(); ) {
                    add(of, UsigIdentity.decode(Bytes.read(in, in.getInt())));
                }
            }
        });
    }

    private void add(ReplicaId of, UsigIdentity usig) {
        all.computeIfAbsent(of, id -> new TreeMap<>()).put(usig.epoch(), usig);
    }

    /** A replica had no cell for itself. Its own USIG counts if its log shows that it has used it. */
    public void addOwn(ClusterConfig config, ReplicaId self, UsigIdentity own, Optional<KnownCounter> inLog) {
        if (config.epoch().isFirst()
                && own.epoch() > config.usig().orElseThrow().identity(self).epoch()
                && inLog.filter(known -> known.epoch() == own.epoch()).isPresent()) {
            add(self, own);
        }
    }

    /** The configuration with the newest USIG of each replica. */
    public ClusterConfig applyTo(ClusterConfig given) {
        if (all.isEmpty() || !given.epoch().isFirst() || given.usig().isEmpty()) {
            return given;
        }
        UsigConfig usigs = given.usig().get();
        List<UsigIdentity> newest = new ArrayList<>();
        for (ReplicaInfo replica : given.replicas()) {
            add(replica.id(), usigs.identity(replica.id()));
            newest.add(all.get(replica.id()).lastEntry().getValue());
        }
        return given.withUsigs(new UsigConfig(usigs.provider(), usigs.settings(), newest));
    }

    /** What all replicas have in common: in such a first epoch, one of them may not know another's newest USIG yet. */
    public static ClusterConfig commonPartOf(ClusterConfig config) {
        return config.epoch().isFirst()
                        && config.versions().equals(Versions.FIRST)
                        && config.usig().isPresent()
                ? config.toBuilder().usig(Optional.empty()).epoch(Epoch.FIRST).build()
                : config;
    }

    /** The USIGs of a replica whose messages can be read in an epoch, besides that of its configuration; oldest first. */
    public List<UsigIdentity> of(ReplicaId replica, Epoch epoch) {
        return epoch.isFirst() && all.containsKey(replica)
                ? List.copyOf(all.get(replica).values())
                : List.of();
    }
}
