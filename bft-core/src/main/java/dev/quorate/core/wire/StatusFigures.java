package dev.quorate.core.wire;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.NamedCall;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.Trouble;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The field {@code figures} of an INSPECTION: pairs of a key and a value. A reader ignores keys that it does not know, so a later
 * release can add some. A key never changes its meaning.
 */
final class StatusFigures {
    /** Leaves room for later releases. Only {@link #WORKING_PEER} may repeat. */
    static final int MAX_PAIRS = 128 + ClusterConfig.MAX_REPLICAS;

    /** A key takes up to two bytes, and a value up to ten. */
    static final int MAX_BYTES = 12 * MAX_PAIRS;

    private static final long EPOCH = 1;
    private static final long HEALTH = 2;
    private static final long WORKING_PEER = 3;
    private static final long OLDEST_LEVEL = 4;
    private static final long NEWEST_LEVEL = 5;
    private static final long OLDEST_SERVICE = 6;
    private static final long NEWEST_SERVICE = 7;
    private static final long FETCHING_STATE = 8;
    private static final long MAP_ENTRIES = 9;
    private static final long MAP_BYTES = 10;
    private static final long MAP_FETCHED = 11;
    private static final long MAP_SERVED = 12;
    private static final long MAP_SALVAGED = 13;
    private static final long MAP_SCRUBBED = 14;
    private static final long MAP_SCRUB_ROUNDS = 15;
    private static final long MAP_DAMAGES = 16;
    private static final long MAP_DAMAGED = 17;
    private static final long TROUBLE = 18;
    private static final long TROUBLE_AT = 19;
    private static final long TROUBLE_CLIENT = 20;
    private static final long TROUBLE_IS_FAST_READ = 21;
    private static final long JAVA_VERSION = 22;
    private static final long LINKED_PEERS = 23;
    /** In milliseconds, with a sign. */
    private static final long CLOCK_OFFSET = 24;

    private static final long CALLS = 25;

    /** The first of 32 keys for the trouble's method or name, each with eight ASCII characters. Zeros fill the last. */
    private static final long TROUBLE_TEXT = 32;

    private final Map<Long, Long> values = new TreeMap<>();
    private final List<ReplicaId> workingPeers = new ArrayList<>();

    private StatusFigures(List<Long> numbers) {
        if (numbers.size() % 2 != 0 || numbers.size() > 2 * MAX_PAIRS) {
            throw new IllegalArgumentException(numbers.size() + " figures");
        }
        for (int at = 0; at < numbers.size(); at += 2) {
            long key = numbers.get(at);
            long value = numbers.get(at + 1);
            if (key == WORKING_PEER) {
                workingPeers.add(new ReplicaId(small(value)));
            } else if (values.put(key, value) != null) {
                throw new IllegalArgumentException("figure " + key + " twice");
            }
        }
    }

    static List<Long> encode(ReplicaStatus status) {
        List<Long> pairs = new ArrayList<>();
        add(pairs, EPOCH, status.epoch());
        add(pairs, HEALTH, status.health().code());
        status.workingPeers().forEach(peer -> add(pairs, WORKING_PEER, peer.value()));
        add(pairs, OLDEST_LEVEL, status.supported().oldestLevel());
        add(pairs, NEWEST_LEVEL, status.supported().newestLevel());
        add(pairs, OLDEST_SERVICE, status.supported().oldestService());
        add(pairs, NEWEST_SERVICE, status.supported().newestService());
        add(pairs, FETCHING_STATE, status.fetchingState() ? 1 : 0);
        status.map().ifPresent(map -> {
            add(pairs, MAP_ENTRIES, map.entries());
            add(pairs, MAP_BYTES, map.bytes());
            add(pairs, MAP_FETCHED, map.fetchedBytes());
            add(pairs, MAP_SERVED, map.servedBytes());
            add(pairs, MAP_SALVAGED, map.salvagedBytes());
            add(pairs, MAP_SCRUBBED, map.scrubbedBytes());
            add(pairs, MAP_SCRUB_ROUNDS, map.scrubRounds());
            add(pairs, MAP_DAMAGES, map.damages());
            add(pairs, MAP_DAMAGED, map.isDamaged() ? 1 : 0);
        });
        status.trouble().ifPresent(trouble -> add(pairs, trouble));
        if (status.details().javaVersion() > 0) {
            add(pairs, JAVA_VERSION, status.details().javaVersion());
        }
        status.details().linkedPeers().ifPresent(peers -> add(pairs, LINKED_PEERS, peers));
        status.details().clockOffset().ifPresent(offset -> add(pairs, CLOCK_OFFSET, offset.toMillis()));
        status.details().calls().ifPresent(calls -> add(pairs, CALLS, calls));
        return pairs;
    }

