package dev.quorate.core.config;

import dev.quorate.core.Address;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Limit;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.SignedChange;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Describes a reconfiguration in human-readable form, for signers and logs.
 */
public final class ChangeText {
    /** More clients than this share one line. */
    private static final int MOST_NAMED = 10;

    private ChangeText() {}

    /** Returns one line for each difference between the configurations. Replicas are identified by number. */
    public static List<String> lines(ClusterConfig before, ClusterConfig next) {
        List<String> lines = new ArrayList<>();
        versions(before.versions(), next.versions(), lines);
        if (before.versions().has(Versions.Feature.RECORDED_RECOVERIES)
                && next.recoveries().since() != before.recoveries().since()) {
            lines.add("the record of recoveries is falsified to begin with epoch "
                    + next.recoveries().since());
        }
        if (before.protocol() != next.protocol()) {
            lines.add("the cluster switches to " + next.protocol().configName() + " instead of "
                    + before.protocol().configName());
        }
        for (ReplicaInfo replica : before.replicas()) {
            Optional<ReplicaInfo> later = next.replicaNumbered(replica.number());
            if (later.isEmpty()) {
                lines.add("replica " + replica.number() + " at " + address(replica) + " leaves");
            } else {
                lines.addAll(differences(replica, later.get()));
            }
        }
        for (ReplicaInfo replica : next.replicas()) {
            if (before.replicaNumbered(replica.number()).isEmpty()) {
                lines.add("replica " + replica.number() + " at " + address(replica) + " joins");
            }
        }
        usigs(before, next, lines);
        clients(before, next, lines);
        for (Limit limit : Limit.values()) {
            int was = before.limits().get(limit);
            int willBe = next.limits().get(limit);
            if (was != willBe) {
                lines.add(limit.configName() + " is " + willBe + " " + limit.unit() + " instead of " + was);
            }
        }
        if (before.fastReads() != next.fastReads()) {
            lines.add("fast reads are " + (next.fastReads() ? "allowed" : "not allowed any more"));
        }
        List<PublicKey> administrators = before.administrators().keys();
        for (int place = 0; place < administrators.size(); place++) {
            if (!next.administrators().keys().contains(administrators.get(place))) {
                lines.add("administrator " + place + " is removed, whose key is "
                        + administrators.get(place).encoded().toHex());
            }
        }
        if (!before.administrators().equals(next.administrators())) {
            lines.add("the next reconfiguration needs " + signatures(next));
        }
        if (before.n() != next.n() || !faults(before).equals(faults(next))) {
            lines.add(next.n() + " replicas tolerate " + faults(next) + "; now " + before.n() + " tolerate "
                    + faults(before));
        }
        return lines;
    }

    /** Returns only the {@link #lines} that concern clients. */
    public static List<String> ofClients(ClusterConfig before, ClusterConfig next) {
        List<String> lines = new ArrayList<>();
        clients(before, next, lines);
        return lines;
    }

    /** Returns one line for each new key, so that signers can confirm it with its owner. */
    public static List<String> newKeys(ClusterConfig before, ClusterConfig next) {
        Set<String> known = Set.copyOf(keys(before));
        return keys(next).stream().filter(line -> !known.contains(line)).toList();
    }

    private static List<String> keys(ClusterConfig config) {
        List<String> lines = new ArrayList<>();
        config.administrators().keys().forEach(key -> lines.add(key("an administrator", key.encoded())));
        for (ReplicaInfo replica : config.replicas()) {
            lines.add(key("replica " + replica.number(), replica.key().encoded()));
            config.usig()
                    .ifPresent(usigs -> lines.add(key(
                            "the USIG of replica " + replica.number(),
                            usigs.identity(replica.id()).encode())));
        }
        config.clients()
                .forEach(client -> lines.add(
                        key("client " + client.id().value(), client.key().encoded())));
        return lines;
    }

    private static String key(String whose, Bytes key) {
        return "key of " + whose + ": " + key.toHex();
    }

    /** Returns a replica's address as {@code host:port}. */
    public static String address(ReplicaInfo replica) {
        return Address.of(replica).toString();
    }

    /**
     * Describes the replicas whose failure a cluster tolerates: "1 faulty", or with a software USIG "1 that may crash".
     *
     * @since 2.0
     */
    public static String faults(ClusterConfig config) {
        return config.f() + (config.usig().filter(UsigConfig::isSoftware).isPresent() ? " that may crash" : " faulty");
    }

    /** Describes the signatures that a reconfiguration needs. */
    public static String signatures(ClusterConfig config) {
        int keys = config.administrators().keys().size();
        return keys == 0
                ? "the signatures of " + SignedChange.needed(config) + " replicas' keys"
                : "the signatures of " + SignedChange.needed(config) + " of " + keys + " administrators";
    }

    private static List<String> differences(ReplicaInfo before, ReplicaInfo later) {
        List<String> lines = new ArrayList<>();
        if (!address(before).equals(address(later))) {
            lines.add("replica " + before.number() + " moves from " + address(before) + " to " + address(later));
        }
        if (!before.key().equals(later.key())) {
            lines.add("replica " + before.number() + " gets another key");
        }
        return lines;
    }

