package dev.quorate.core.config;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.UsigConfig;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.TreeMap;

/**
 * Computes {@link ClusterConfig#fingerprint}: the SHA-256 of one line for each setting. A line is a name, a blank, and a value. Free
 * texts are hexadecimal, so that no two configurations give the same lines.
 *
 * <p>Releases compare their fingerprints. So a new setting must add no line while it has its default.
 */
public final class Fingerprints {
    private final StringBuilder lines = new StringBuilder("quorate-configuration\n");

    private Fingerprints() {}

    public static Digest of(ClusterConfig config) {
        Fingerprints text = new Fingerprints();
        text.cluster(config);
        text.members(config);
        config.usig().ifPresent(text::usigs);
        text.limits(config.limits());
        return Digest.sha256(text.lines.toString().getBytes(StandardCharsets.US_ASCII));
    }

    private void cluster(ClusterConfig config) {
        add("clusterId", config.clusterId().toHex());
        add("level", config.versions().level());
        add("serviceVersion", config.versions().service());
        add("protocol", config.protocol().configName());
        add("signatures", hex(config.signatureScheme()));
        add("fastReads", config.fastReads());
        add("epoch", config.epoch().code());
        add("begin", config.epoch().begin().value());
        add("state", config.epoch().state().toHex());
        // Not the record's start, which the raise to level 6 sets: clients of level 5 need this digest to take backups.
        config.recoveries().checkpoints().forEach((epoch, at) -> add("recovery." + epoch, at.value()));
    }

    private void members(ClusterConfig config) {
        for (ReplicaInfo replica : config.replicas()) {
            add("replica." + replica.number(), replica.key().encoded().toHex());
        }
        config.clients().stream().sorted(Comparator.comparing(ClientInfo::id)).forEach(client -> {
            add("client." + client.id().value(), client.key().encoded().toHex());
            if (client.mayBackUp()) {
                add("backup", client.id().value());
            }
            client.name().ifPresent(name -> add("name." + client.id().value(), hex(name)));
        });
        if (!config.revokedClients().isEmpty()) {
            add("revokedClients", config.revokedClients());
        }
        add("threshold", config.administrators().threshold());
        config.administrators()
                .keys()
                .forEach(key -> add("administrator", key.encoded().toHex()));
    }

    private void usigs(UsigConfig usigs) {
        add("usig", hex(usigs.provider()));
        new TreeMap<>(usigs.settings()).forEach((name, value) -> add("usigSettings." + hex(name), hex(value)));
        usigs.identities().forEach(identity -> add("identity", identity.encode().toHex()));
    }

    private void limits(Limits limits) {
        TreeMap<String, Integer> changed = new TreeMap<>();
        for (Limit limit : Limit.values()) {
            if (limits.get(limit) != Limits.defaults().get(limit)) {
                changed.put(limit.configName(), limits.get(limit));
            }
        }
        changed.forEach((name, value) -> add("limits." + name, value));
    }

    private void add(String name, Object value) {
        lines.append(name).append(' ').append(value).append('\n');
    }

    private static String hex(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)).toHex();
    }
}
