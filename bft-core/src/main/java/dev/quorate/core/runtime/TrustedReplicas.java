package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ConfigException;
import dev.quorate.core.client.read.ReplicaKeys;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.TextFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which replica a number means to a client that reads locally. A removed replica's number may be reused, so a file in the
 * client's directory pins the keys that the chosen replica has had, as {@code known_hosts} does. Without a pin, the number means the
 * first replica that this client has known by it. Thread-safe.
 */
public final class TrustedReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedReplicas.class);
    private static final int MAX_FILE_BYTES = 1 << 20;

    private final Optional<Path> directory;

    /** A number's entry is removed once its file exists, so that deleting the file means trusting the present replica. */
    private final Map<Integer, PublicKey> firstKeys = new ConcurrentHashMap<>();

    private final Set<Integer> knownNumbers = ConcurrentHashMap.newKeySet();

    /** Spares a program that makes a view for each read from reading the file each time. */
    private final Set<ReplicaInfo> accepted = ConcurrentHashMap.newKeySet();

    private volatile ReplicaKeys keys = ReplicaKeys.NONE;

    public TrustedReplicas(ClusterConfig first, Optional<Path> directory) {
        this.directory = directory;
        enter(first);
    }

    /** One thread must pass each later configuration, in order. Uses no file. */
    public void enter(ClusterConfig next) {
        next.replicas().stream()
                .filter(replica -> knownNumbers.add(replica.number()))
                .forEach(replica -> firstKeys.put(replica.number(), replica.key()));
        keys = keys.followedBy(next);
    }

    /** Returns the replica with this number, and pins it. Fails as {@link dev.quorate.core.BftClient#readingFrom} does. */
    public ReplicaInfo choose(int number) {
        ReplicaKeys known = keys;
        ReplicaInfo replica = known.replicas().stream()
                .filter(member -> member.number() == number)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the cluster has no replica " + number));
        if (!accepted.contains(replica)) {
            requirePinned(replica, inHex(known.keysOf(replica)));
            accepted.add(replica);
        }
        return replica;
    }

    private synchronized void requirePinned(ReplicaInfo replica, List<String> its) {
        int number = replica.number();
        List<String> stored = load(number);
        List<String> pinned = stored.isEmpty() ? inHex(List.of(firstKeys.getOrDefault(number, replica.key()))) : stored;
        boolean isTrusted = !Collections.disjoint(pinned, its);
        if (store(number, stored, isTrusted ? union(pinned, its) : pinned)) {
            firstKeys.remove(number);
        }
        if (pinned.stream()
                .noneMatch(line -> line.matches("[0-9a-f]{" + its.get(0).length() + "}"))) {
            throw new ConfigException(file(number).orElseThrow() + " is damaged: it needs a line with the replica's key"
                    + " in hexadecimal. Restore it, or delete it to trust the present replica " + number);
        } else if (!isTrusted) {
            throw new ConfigException("replica " + number + " has another key than this client first knew, and may"
                    + " belong to another party. If you still trust it, as after your own key rotation, "
                    + file(number).map(file -> "delete " + file + " and ").orElse("")
                    + "connect with the current cluster.yaml");
        }
    }

    /** Adds the new key of each pinned replica that has rotated its key, so that the next start accepts it. */
    public synchronized void pinRotations() {
        ReplicaKeys known = keys;
        for (ReplicaInfo replica : known.replicas()) {
            List<String> its = inHex(known.keysOf(replica));
            try {
                List<String> stored = its.size() > 1 ? load(replica.number()) : List.of();
                if (!Collections.disjoint(stored, its)) {
                    store(replica.number(), stored, union(stored, its));
                }
            } catch (ConfigException e) {
                LOG.warn("Cannot pin the new key of replica {}: {}", replica.number(), e.getMessage());
            }
        }
    }

    private Optional<Path> file(int number) {
        return directory.map(path -> path.resolve("trusted-replica-" + number + ".txt"));
    }

    private List<String> load(int number) {
        try {
            String text =
                    directory.isEmpty() ? "" : TextFiles.readPasted(file(number).orElseThrow(), MAX_FILE_BYTES);
            return text.toLowerCase(Locale.ROOT)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new ConfigException(PrivateFiles.explain(e), e);
        }
    }

    /** Returns whether the file now has these lines. */
    private boolean store(int number, List<String> stored, List<String> lines) {
        Optional<Path> file = file(number);
        try {
            if (file.isPresent() && !lines.equals(stored)) {
                DurableWrite.FOLDER_FILE.replace(file.get(), String.join("\n", lines) + "\n");
            }
            return file.isPresent();
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write {}, so a later start may not recognise replica {}. Provide that file with this line: {}",
                    file.get(),
                    number,
                    lines.getLast());
            return false;
        }
    }

    private static List<String> inHex(List<PublicKey> keys) {
        return keys.stream().map(key -> key.encoded().toHex()).toList();
    }

    private static List<String> union(List<String> one, List<String> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().toList();
    }
}
