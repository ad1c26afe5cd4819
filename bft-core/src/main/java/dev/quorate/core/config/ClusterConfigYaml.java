package dev.quorate.core.config;

import dev.quorate.core.Address;
import dev.quorate.core.Administrators;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Recoveries;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** {@link ClusterConfig} as YAML: read strictly (a key that is not known is a mistake), written with comments. */
public final class ClusterConfigYaml {
    private static final int FORMAT = 1;
    public static final int MAX_FILE_BYTES = 256 << 20;
    /** A parsed value takes about 300 bytes of heap. No valid signed text has more than the minimum, so the heap decides no verdict. */
    private static final int MAX_EVENTS =
            Math.max(SignedChange.MAX_CONFIGURATION_BYTES / 3, UserFiles.HEAP_SHARE_BYTES / 36);
    /** The document, a list, its entries; and some to spare. */
    private static final int MAX_DEPTH = 8;
    /** Longer than any tag that the parser knows. */
    private static final int MAX_TAG_CHARS = 100;

    private static final String REVOKED = "revokedClients";
    private static final String RECOVERIES = "recoveries";

    private static final List<String> KEYS = List.of(
            "format",
            "clusterId",
            "protocol",
            "usig",
            "usigSettings",
            "signatures",
            "fastReads",
            "replicas",
            "clients",
            "limits",
            "administrators",
            "epoch",
            "level");

    /** Any file may name the limits up to this level with their defaults. Replicas of different releases must accept the same changes. */
    private static final int LAST_LEVEL_OF_COMMON_LIMITS = 5;

    private final String where;

    /** Those of the document, once they are read. They say which keys it may have. */
    private Versions versions = Versions.FIRST;

    private ClusterConfigYaml(String where) {
        this.where = where;
    }

    public static ClusterConfig load(Path file) throws IOException {
        try {
            String text = TextFiles.readWithPlainSpaces(file, MAX_FILE_BYTES);
            if (text.isBlank()) {
                throw new ConfigException(file + " is empty. Copy it again from another member");
            }
            return parse(text, file.toString());
        } catch (NoSuchFileException e) {
            throw new ConfigException("there is no cluster configuration " + file, e);
        } catch (UserFiles.RefusedException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(file + ": " + e.getMessage(), e);
        }
    }

    /** Replicas parse signed texts, so an exception that no rule expects must be a verdict, too. */
    public static ClusterConfig parse(String text, String where) {
        try {
            return new ClusterConfigYaml(where).read(text);
        } catch (ConfigException | IllegalArgumentException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new ConfigException(where + " is not a valid configuration: " + e, e);
        }
    }

    /** Parses the document, and reads its versions. */
    private Map<?, ?> open(String text) {
        Object document;
        try {
            LoadSettings settings = LoadSettings.builder()
                    .setLabel(where)
                    .setCodePointLimit(MAX_FILE_BYTES)
                    // In one piece: the parser throws if a buffer ends within a surrogate pair, and copies it for each
                    // refill.
                    .setBufferSize(text.length() + 1)
                    .build();
            requirePlain(new Parse(settings).parseString(text));
            document = new Load(settings).loadFromString(text);
        } catch (MarkedYamlEngineException e) {
            String line = e.getProblemMark()
                    .map(mark -> " (line " + (mark.getLine() + 1) + ")")
                    .orElse("");
            throw new ConfigException(where + " is not valid YAML: " + e.getProblem() + line, e);
        } catch (YamlEngineException e) {
            throw new ConfigException(where + " is not valid YAML: " + e.getMessage(), e);
        }
        Map<?, ?> root = map(document, "the document");
        versions = versions(root);
        return root;
    }

