package dev.quorate.objects.hosting;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.codec.Codecs;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.random.RandomGenerator;

/** The current call, for the objects of one service. */
public final class CurrentCall implements Agreed {
    private Operation operation;
    private boolean isOrdered;
    private RandomGenerator random;

    /** Present during a replay, because the journal keeps the batch's seed secret. */
    private OptionalLong recordedSeed = OptionalLong.empty();
    /** The version to which the service is migrating; 0 outside a migration. */
    private int migratingTo;

    private long limitReads;

    /** @param isOrdered whether anything was agreed on: not for fast reads */
    void begin(Operation operation, boolean isOrdered) {
        this.operation = operation;
        this.isOrdered = isOrdered;
    }

    public void useSeed(OptionalLong recorded) {
        recordedSeed = recorded;
    }

    void beginMigration(int version) {
        migratingTo = version;
    }

    void end() {
        migratingTo = 0;
        operation = null;
        random = null;
    }

    @Override
    public Instant time() {
        return ordered().time();
    }

    @Override
    public RandomGenerator random() {
        if (random == null) {
            Operation call = ordered();
            random = recordedSeed.isPresent() ? new Random(recordedSeed.getAsLong()) : call.random();
        }
        return random;
    }

    @Override
    public ClientId client() {
        return present().client();
    }

    @Override
    public Optional<String> clientName() {
        return present().clientName();
    }

    @Override
    public SequenceNumber position() {
        return ordered().sequenceNumber();
    }

    @Override
    public Limits limits() {
        limitReads++;
        return present().rules().limits();
    }

    /** Shows a replay whether a call depends on the limits, which the journal lacks. */
    public long limitReads() {
        return limitReads;
    }

    /** Empty in a migration. */
    Optional<Operation> operation() {
        return Optional.ofNullable(operation);
    }

    @Override
    public int serviceVersion() {
        return migratingTo > 0 ? migratingTo : present().serviceVersion();
    }

    @Override
    public <P> Optional<P> prediction(Class<P> type) {
        Bytes prediction = ordered().prediction();
        return prediction.isEmpty()
                ? Optional.empty()
                : Optional.of(Codecs.of(type).decode(prediction.toArray()));
    }

    private Operation ordered() {
        Operation present = present();
        if (!isOrdered) {
            // A fast read is then ordered, and called again with agreed values.
            throw new UnsupportedOperationException(
                    "a fast or local read has no agreed time, random numbers, position or prediction,"
                            + " so this read has to be ordered: call it without readingFrom or --read-from");
        }
        return present;
    }

    private Operation present() {
        if (operation == null) {
            throw new IllegalStateException(
                    migratingTo > 0
                            ? "A migration is no call, so Agreed has only serviceVersion(): set a timer for work that needs more"
                            : "Agreed is valid during a call only: not in a constructor, and not on another thread");
        }
        return operation;
    }
}
