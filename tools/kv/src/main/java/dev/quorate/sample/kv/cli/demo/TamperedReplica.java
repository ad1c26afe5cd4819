package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.EndOfInput;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The program of a replica whose owner has tampered with its code, and falsifies the {@link Balance} on demand. It takes its
 * orders from its standard input. It is separate from {@code kv replica}, so that nothing can make an ordinary replica lie.
 */
public final class TamperedReplica extends ForwardingService {
    enum Order {
        LIE,
        TELL_THE_TRUTH,
        /** Overwrites the stored balance during the next request. */
        ALTER_THE_STATE;

        void giveTo(ReplicaProcess replica) throws IOException {
            replica.writeLine(name());
        }
    }

    private static final Bytes FALSE_BALANCE = Balance.text("1000000");
    private static final Bytes QUESTION = Bytes.wrap(OperationFormat.encode(new KvOperation.Get(Balance.KEY)));
    private static final Bytes LIE = Bytes.wrap(ResultFormat.encode(new KvResult.Value(Optional.of(FALSE_BALANCE))));
    private static final Bytes FORGERY =
            Bytes.wrap(OperationFormat.encode(new KvOperation.Put(Balance.KEY, FALSE_BALANCE)));

    private static final Bytes AUDIT = Bytes.wrap(OperationFormat.encode(new KvOperation.Get(Balance.AUDIT)));

    private final AtomicInteger obeyed = new AtomicInteger();
    private final AtomicBoolean mustAlter = new AtomicBoolean();
    private volatile boolean lies;

    /**
     * A false result of an ordered call is part of the state, and may be left from an earlier process. The replica cannot pass this
     * position without having replaced it.
     */
    private long taintedUntil = Long.MAX_VALUE;

    private TamperedReplica(ReplicatedService store) {
        super(store);
    }

    /** Takes the arguments that {@link ReplicaProcess} gives to {@code kv}. */
    public static void main(String[] args) throws IOException {
        System.setProperty(
                "quorate.vouchFor", TamperedReplica.class.getName()); // It differs from its peers on purpose.
        TamperedReplica tampered = new TamperedReplica(new KvFolder(Path.of(args[1])).store());
        Schedulers.runAside("orders", tampered::obeyUntilEndOfInput);
        // A replay does not repeat the tampering.
        String[] others = Stream.concat(Stream.of(args), Stream.of("--accept-changed-results"))
                .filter(word -> !word.equals(EndOfInput.OPTION))
                .toArray(String[]::new);
        System.exit(OperatorCommand.execute("tampered-kv", () -> tampered, others));
    }

    private void obeyUntilEndOfInput() {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                switch (Order.valueOf(line)) {
                    case LIE -> lies = true;
                    case TELL_THE_TRUTH -> lies = false;
                    case ALTER_THE_STATE -> mustAlter.set(true);
                }
                obeyed.incrementAndGet();
            }
        } catch (IOException e) {
            // Whoever started this process is gone all the same.
        }
        Runtime.getRuntime().halt(0);
    }

    @Override
    public boolean mayWatch(ClientId client, KeyRange range) {
        return true;
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        if (mustAlter.getAndSet(false)) {
            super.execute(Operation.of(operation.client(), operation.sequenceNumber(), FORGERY, operation.rules()));
        }
        boolean isLie = liesTo(operation);
        if (isLie || taintedUntil == Long.MAX_VALUE) {
            taintedUntil = operation.sequenceNumber().value()
                    + operation.rules().limits().get(Limit.WINDOW);
        }
        return isLie ? LIE.toArray() : super.execute(operation);
    }

    @Override
    public ReadResult read(Operation operation) throws Exception {
        if (operation.bytes().equals(AUDIT)) {
            return ReadResult.of(ResultFormat.encode(new KvResult.Value(audit(operation))));
        }
        ReadResult truth = super.read(operation);
        return liesTo(operation) ? ReadResult.of(LIE.toArray(), operation.sequenceNumber()) : truth;
    }

    /** See {@link Balance#ordersUndoneBy}. */
    private Optional<Bytes> audit(Operation now) throws Exception {
        int orders = obeyed.get(); // First, so that the effects of these orders are seen below.
        byte[] stored = super.read(Operation.of(now.client(), now.sequenceNumber(), QUESTION, now.rules()))
                .value();
        boolean isTampered = lies
                || mustAlter.get()
                || Bytes.wrap(stored).equals(LIE)
                || now.sequenceNumber().value() < taintedUntil;
        return isTampered ? Optional.empty() : Optional.of(Balance.text(String.valueOf(orders)));
    }

    private boolean liesTo(Operation operation) {
        return lies && operation.bytes().equals(QUESTION);
    }
}