    private ClusterConfig read(String text) {
        Map<?, ?> root = open(text);
        requireKeys(root, "the document", topKeys());
        if (root.get("format") == null) {
            throw error("format is missing, so the file may have lost its end. Copy it again from another member");
        }
        if (integer(root, "format", "the document") != FORMAT) {
            throw error("format has to be " + FORMAT);
        }
        Bytes clusterId = hex(root, "clusterId", "the document");
        Protocol protocol = checked("protocol", () -> Protocol.named(string(root, "protocol", "the document")));
        String scheme = string(root, "signatures", "the document");
        checked("signatures", () -> SignatureScheme.named(scheme));
        List<ReplicaInfo> replicas = replicas(root, scheme);
        List<ClientInfo> clients = clients(root, scheme);
        Limits limits = limits(root);
        boolean fastReads = flag(root, "fastReads");
        Optional<UsigConfig> usig = new UsigYaml(where).read(root, protocol);
        return checked(
                "the cluster",
                () -> new ClusterConfig(
                        clusterId,
                        protocol,
                        scheme,
                        replicas,
                        clients,
                        limits,
                        fastReads,
                        usig,
                        administrators(root, scheme),
                        epoch(root),
                        versions,
                        revokedClients(root),
                        recoveries(root)));
    }

    private Set<String> topKeys() {
        Set<String> known = known(KEYS, "serviceVersion");
        if (versions.has(Versions.Feature.REVOKED_CLIENTS)) {
            known.add(REVOKED);
        }
        if (versions.has(Versions.Feature.RECORDED_RECOVERIES)) {
            known.add(RECOVERIES);
        }
        return known;
    }

    private NumberRanges revokedClients(Map<?, ?> root) {
        return root.containsKey(REVOKED)
                ? checked(REVOKED, () -> NumberRanges.parse(string(root, REVOKED, "the document")))
                : NumberRanges.NONE;
    }

    private Recoveries recoveries(Map<?, ?> root) {
        if (!root.containsKey(RECOVERIES)) {
            return Recoveries.NONE;
        }
        Map<?, ?> given = map(root.get(RECOVERIES), RECOVERIES);
        requireKeys(given, RECOVERIES, List.of("since", "checkpoints"));
        SortedMap<Long, SequenceNumber> checkpoints = new TreeMap<>();
        for (Object entry : list(given, "checkpoints")) {
            Map<?, ?> one = map(entry, RECOVERIES);
            requireKeys(one, RECOVERIES, List.of("epoch", "position"));
            checkpoints.put(number(one, "epoch", RECOVERIES), new SequenceNumber(number(one, "position", RECOVERIES)));
        }
        return new Recoveries(number(given, "since", RECOVERIES), checkpoints);
    }

    private Versions versions(Map<?, ?> root) {
        String what = "the document";
        int level = root.containsKey("level") ? integer(root, "level", what) : Versions.FIRST.level();
        int service = root.containsKey("serviceVersion") ? integer(root, "serviceVersion", what) : 0;
        return checked(what, () -> new Versions(level, service));
    }

    private Set<String> known(List<String> keys, String sinceLevel2) {
        Set<String> known = new LinkedHashSet<>(keys);
        if (versions.has(Versions.Feature.SERVICE_VERSIONS)) {
            known.add(sinceLevel2);
        }
        return known;
    }

    private Administrators administrators(Map<?, ?> root, String scheme) {
        if (root.get("administrators") == null) {
            return Administrators.NONE;
        }
        String what = "administrators";
        Map<?, ?> given = map(root.get(what), what);
        requireKeys(given, what, List.of("threshold", "keys"));
        List<PublicKey> keys = new ArrayList<>();
        for (Object key : list(given, "keys")) {
            keys.add(new PublicKey(scheme, hex(Collections.singletonMap("key", key), "key", what)));
        }
        return checked(what, () -> new Administrators(integer(given, "threshold", what), keys));
    }

    private Epoch epoch(Map<?, ?> root) {
        if (root.get("epoch") == null) {
            return Epoch.FIRST;
        }
        String what = "epoch";
        Map<?, ?> given = map(root.get(what), what);
        requireKeys(given, what, List.of("number", "renewals", "begin", "state"));
        long number = number(given, "number", what);
        long renewals = given.containsKey("renewals") ? number(given, "renewals", what) : 0;
        return given.containsKey("begin")
                ? checked(
                        what,
                        () -> new Epoch(
                                number,
                                renewals,
                                new SequenceNumber(number(given, "begin", what)),
                                Digest.of(hex(given, "state", what).toArray())))
                : checked(what, () -> new Epoch(number, renewals, SequenceNumber.ZERO, Epoch.FIRST.state()));
    }

