package dev.quorate.core.minbft;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.execution.ProtocolState;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where the streams of MinBFT start: replicated state, so that all replicas with the same state start them at the same
 * places. The primary orders certificates whose signers name these places. Of {@code f+1} signers, one is correct.
 *
 * <p>Bound: one set of starts per checkpoint in a window.
 */
public class StreamStarts implements ProtocolState {
    /**
     * Where the streams start.
     *
     * @param after the checkpoint that covers all messages before the starts
     * @param positions each stream's start, in order of replica id
     * @param lastViews in the same order, the highest view that any signer reports the replica to have moved to; at
     *     least one signer is correct
     */
    record Starts(SequenceNumber after, List<StreamPosition> positions, List<View> lastViews) {
        Starts {
            positions = List.copyOf(positions);
            lastViews = List.copyOf(lastViews);
        }
    }

    private final ClusterConfig config;
    private final int weakQuorum;
    /** Null until this replica has the state with which the epoch begins. */
    private Starts current;

    private final NavigableMap<SequenceNumber, Starts> atCheckpoints = new TreeMap<>();

    /** @param weakQuorum {@code f+1} */
    public StreamStarts(ClusterConfig config, int weakQuorum) {
        this.config = config;
        this.weakQuorum = weakQuorum;
        if (config.epoch().isFirst()) {
            current = first(new TreeMap<>());
        }
    }

    /** The starts at the beginning of an epoch. Streams continue there, unless their replica has a new USIG. */
    private Starts first(Map<Integer, StreamPosition> before) {
        List<StreamPosition> positions = new ArrayList<>();
        config.replicas().forEach(replica -> {
            long own = config.usig()
                    .map(usigs -> usigs.identity(replica.id()).epoch())
                    .orElse(0L);
            long place = Optional.ofNullable(before.get(replica.number()))
                    .map(StreamPosition::counter)
                    .filter(known -> UniqueIdentifier.epochOf(known) == own)
                    .orElse(UniqueIdentifier.firstPlace(own));
            positions.add(new StreamPosition(place, Optional.empty()));
        });
        return new Starts(config.epoch().begin(), positions, Collections.nCopies(positions.size(), View.ZERO));
    }

    /** The starts that belong to the state at the stable checkpoint; empty if this replica lacks that state. */
    Optional<Starts> since(SequenceNumber stable) {
        Map.Entry<SequenceNumber, Starts> last = atCheckpoints.floorEntry(stable);
        return last != null
                ? Optional.of(last.getValue())
                : atCheckpoints.isEmpty()
                        ? Optional.ofNullable(current)
                        : Optional.of(atCheckpoints.firstEntry().getValue());
    }

    /** The starts that belong to the state at the stable checkpoint. Those of older states are discarded. */
    Optional<Starts> at(SequenceNumber stable) {
        discard(stable);
        return since(stable);
    }

    /** The certificate that an ordered message holds, if any. */
    protected Optional<StableCertificate> certificateIn(ReplicaMessage ordered) {
        return ordered instanceof MinStarts starts ? Optional.of(starts.certificate()) : Optional.empty();
    }

    /** The newest checkpoint whose certificate was executed in this epoch, or the position with which the epoch began. */
    protected final SequenceNumber lastOrdered() {
        return current == null ? config.epoch().begin() : current.after();
    }

    @Override
    public void execute(ReplicaMessage ordered) {
        certificateIn(ordered).ifPresent(this::execute);
    }

    void execute(StableCertificate certificate) {
        if (current != null) {
            current = with(certificate);
        }
    }

    /** The most messages by which a certificate would advance any start; 0 if this replica has no state. */
    long gain(StableCertificate certificate) {
        if (current == null) {
            return 0;
        }
        List<StreamPosition> later = with(certificate).positions();
        return IntStream.range(0, later.size())
                .mapToLong(
                        i -> later.get(i).counter() - current.positions().get(i).counter())
                .max()
                .orElse(0);
    }

    /**
     * The starts that executing a certificate would produce. Older certificates count too, or ordering a useless
     * certificate for each checkpoint could block all useful ones. To be called only if this replica has a state.
     */
    Starts with(StableCertificate certificate) {
        SequenceNumber at = certificate.sequenceNumber();
        if (!at.isAfter(config.epoch().begin())) {
            return current;
        }
        List<Checkpoint> signers =
                certificate.checkpoints().stream().map(Signed::message).toList();
        List<StreamPosition> further = new ArrayList<>();
        List<View> lastViews = new ArrayList<>();
        for (StreamPosition before : current.positions()) {
            ReplicaId of = new ReplicaId(further.size());
            lastViews.add(named(of, signers)
                    .flatMap(position -> position.left().stream())
                    .map(StreamPosition.Left::view)
                    .reduce(
                            current.lastViews().get(of.value()),
                            (one, other) -> one.compareTo(other) < 0 ? other : one));
            StreamPosition now = start(of, signers, weakQuorum);
            further.add(now.counter() > before.counter() ? now : before);
        }
        return new Starts(at.isAfter(current.after()) ? at : current.after(), further, lastViews);
    }

