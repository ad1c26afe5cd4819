package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.config.ChangeText;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The store cells that record a replica's current epoch, and how earlier epochs ended. */
final class EpochCells {
    /** The name prefix for a reconfiguration's HANDOVER, followed by its epoch number modulo {@link Handovers#KEPT}. */
    private static final String HANDOVER = "handover-";

    /** The name prefix for the HANDOVER to a configuration's latest rejoin epoch, numbered in the same way. */
    private static final String RENEWAL = "renewal-";

    /** The current configuration, if the cluster has been reconfigured. */
    private static final String CONFIGURATION = "configuration";

    /** The current rejoin epoch: the number of its configuration, where it began, and the {@link Renewal}. */
    private static final String RENEWED = "renewed";

    /** Marks the store of a new replica as used. It holds the version of the service at that time, or nothing for version 0. */
    private static final String BEGUN = "begun";

    private EpochCells() {}

    /**
     * Returns the membership in the stored epoch or in that of {@code given}, whichever is later.
     *
     * @throws ConfigException if {@code given} was edited in a way that conflicts with the store
     */
    static Membership read(Map<String, Bytes> cells, ClusterConfig given, ReplicaId id) {
        Handovers handovers = Handovers.NONE;
        for (Map.Entry<String, Bytes> cell : cells.entrySet()) {
            if (isHandover(cell.getKey())) {
                handovers = handovers.with(cell.getValue(), cell.getKey().startsWith(RENEWAL));
            }
        }
        Bytes changed = cells.getOrDefault(CONFIGURATION, Bytes.EMPTY);
        ClusterConfig stored = changed.isEmpty()
                ? given
                : ClusterConfig.parse(new String(changed.unsafeArray(), StandardCharsets.UTF_8));
        Bytes renewed = cells.getOrDefault(RENEWED, Bytes.EMPTY);
        if (!renewed.isEmpty()) {
            stored = renewed(stored, renewed.unsafeBuffer());
        }
        if (given.epoch().number() == stored.epoch().number()) {
            requireServiceVersion(
                    given,
                    changed.isEmpty()
                            ? firstServiceVersion(cells, given)
                            : stored.versions().service());
        }
        // Without that HANDOVER, the stored configuration is only a copy of an earlier file, which may be wrong.
        if (handovers.hasChangeTo(stored.epoch())) {
            given = given.withNewerUsigsOf(stored);
            requireUnedited(given, stored);
        }
        return new Membership(given, id, false, handovers).in(later(given, stored));
    }

    private static int firstServiceVersion(Map<String, Bytes> cells, ClusterConfig given) {
        Bytes begun = cells.get(BEGUN);
        if (begun == null || given.epoch().number() > 0) {
            return given.versions().service();
        }
        return begun.isEmpty() ? 0 : begun.unsafeBuffer().getInt();
    }

    /**
     * Rejects an edited service version, with which the service would read its state in the wrong format and never
     * migrate it.
     */
    private static void requireServiceVersion(ClusterConfig given, int stored) {
        if (given.versions().service() != stored) {
            throw new ConfigException(
                    "the configuration has service version " + given.versions().service()
                            + ", but the store is in service version " + stored
                            + ". Undo the edit: only a reconfiguration raises the version");
        }
    }

    /** Rejects an edited configuration. Addresses may differ, so that a whole cluster can move to another network. */
    private static void requireUnedited(ClusterConfig given, ClusterConfig stored) {
        if (given.epoch().code() == stored.epoch().code() && !given.agreesWith(stored)) {
            throw new ConfigException(
                    "the configuration differs from the one that the cluster agreed on for "
                            + stored.epoch() + ", and only addresses may be edited" + differences(stored, given)
                            + ". Undo the edit, or copy another member's cluster.yaml. Use the operator commands to reconfigure a running cluster");
        }
    }

    private static String differences(ClusterConfig stored, ClusterConfig given) {
        List<String> lines = ChangeText.lines(stored, given);
        return lines.isEmpty() ? "" : " (" + String.join("; ", lines) + ")";
    }

    private static ClusterConfig renewed(ClusterConfig config, ByteBuffer in) {
        long number = in.getLong();
        SequenceNumber begin = new SequenceNumber(in.getLong());
        byte[] state = new byte[Digest.LENGTH];
        in.get(state);
        Bytes renewal = Bytes.read(in, in.remaining());
        return number == config.epoch().number()
                ? later(config, config.followedBy(renewal, begin, Digest.of(state)))
                : config;
    }

    private static ClusterConfig later(ClusterConfig one, ClusterConfig other) {
        return Epoch.isBefore(one.epoch().code(), other.epoch().code()) ? other : one;
    }

    /**
     * Returns whether a cell holds a HANDOVER, which is signed and therefore remains valid if the other records are
     * lost.
     */
    static boolean isHandover(String name) {
        return name.startsWith(HANDOVER) || name.startsWith(RENEWAL);
    }

    /** Returns the cell of a replica that starts for the first time. */
    static LogEntry begun(ClusterConfig config) {
        int version = config.versions().service();
        return new LogEntry.Cell(
                BEGUN,
                version == 0
                        ? Bytes.EMPTY
                        : Bytes.wrap(ByteBuffer.allocate(Integer.BYTES)
                                .putInt(version)
                                .array()));
    }

    /** Returns the cells of a replica that starts in the epoch of {@code config}. */
    static List<LogEntry> of(ClusterConfig config) {
        List<LogEntry> cells = new ArrayList<>();
        if (!config.epoch().isFirst()) {
            cells.add(configuration(config));
        }
        if (config.epoch().renewals() > 0) {
            cells.add(renewal(config));
        }
        return cells;
    }

    /**
     * Returns the cells that change when {@code handover} leads to {@code next}. A rejoin epoch does not rewrite the
     * configuration, which may be large.
     */
    static List<LogEntry> after(Verified<Handover> handover, ClusterConfig next) {
        long number = handover.envelope().membershipEpoch() % Handovers.KEPT;
        return Handovers.isRenewal(handover.message())
                ? List.of(new LogEntry.Cell(RENEWAL + number, handover.frame()), renewal(next))
                : List.of(new LogEntry.Cell(HANDOVER + number, handover.frame()), configuration(next));
    }

    private static LogEntry configuration(ClusterConfig config) {
        return new LogEntry.Cell(CONFIGURATION, Bytes.wrap(config.toYaml().getBytes(StandardCharsets.UTF_8)));
    }

    private static LogEntry renewal(ClusterConfig config) {
        Epoch epoch = config.epoch();
        Bytes renewal = Renewal.inForce(config).encode();
        return new LogEntry.Cell(
                RENEWED,
                Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES + Digest.LENGTH + renewal.length())
                        .putLong(epoch.number())
                        .putLong(epoch.begin().value())
                        .put(epoch.state().toArray())
                        .put(renewal.unsafeBuffer())
                        .array()));
    }
}