    /** True or false, in small or capital letters; false if it is not given. */
    private boolean flag(Map<?, ?> map, String key) {
        return switch (String.valueOf(map.get(key)).toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false", "null" -> false;
            default -> throw error(key + " has to be true or false");
        };
    }

    /** Refuses what the parser would follow without end: aliases, and more values or nesting than a configuration has. */
    private void requirePlain(Iterable<Event> events) {
        int depth = 0;
        int count = 0;
        for (Event event : events) {
            if (++count > MAX_EVENTS) {
                throw error("too many values for this heap. If it is the right file, raise Java's -Xmx");
            } else if (tagOf(event).length() > MAX_TAG_CHARS) {
                throw error("unknown tag"); // The parser would keep a copy of a long prefix for each value.
            } else if (event instanceof AliasEvent) {
                throw error("aliases (*) are not allowed");
            } else if (event instanceof CollectionStartEvent && ++depth > MAX_DEPTH) {
                throw error("nested more than " + MAX_DEPTH + " levels deep");
            } else if (event instanceof CollectionEndEvent) {
                depth--;
            } else if (event instanceof ScalarEvent scalar
                    && scalar.isPlain()
                    && scalar.getValue().length() > SignedChange.MAX_CONFIGURATION_BYTES) {
                throw error("a value is far too long, so this is no cluster configuration"); // A number takes quadratic
                // time.
            }
        }
    }

    private static String tagOf(Event event) {
        return event instanceof ScalarEvent scalar
                ? scalar.getTag().orElse("")
                : event instanceof CollectionStartEvent start ? start.getTag().orElse("") : "";
    }

    private List<ReplicaInfo> replicas(Map<?, ?> root, String scheme) {
        List<ReplicaInfo> replicas = new ArrayList<>();
        for (Object entry : list(root, "replicas")) {
            String what = "replicas[" + replicas.size() + "]";
            Map<?, ?> replica = map(entry, what);
            requireKeys(replica, what, List.of("id", "address", "key", "usig", "number"));
            int id = integer(replica, "id", what);
            String address = string(replica, "address", what);
            PublicKey key = new PublicKey(scheme, hex(replica, "key", what));
            Address parsed = checked(what, () -> Address.parse(address));
            int number = replica.containsKey("number") ? integer(replica, "number", what) : id;
            replicas.add(
                    checked(what, () -> new ReplicaInfo(new ReplicaId(id), parsed.host(), parsed.port(), key, number)));
        }
        return replicas;
    }

    private List<ClientInfo> clients(Map<?, ?> root, String scheme) {
        List<ClientInfo> clients = new ArrayList<>();
        Set<String> keys = known(List.of("id", "key"), "backup");
        if (versions.has(Versions.Feature.CLIENT_NAMES)) {
            keys.add("name");
        }
        for (Object entry : list(root, "clients")) {
            String what = "clients[" + clients.size() + "]";
            Map<?, ?> client = map(entry, what);
            requireKeys(client, what, keys);
            int id = integer(client, "id", what);
            PublicKey key = new PublicKey(scheme, hex(client, "key", what));
            boolean mayBackUp = flag(client, "backup");
            Optional<String> name =
                    client.containsKey("name") ? Optional.of(string(client, "name", what)) : Optional.empty();
            clients.add(checked(what, () -> new ClientInfo(new ClientId(id), key, mayBackUp, name)));
        }
        return clients;
    }

    private Bytes hex(Map<?, ?> owner, String key, String what) {
        try {
            return Bytes.fromHex(string(owner, key, what));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(where + ": " + what + ": " + key + " has to be hexadecimal", e);
        }
    }

    /** Has {@code maker} make a value, and says where in the file it comes from if it is not valid. */
    private <T> T checked(String what, Supplier<T> maker) {
        try {
            return maker.get();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(where + ": " + what + ": " + e.getMessage(), e);
        }
    }

