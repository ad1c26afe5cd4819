package dev.quorate.core;

import dev.quorate.core.message.Origin;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** An operation that a client asked for, at its agreed position. Immutable. */
public final class Operation {
    private final ClientId client;
    private final SequenceNumber sequenceNumber;
    private final Bytes bytes;
    /** Null in a fast read. */
    private final AgreedValues agreed;

    private final int index;
    private final int serviceVersion;
    private final CallRules rules;
    private final Optional<String> clientName;

    /** Null unless the client has asked for a receipt. */
    private final Consumer<Optional<Origin>> receipt;

    /** An operation at the beginning of 1970, for tests of a service. */
    public Operation(ClientId client, SequenceNumber sequenceNumber, Bytes bytes) {
        this(client, sequenceNumber, bytes, AgreedValues.NONE, 0);
    }

    /**
     * @param agreed what was agreed on for the batch that it is part of
     * @param index see {@link #index}
     */
    public Operation(ClientId client, SequenceNumber sequenceNumber, Bytes bytes, AgreedValues agreed, int index) {
        this(
                client,
                sequenceNumber,
                bytes,
                Objects.requireNonNull(agreed, "agreed"),
                index,
                0,
                CallRules.FIRST,
                Optional.empty(),
                null);
    }

    private Operation(
            ClientId client,
            SequenceNumber sequenceNumber,
            Bytes bytes,
            AgreedValues agreed,
            int index,
            int serviceVersion,
            CallRules rules,
            Optional<String> clientName,
            Consumer<Optional<Origin>> receipt) {
        this.clientName = clientName;
        this.receipt = receipt;
        this.rules = rules;
        this.client = client;
        this.sequenceNumber = sequenceNumber;
        this.bytes = bytes;
        this.agreed = agreed;
        this.index = index;
        this.serviceVersion = serviceVersion;
    }

    /**
     * An operation for {@link ReplicatedService#read}. Nothing was agreed on for it, so {@link #time}, {@link #random} and {@link
     * #prediction} throw an {@link UnsupportedOperationException}. Let that pass: the client then has the read ordered.
     *
     * @param executed the last position that the replica has executed
     */
    public static Operation ofFastRead(ClientId client, SequenceNumber executed, Bytes bytes) {
        return new Operation(client, executed, bytes, null, 0, 0, CallRules.FIRST, Optional.empty(), null);
    }

    private AgreedValues agreed() {
        if (agreed == null) {
            throw new UnsupportedOperationException("a fast read has no agreed values, so this read has to be ordered");
        }
        return agreed;
    }

    /** A copy of this operation in another version of the service, for tests. The constructors give version 0. */
    public Operation withServiceVersion(int version) {
        return version == serviceVersion
                ? this
                : new Operation(client, sequenceNumber, bytes, agreed, index, version, rules, clientName, receipt);
    }

    /** A copy of this operation under other rules, for tests. The constructors give {@link CallRules#FIRST}. */
    public Operation withRules(CallRules others) {
        return new Operation(
                client,
                sequenceNumber,
                bytes,
                agreed,
                index,
                serviceVersion,
                Objects.requireNonNull(others),
                clientName,
                receipt);
    }

    /** A copy of this operation whose client has another name, for tests. */
    public Operation withClientName(Optional<String> name) {
        return name.equals(clientName)
                ? this
                : new Operation(client, sequenceNumber, bytes, agreed, index, serviceVersion, rules, name, receipt);
    }

    /**
     * How a replica marks an operation whose client has asked for a receipt. Not for programs.
     *
     * @param origins for an operation with a call key: gets the first execution under that key, if a receipt may name it
     */
    public Operation withReceipt(Consumer<Optional<Origin>> origins) {
        return new Operation(client, sequenceNumber, bytes, agreed, index, serviceVersion, rules, clientName, origins);
    }

    /** Sets the execution that the receipt names. A call with a call key gets no receipt unless this method sets one. */
    void redirectReceipt(Optional<Origin> origin) {
        if (needsReceipt()) {
            receipt.accept(origin);
        }
    }

    /** Whether the replicas will sign this operation and its result. */
    public boolean needsReceipt() {
        return receipt != null;
    }

    /** The operation's place in its batch. Calls count up from 0, and timers, which run first, count down from -1. */
    public int index() {
        return index;
    }

    /** Whether this is a {@linkplain ReplicatedService#timerSource timer} that fires, and not a client's call. */
    public boolean isTimer() {
        return index < 0;
    }

    /** The name that the configuration gives to the {@link #client}; empty if it gives none. */
    public Optional<String> clientName() {
        return clientName;
    }

    /** The operation that this one wraps. */
    Operation withBytes(Bytes inner) {
        return new Operation(client, sequenceNumber, inner, agreed, index, serviceVersion, rules, clientName, receipt);
    }

    /** The level and the limits that are in force at its position. */
    public CallRules rules() {
        return rules;
    }

    /** The {@linkplain ReplicatedService#newestServiceVersion version} of the service that is in force at its position. */
    public int serviceVersion() {
        return serviceVersion;
    }

    /**
     * The agreed time: the primary's clock, the same at every replica; never goes back. Use it instead of a clock. A {@linkplain
     * #ofFastRead fast read} that asks for it is ordered. A faulty primary can shift it by {@code maxClockSkewMillis}, and in MinBFT back to
     * the time of the call before.
     */
    public Instant time() {
        return agreed().time();
    }

    /**
     * Random numbers, the same at every replica and different for each operation. Each call restarts the sequence. See
     * {@link AgreedValues} on who may foresee them.
     */
    public RandomGenerator random() {
        byte[] place = ByteBuffer.allocate(Integer.BYTES).putInt(index).array();
        byte[] seed = Digest.sha256(agreed().seed().unsafeArray(), place).toArray();
        // The algorithm of java.util.Random is part of its specification: the same on every machine.
        return new Random(ByteBuffer.wrap(seed).getLong());
    }

    /** The agreed prediction for its batch; empty unless the service is a {@link PredictingService}. */
    public Bytes prediction() {
        return agreed().prediction();
    }

    /** The client that signed it. */
    public ClientId client() {
        return client;
    }

    /** The position of the batch that it is part of: the same at every replica. */
    public SequenceNumber sequenceNumber() {
        return sequenceNumber;
    }

    /** What the client sent. A service may keep it: it does not retain a larger buffer. */
    public Bytes bytes() {
        return bytes.compact();
    }

    /** What the client sent, as a fresh array. */
    public byte[] toByteArray() {
        return bytes.toArray();
    }

    /** What the client sent, as a read-only buffer. */
    public ByteBuffer asByteBuffer() {
        return ByteBuffer.wrap(bytes.unsafeArray()).asReadOnlyBuffer();
    }

    /** What the client sent, as UTF-8. */
    public String asString() {
        return new String(bytes.unsafeArray(), StandardCharsets.UTF_8);
    }

    /** What the client sent, as 8 bytes, big-endian; throws {@link IllegalArgumentException} for other lengths. */
    public long asLong() {
        if (bytes.length() != Long.BYTES) {
            throw new IllegalArgumentException("an operation of " + bytes.length() + " bytes is not a long");
        }
        return ByteBuffer.wrap(bytes.unsafeArray()).getLong();
    }

    @Override
    public String toString() {
        return "operation of " + client + " at " + sequenceNumber + " (" + bytes + ")";
    }
}
