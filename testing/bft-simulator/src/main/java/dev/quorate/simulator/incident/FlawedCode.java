package dev.quorate.simulator.incident;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.message.Result;
import dev.quorate.core.timer.Timer;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.service.Alarms;
import dev.quorate.simulator.workload.Application;
import dev.quorate.simulator.workload.SimService;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The program that all parties of a run with operators deploy: {@link SimService} on a map, with keys. A <em>booking</em> adds to a
 * register, and returns how often its client has made it. One booking of one client meets the flaw. In a run with an
 * application, the program is that application's service, which the same call halts.
 */
public final class FlawedCode {
    static final String BOOKING = "book ";
    public static final String BAD_CALL = BOOKING + "too much";
    static final String FIRST_RUN = "run 1,";

    private static final Bytes REGISTERS = Bytes.fromHex("00");
    private static final Bytes STRAY = Bytes.fromHex("01");

    private final boolean splits;
    private final boolean setsTimers;
    private final Optional<Application> application;
    private long flawedUpTo = Long.MAX_VALUE;
    private final NavigableSet<SequenceNumber> strikes = new TreeSet<>();
    private int processes;

    public FlawedCode(Incident incident, boolean setsTimers, Optional<Application> application) {
        this.application = application;
        this.setsTimers = setsTimers;
        this.splits = incident.splits();
    }

    /** The service of a replica or of a command. */
    public ReplicatedService deployed() {
        return service(++processes, (client, at) -> false);
    }

    /** The service whose results the checkers expect. It neither halts nor splits. */
    ReplicatedService reference(BiPredicate<ClientId, SequenceNumber> refused) {
        return service(0, refused);
    }

    private ReplicatedService service(int process, BiPredicate<ClientId, SequenceNumber> refused) {
        if (application.isEmpty()) {
            return new Service(process, refused);
        }
        return new ForwardingService(application.get().newService()) {
            @Override
            public byte[] execute(Operation operation) throws Exception {
                if (refused.test(operation.client(), operation.sequenceNumber())) {
                    return answerRefused(operation, refusal(operation));
                }
                if (meetsFlaw(operation) && process > 0) {
                    strike(operation.sequenceNumber());
                }
                return super.execute(operation);
            }

            @Override
            public boolean mayWatch(ClientId client, KeyRange range) {
                return true;
            }

            @Override
            public Optional<TimerSource> timerSource() {
                return super.timerSource().map(timers -> new RefusingTimers(timers, refused));
            }
        };
    }

    public Optional<Application> application() {
        return application;
    }

    private boolean meetsFlaw(Operation operation) {
        return isBad(operation) && operation.sequenceNumber().value() <= flawedUpTo;
    }

    /** Halts the replica, unless the flaw splits the replicas. */
    private void strike(SequenceNumber at) {
        strikes.add(at);
        if (!splits) {
            throw new Flaw();
        }
    }

    private static OperationRefusedException refusal(Operation operation) {
        return new OperationRefusedException(
                Result.refusedByDecision(operation.rules().maxResultBytes())
                        .value()
                        .toArray());
    }

    /** The calls after this position no longer meet the flaw. */
    public void correctAfter(SequenceNumber position) {
        flawedUpTo = position.value();
    }

    /** Whether some replica has met the flaw. */
    public boolean hasStruck() {
        return !strikes.isEmpty();
    }

    public boolean hasSplit(SequenceNumber at) {
        return splits && strikes.floor(at) != null;
    }

    /** Whether a call at this position has written something else in each process. */
    boolean splitsAt(SequenceNumber at) {
        return splits && strikes.contains(at);
    }