    private Limits limits(Map<?, ?> root) {
        Limits limits = Limits.defaults();
        if (root.get("limits") == null) {
            return limits;
        }
        Map<?, ?> given = map(root.get("limits"), "limits");
        Set<String> known = new LinkedHashSet<>();
        for (Limit limit : Limit.values()) {
            if (LimitLevels.firstLevel(limit) <= Math.max(versions.level(), LAST_LEVEL_OF_COMMON_LIMITS)) {
                known.add(limit.configName());
            }
        }
        requireKeys(given, "limits", known);
        for (Limit limit : Limit.values()) {
            if (given.containsKey(limit.configName())) {
                Limits before = limits;
                int value = integer(given, limit.configName(), "limits");
                limits = checked("limits", () -> before.with(limit, value));
            }
        }
        return limits;
    }

    private Map<?, ?> map(Object value, String what) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw error(what + " has to be a map of keys and values");
    }

    private List<?> list(Map<?, ?> map, String key) {
        if (map.get(key) instanceof List<?> list) {
            return list;
        }
        throw error(key + " has to be a list");
    }

    private String string(Map<?, ?> map, String key, String what) {
        if (map.get(key) instanceof String text) {
            return text;
        }
        throw error(what + ": " + key + " is missing, or has to stand in quotes");
    }

    private int integer(Map<?, ?> map, String key, String what) {
        if (map.get(key) instanceof Integer number) {
            return number;
        }
        throw error(what + ": " + key + " is missing, or not a whole number below 2^31");
    }

    private long number(Map<?, ?> map, String key, String what) {
        if (map.get(key) instanceof Number number && !(number instanceof Double)) {
            return number.longValue();
        }
        throw error(what + ": " + key + " is missing, or not a whole number");
    }

    private void requireKeys(Map<?, ?> map, String what, Collection<String> known) {
        if (versions.isOfLaterRelease()) {
            return; // Clients keep working without the new keys. Replicas refuse the level itself.
        }
        for (Object key : map.keySet()) {
            if (!known.contains(String.valueOf(key))) {
                throw error(what + ": unknown key '" + key + "'; known: "
                        + String.join(", ", known.stream().sorted().toList()));
            }
        }
    }

    private ConfigException error(String message) {
        return new ConfigException(where + ": " + message);
    }

    /** Without its comments, this is the {@link CanonicalText}. */
    public static String write(ClusterConfig config) {
        boolean isFormatLast = config.epoch().isFirst() || config.versions().has(Versions.Feature.REQUIRED_LAST_KEY);
        String format = "format: " + FORMAT + "\n";
        StringBuilder out = new StringBuilder();
        out.append("# A Quorate cluster. The same file goes to every replica and every client; it holds no secrets.\n")
                .append(isFormatLast ? "" : format)
                .append("\n# Random, and part of everything that is signed: what another cluster signed is worth")
                .append(" nothing here.\nclusterId: \"")
                .append(config.clusterId().toHex())
                .append('"')
                .append(versions(config.versions()))
                .append("\n\n# pbft: n = 3f+1 replicas. minbft: n = 2f+1, and a trusted counter at each.\nprotocol: ")
                .append(config.protocol().configName())
                .append(config.usig().map(UsigYaml::write).orElse(""))
                .append("\n\n# The signature implementation, the same for the whole cluster.\nsignatures: \"")
                .append(config.signatureScheme())
                .append("\"\n\n# Whether clients may read without having the read ordered.\nfastReads: ")
                .append(config.fastReads())
                .append("\n\n# Replicas tolerate f = ")
                .append(config.f())
                .append(" faulty among these. Replicas and clients connect to the same address.\nreplicas:\n");
        for (ReplicaInfo replica : config.replicas()) {
            out.append("  - id: ")
                    .append(replica.id().value())
                    .append("\n    address: \"")
                    .append(Address.of(replica))
                    .append("\"\n    key: \"")
                    .append(replica.key().encoded().toHex())
                    .append("\"\n")
                    .append(replica.number() == replica.id().value() ? "" : "    number: " + replica.number() + "\n")
                    .append(config.usig()
                            .map(usig -> "    usig: \""
                                    + usig.identity(replica.id()).encode().toHex() + "\"\n")
                            .orElse(""));
        }
        out.append("\n# Who may send requests.\n").append(config.clients().isEmpty() ? "clients: []\n" : "clients:\n");
        for (ClientInfo client : config.clients()) {
            out.append("  - id: ")
                    .append(client.id().value())
                    .append(client.name()
                            .map(name -> "\n    name: \"" + name + '"')
                            .orElse(""))
                    .append("\n    key: \"")
                    .append(client.key().encoded().toHex())
                    .append(client.mayBackUp() ? "\"\n    backup: true\n" : "\"\n");
        }
        if (!config.revokedClients().isEmpty()) {
            out.append("\n# Ids that clients once had. No new client gets one of them.\n" + REVOKED + ": \"")
                    .append(config.revokedClients())
                    .append("\"\n");
        }
        out.append(administrators(config.administrators())).append(epoch(config.epoch()));
        out.append(recoveries(config.recoveries()));
        out.append("\n# Limits and periods, the same for all members. A line that starts with # shows a default.")
                .append(
                        "\n# Change them with the command 'limits set'. After the first reconfiguration, a replica refuses to start with edited limits.")
                .append("\nlimits:\n");
        for (Limit limit : Limit.values()) {
            if (!LimitLevels.existsAt(limit, config.versions())) {
                continue;
            }
            boolean changed = config.limits().changed().containsKey(limit);
            out.append(changed ? "  " : "#  ")
                    .append(limit.configName())
                    .append(": ")
                    .append(config.limits().get(limit))
                    .append("  # ")
                    .append(limit.unit())
                    .append("; ")
                    .append(limit.meaning())
                    .append('\n');
        }
        if (isFormatLast) {
            out.append("\n# Keep this key last: it shows that the file is complete.\n")
                    .append(format);
        }
        return out.toString();
    }

    /** Nothing at level 1, so that earlier releases read the file. */
    private static String versions(Versions versions) {
        return versions.equals(Versions.FIRST)
                ? ""
                : "\n\n# The level of Quorate's formats and rules, and the version of the service. An upgrade raises them.\nlevel: "
                        + versions.level() + "\nserviceVersion: " + versions.service();
    }

    private static String administrators(Administrators administrators) {
        if (administrators.keys().isEmpty()) {
            return "";
        }
        StringBuilder out = new StringBuilder(
                        "\n# Who may change this configuration while the cluster runs: so many of")
                .append(" these have to sign.\nadministrators:\n  threshold: ")
                .append(administrators.threshold())
                .append("\n  keys:\n");
        administrators
                .keys()
                .forEach(key ->
                        out.append("    - \"").append(key.encoded().toHex()).append("\"\n"));
        return out.toString();
    }

    private static String recoveries(Recoveries recoveries) {
        if (recoveries.equals(Recoveries.NONE)) {
            return "";
        }
        StringJoiner list = new StringJoiner("").setEmptyValue(" []");
        recoveries
                .checkpoints()
                .forEach((epoch, at) -> list.add("\n    - {epoch: " + epoch + ", position: " + at.value() + "}"));
        return "\n# The recoveries since an epoch. Results after their checkpoints may have changed. Do not edit.\n"
                + RECOVERIES + ":\n  since: " + recoveries.since() + "\n  checkpoints:" + list + "\n";
    }

    private static String epoch(Epoch epoch) {
        if (epoch.isFirst()) {
            return "";
        }
        String begin = epoch.hasBegun()
                ? "\n  begin: " + epoch.begin().value() + "\n  state: \""
                        + epoch.state().toHex() + '"'
                : "";
        return "\n"
                + "# How often the running cluster was changed, and with which state it went on. Not to be edited.\n"
                + "epoch:\n"
                + "  number: " + epoch.number()
                + (epoch.renewals() == 0 ? "" : "\n  renewals: " + epoch.renewals())
                + begin + "\n";
    }
}