    private static void add(List<Long> pairs, Trouble trouble) {
        add(pairs, TROUBLE, trouble.kind().code());
        add(pairs, TROUBLE_AT, trouble.position().value());
        trouble.call().ifPresent(call -> {
            add(pairs, TROUBLE_CLIENT, call.client().value());
            add(pairs, TROUBLE_IS_FAST_READ, call.isFastRead() ? 1 : 0);
        });
        byte[] text =
                trouble.call().map(NamedCall::method).orElse(trouble.name()).getBytes(StandardCharsets.US_ASCII);
        for (int at = 0; at < text.length; at += Long.BYTES) {
            add(
                    pairs,
                    TROUBLE_TEXT + at / Long.BYTES,
                    ByteBuffer.wrap(Arrays.copyOfRange(text, at, at + Long.BYTES))
                            .getLong());
        }
    }

    private static void add(List<Long> pairs, long key, long value) {
        pairs.add(key);
        pairs.add(value);
    }

    /**
     * Completes a status that was read from the other fields.
     *
     * @throws IllegalArgumentException if a known figure is missing, repeated or out of range
     */
    static ReplicaStatus decode(ReplicaStatus plain, List<Long> numbers) {
        StatusFigures figures = new StatusFigures(numbers);
        return new ReplicaStatus(
                plain.replica(),
                plain.view(),
                plain.primary(),
                plain.ordered(),
                plain.executed(),
                plain.stable(),
                plain.pendingRequests(),
                plain.connectedReplicas(),
                plain.connectedClients(),
                plain.rejectedMessages(),
                plain.surplusMessages(),
                plain.rejoining(),
                plain.durability(),
                plain.faulty(),
                figures.flag(FETCHING_STATE),
                figures.map(),
                figures.number(EPOCH),
                figures.supported(),
                ReplicaHealth.ofCode(figures.number(HEALTH)),
                figures.workingPeers,
                Arrays.stream(Trouble.Kind.values())
                        .filter(kind -> kind.code() == figures.values.getOrDefault(TROUBLE, 0L))
                        .findFirst()
                        .map(figures::trouble),
                figures.details());
    }

    private ReplicaStatus.Details details() {
        ReplicaStatus.Details details =
                ReplicaStatus.Details.NONE.withJavaVersion(small(values.getOrDefault(JAVA_VERSION, 0L)));
        if (values.containsKey(CLOCK_OFFSET)) {
            details = details.withClockOffset(Duration.ofMillis(values.get(CLOCK_OFFSET)));
        }
        if (values.containsKey(CALLS)) {
            details = details.withCalls(number(CALLS));
        }
        return values.containsKey(LINKED_PEERS) ? details.withLinkedPeers(small(number(LINKED_PEERS))) : details;
    }

    private Trouble trouble(Trouble.Kind kind) {
        ByteBuffer characters = ByteBuffer.allocate(NamedCall.LONGEST_METHOD);
        for (long key = TROUBLE_TEXT; characters.hasRemaining(); key++) {
            characters.putLong(values.getOrDefault(key, 0L));
        }
        String text = new String(characters.array(), StandardCharsets.US_ASCII).replace("\0", "");
        SequenceNumber at = new SequenceNumber(number(TROUBLE_AT));
        return values.containsKey(TROUBLE_CLIENT)
                ? Trouble.in(
                        kind,
                        new NamedCall(
                                at, new ClientId(small(number(TROUBLE_CLIENT))), text, flag(TROUBLE_IS_FAST_READ)))
                : new Trouble(kind, at, Optional.empty(), text);
    }

    private SupportedVersions supported() {
        return new SupportedVersions(
                small(number(OLDEST_LEVEL)),
                small(number(NEWEST_LEVEL)),
                small(number(OLDEST_SERVICE)),
                small(number(NEWEST_SERVICE)));
    }

    private Optional<MapStatistics> map() {
        if (!values.containsKey(MAP_ENTRIES)) {
            return Optional.empty();
        }
        return Optional.of(new MapStatistics(
                number(MAP_ENTRIES),
                number(MAP_BYTES),
                number(MAP_FETCHED),
                number(MAP_SERVED),
                number(MAP_SALVAGED),
                number(MAP_SCRUBBED),
                number(MAP_SCRUB_ROUNDS),
                number(MAP_DAMAGES),
                flag(MAP_DAMAGED)));
    }

    private long number(long key) {
        long value = values.getOrDefault(key, -1L);
        if (value < 0) {
            throw new IllegalArgumentException("figure " + key + " is missing or out of range");
        }
        return value;
    }

    private boolean flag(long key) {
        if (number(key) > 1) {
            throw new IllegalArgumentException("figure " + key + " is neither 0 nor 1");
        }
        return number(key) == 1;
    }

    private static int small(long value) {
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("figure " + value);
        }
        return (int) value;
    }
}