    static boolean isBad(Operation operation) {
        return operation.client().equals(Incident.CULPRIT)
                && KeyedCalls.withoutKey(operation).asString().equals(BAD_CALL);
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(US_ASCII));
    }

    private static SimService registersIn(StateMap state) throws IOException {
        SimService registers = new SimService();
        Optional<Bytes> stored = state.get(REGISTERS);
        if (stored.isPresent()) {
            registers.restore(
                    new SnapshotReader(new ByteArrayInputStream(stored.get().unsafeArray()), 0));
        }
        return registers;
    }

    private static byte[] onRegisters(Operation operation, StateMap state) throws IOException {
        SimService registers = registersIn(state);
        byte[] result = registers.execute(operation);
        ByteArrayOutputStream after = new ByteArrayOutputStream();
        try (SnapshotWriter out = new SnapshotWriter(after, 0)) {
            registers.snapshot(out);
        }
        state.put(REGISTERS, Bytes.wrap(after.toByteArray()));
        return result;
    }

    /** Whether the poison request has caused this failure. */
    static boolean isFlaw(Throwable thrown) {
        return thrown instanceof Flaw || (thrown.getCause() != null && isFlaw(thrown.getCause()));
    }

    private static final class Flaw extends StackOverflowError {
        private static final long serialVersionUID = 1;
    }

    /** A decision refuses a client's timers along with its calls. */
    private record RefusingTimers(TimerSource timers, BiPredicate<ClientId, SequenceNumber> refused)
            implements TimerSource {
        @Override
        public void fire(Operation timer) throws Exception {
            if (refused.test(timer.client(), timer.sequenceNumber())) {
                onRefused(timer, refusal(timer));
            } else {
                timers.fire(timer);
            }
        }

        @Override
        public Optional<Timer> earliest() {
            return timers.earliest();
        }

        @Override
        public Optional<Timer> earliestDue(Instant now, Predicate<ClientId> clients) {
            return timers.earliestDue(now, clients);
        }

        @Override
        public ClientId ownerOf(Timer timer) {
            return timers.ownerOf(timer);
        }

        @Override
        public void remove(Operation timer) throws Exception {
            timers.remove(timer);
        }

        @Override
        public void onRefused(Operation timer, OperationRefusedException refusal) throws Exception {
            timers.onRefused(timer, refusal);
        }

        @Override
        public String nameOf(Bytes key) {
            return timers.nameOf(key);
        }
    }

    private final class Service extends MapService {
        private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));
        private final Optional<Alarms> alarms = setsTimers ? Optional.of(new Alarms(this)) : Optional.empty();

        /** 0 for the reference. */
        private final int process;

        private final BiPredicate<ClientId, SequenceNumber> refused;

        Service(int process, BiPredicate<ClientId, SequenceNumber> refused) {
            this.process = process;
            this.refused = refused;
        }

        @Override
        public Optional<TimerSource> timerSource() {
            return alarms.map(TimerSource.class::cast);
        }

        @Override
        public byte[] execute(Operation operation) throws Exception {
            return keyed.execute(operation, super::execute);
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws Exception {
            if (refused.test(operation.client(), operation.sequenceNumber())) {
                throw refusal(operation);
            }
            if (alarms.isPresent()) {
                alarms.get().change(operation, state);
            }
            return operation.asString().startsWith(BOOKING) ? book(operation, state) : onRegisters(operation, state);
        }

        private byte[] book(Operation operation, StateMap state) throws IOException {
            SequenceNumber at = operation.sequenceNumber();
            boolean isFlawed = meetsFlaw(operation);
            if (isFlawed && process > 0) {
                strike(at);
                state.put(STRAY, bytes("process " + process));
            }
            Bytes booking = bytes(operation.client() + operation.asString());
            int runs = 1 + state.get(booking).map(Bytes::length).orElse(0);
            state.put(booking, Bytes.wrap(new byte[runs]));
            Bytes addition = bytes(isFlawed && splits ? "add x 1000" : "add x 10");
            AgreedValues agreed = new AgreedValues(operation.time(), Bytes.EMPTY, Bytes.EMPTY);
            byte[] sum = onRegisters(
                    Operation.of(operation.client(), at, addition, CallRules.newest())
                            .inBatch(agreed, 0),
                    state);
            return ("run " + runs + ", x " + new String(sum, US_ASCII)).getBytes(US_ASCII);
        }

        @Override
        protected ReadResult read(Operation operation, StateMap state) throws IOException {
            return registersIn(state).read(operation);
        }
    }
}