    /**
     * Computes a stream's start and the last VIEW-CHANGE before it. The start is no later than a place that a correct
     * signer names.
     *
     * @param weak {@code f+1}
     */
    static StreamPosition start(ReplicaId of, List<Checkpoint> signers, int weak) {
        List<StreamPosition> named = named(of, signers).toList();
        if (named.size() < weak) {
            return StreamPosition.FIRST;
        }
        long counter = named.stream()
                .map(StreamPosition::counter)
                .sorted(Comparator.reverseOrder())
                .toList()
                .get(weak - 1);
        // Each VIEW-CHANGE is proven by its UI, so take the highest one before the start from any signer.
        Optional<StreamPosition.Left> left = named.stream()
                .flatMap(position -> position.left().stream())
                .filter(before -> before.ui().place() < counter)
                .max(Comparator.comparing(StreamPosition.Left::view));
        return new StreamPosition(counter, left);
    }

    private static Stream<StreamPosition> named(ReplicaId of, List<Checkpoint> signers) {
        return signers.stream()
                .filter(signer -> of.value() < signer.streams().size())
                .map(signer -> signer.streams().get(of.value()));
    }

    // --- snapshots

    /** Encodes the starts for the state at a checkpoint; empty until the first STARTS or epoch change. */
    @Override
    public Bytes snapshot(SequenceNumber checkpoint) {
        if (current == null || config.usig().isEmpty()) {
            return Bytes.EMPTY;
        }
        atCheckpoints.put(checkpoint, current);
        if (current.after().equals(SequenceNumber.ZERO)) {
            return Bytes.EMPTY;
        }
        int length = Long.BYTES + Integer.BYTES;
        for (StreamPosition position : current.positions()) {
            length += Integer.BYTES + 3 * Long.BYTES + Integer.BYTES;
            length += position.left()
                    .map(left -> 2 * Long.BYTES + left.ui().certificate().length())
                    .orElse(0);
        }
        ByteBuffer out = ByteBuffer.allocate(length)
                .putLong(current.after().value())
                .putInt(current.positions().size());
        for (int i = 0; i < current.positions().size(); i++) {
            StreamPosition position = current.positions().get(i);
            out.putInt(config.replica(new ReplicaId(i)).number())
                    .putLong(current.lastViews().get(i).number())
                    .putLong(position.counter());
            if (position.left().isPresent()) {
                UniqueIdentifier ui = position.left().get().ui();
                out.putLong(position.left().get().view().number())
                        .putInt(2 * Long.BYTES + ui.certificate().length())
                        .putLong(ui.epoch())
                        .putLong(ui.counter())
                        .put(ui.certificate().unsafeBuffer());
            } else {
                out.putLong(0).putInt(0);
            }
        }
        return Bytes.wrap(out.array());
    }

    @Override
    public void restore(SequenceNumber checkpoint, Bytes snapshot) {
        ByteBuffer in = snapshot.unsafeBuffer();
        boolean present = !snapshot.isEmpty();
        boolean begins = checkpoint.equals(config.epoch().begin());
        SequenceNumber after = SequenceNumber.ZERO;
        Map<Integer, StreamPosition> positions = new TreeMap<>();
        Map<Integer, View> lastViews = new TreeMap<>();
        if (present) {
            after = new SequenceNumber(in.getLong());
            for (int left = in.getInt(); left > 0; left--) {
                int number = in.getInt();
                lastViews.put(number, new View(in.getLong()));
                positions.put(number, position(in));
            }
        }
        if (begins || !present) {
            current = first(positions);
        } else {
            current = new Starts(
                    after,
                    config.replicas().stream()
                            .map(replica -> positions.getOrDefault(replica.number(), StreamPosition.FIRST))
                            .toList(),
                    config.replicas().stream()
                            .map(replica -> lastViews.getOrDefault(replica.number(), View.ZERO))
                            .toList());
        }
        atCheckpoints.tailMap(checkpoint, true).clear();
        if (checkpoint.compareTo(config.epoch().begin()) < 0) {
            current = null; // From an earlier epoch: this epoch's initial state is still to come.
        } else {
            atCheckpoints.put(checkpoint, current);
        }
    }

    private static StreamPosition position(ByteBuffer in) {
        long counter = in.getLong();
        View view = new View(in.getLong());
        int length = in.getInt();
        if (length == 0) {
            return new StreamPosition(counter, Optional.empty());
        }
        long epoch = in.getLong();
        long number = in.getLong();
        byte[] certificate = new byte[length - 2 * Long.BYTES];
        in.get(certificate);
        return new StreamPosition(
                counter,
                Optional.of(
                        new StreamPosition.Left(view, new UniqueIdentifier(epoch, number, Bytes.wrap(certificate)))));
    }

    /** Discards the starts of states older than the stable checkpoint. */
    private void discard(SequenceNumber stable) {
        SequenceNumber last = atCheckpoints.floorKey(stable);
        if (last != null) {
            atCheckpoints.headMap(last, false).clear();
        }
    }
}