    private static void versions(Versions before, Versions next, List<String> lines) {
        if (before.level() != next.level()) {
            lines.add("the level is " + next.level() + " instead of " + before.level()
                    + ": you cannot roll back to a release that does not support it");
        }
        if (before.service() != next.service()) {
            lines.add("the service migrates from version " + before.service() + " to " + next.service()
                    + ": you cannot roll back to code that does not support it");
        }
    }

    private static void usigs(ClusterConfig before, ClusterConfig next, List<String> lines) {
        Function<UsigConfig, String> kind = usigs -> usigs.provider() + " " + usigs.settings();
        Optional<String> was = before.usig().map(kind);
        Optional<String> willBe = next.usig().map(kind);
        if (willBe.isPresent() && !willBe.equals(was)) {
            lines.add("the USIG provider is " + willBe.get());
        } else if (willBe.isPresent()) {
            for (ReplicaInfo replica : next.replicas()) {
                long generation = next.usig().get().identity(replica.id()).epoch();
                before.replicaNumbered(replica.number())
                        .filter(known ->
                                before.usig().get().identity(known.id()).epoch() < generation)
                        .ifPresent(known -> lines.add("replica " + known.number() + " gets a new USIG"));
            }
        }
    }

    private static void clients(ClusterConfig before, ClusterConfig next, List<String> lines) {
        Map<Integer, ClientInfo> was = byId(before);
        Map<Integer, ClientInfo> willBe = byId(next);
        NumberRanges revoked = before.revokedClients();
        named(willBe, id -> !was.containsKey(id) && !revoked.contains(id), "admitted", lines);
        named(
                willBe,
                id -> !was.containsKey(id) && revoked.contains(id),
                "readmitted, with all that the service has kept from before the revocation",
                lines);
        NumberRanges known = next.revokedClients().with(willBe.keySet().stream().mapToLong(id -> id));
        if (!revoked.isEmpty() && !known.containsAll(revoked)) {
            lines.add("the ids of revoked clients are forgotten, and can be given out again");
        }
        named(was, id -> !willBe.containsKey(id), "revoked", lines);
        named(
                willBe,
                id -> was.containsKey(id)
                        && !was.get(id).key().equals(willBe.get(id).key()),
                "admitted with another key only",
                lines);
        named(
                willBe,
                id -> mayBackUp(willBe, id) && !mayBackUp(was, id),
                "allowed to back up, and so to read everything",
                lines);
        named(willBe, id -> !mayBackUp(willBe, id) && mayBackUp(was, id), "no longer allowed to back up", lines);
        names(before, was, next, lines);
    }

    /** A service may grant rights by name, so each name gets its own line. */
    private static void names(
            ClusterConfig before, Map<Integer, ClientInfo> was, ClusterConfig next, List<String> lines) {
        boolean hadNames = hasNames(before);
        for (ClientInfo client : next.clients()) {
            int id = client.id().value();
            Optional<String> earlier = Optional.ofNullable(was.get(id)).flatMap(ClientInfo::name);
            if (!client.name().equals(earlier) || (hadNames && !was.containsKey(id))) {
                lines.add("client " + id + " has "
                        + client.name().map("the name "::concat).orElse("no name")
                        + earlier.map(" instead of "::concat).orElse(""));
            }
        }
        if (!hadNames && hasNames(next)) {
            lines.add("with names, backups need a release that supports level 4");
        }
    }

    private static boolean hasNames(ClusterConfig config) {
        return config.clients().stream().anyMatch(client -> client.name().isPresent());
    }

    private static boolean mayBackUp(Map<Integer, ClientInfo> clients, int id) {
        return clients.containsKey(id) && clients.get(id).mayBackUp();
    }

    private static Map<Integer, ClientInfo> byId(ClusterConfig config) {
        return config.clients().stream()
                .collect(Collectors.toMap(client -> client.id().value(), Function.identity()));
    }

    private static void named(
            Map<Integer, ClientInfo> clients, Function<Integer, Boolean> which, String what, List<String> lines) {
        List<Integer> ids =
                clients.keySet().stream().filter(which::apply).sorted().toList();
        if (ids.size() > MOST_NAMED) {
            lines.add(ids.size() + " clients are " + what + ": " + ranges(ids));
        } else {
            ids.forEach(id -> lines.add("client " + id
                    + clients.get(id).name().map(name -> " (" + name + ")").orElse("") + " is " + what));
        }
    }

    /** Ascending numbers, as in {@code 1 to 10, 13}. */
    private static String ranges(List<Integer> ids) {
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int last = 0; last < ids.size(); last++) {
            if (last + 1 == ids.size() || ids.get(last + 1) != ids.get(last) + 1) {
                ranges.add(ids.get(first) + (first == last ? "" : " to " + ids.get(last)));
                first = last + 1;
            }
        }
        return String.join(", ", ranges);
    }
}
