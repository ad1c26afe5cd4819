package dev.quorate.core.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.NamedCall;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.TestOperations;
import dev.quorate.core.Trouble;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Whatever a service does, its replica and the others get along with it. */
class ServiceRunnerTest {
    private static final RequestId READ = new RequestId(new ClientId(0), 1, 1);
    private static final CallRules RULES = new CallRules(
            Versions.newestLevel(),
            Limits.defaults().with(Limit.MAX_PREDICTION_BYTES, 3).with(Limit.MAX_RESULT_BYTES, 3));

    /** Does as a test says. */
    private static class Obedient implements PredictingService {
        @Override
        public byte[] execute(Operation operation) throws OperationRefusedException {
            return new byte[0];
        }

        @Override
        public byte[] predict(List<Operation> operations) throws Exception {
            return new byte[3];
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) throws Exception {
            return true;
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }

    @Test
    void aReadIsStampedWithTheLastPositionThatWasExecuted() {
        ServiceRunner runner = reading(operation -> ReadResult.of(new byte[] {7}));
        assertThat(read(runner)).isEqualTo(new Event.ReadDone(READ, seq(0), ok(7)));
        execute(runner, 5);
        assertThat(read(runner)).isEqualTo(new Event.ReadDone(READ, seq(5), ok(7)));
    }

    @Test
    void aReadIsStampedWithThePositionThatTheServiceNames() {
        ServiceRunner runner = reading(operation -> ReadResult.of(new byte[] {7}, seq(3)));
        execute(runner, 5);
        assertThat(read(runner)).isEqualTo(new Event.ReadDone(READ, seq(3), ok(7)));
    }

    @Test
    void aReadThatFailsIsAnError() {
        assertFailed(reading(operation -> {
            throw new IllegalStateException("a test says so");
        }));
        assertFailed(reading(operation -> null));
        // From the future.
        assertFailed(reading(operation -> ReadResult.of(new byte[0], seq(1))));
        assertFailed(new ServiceRunner(new Obedient(), RULES, 0));
        assertThat(read(reading(operation -> ReadResult.of(new byte[4])))
                        .result()
                        .outcome())
                .isEqualTo(Result.Outcome.RESULT_TOO_LARGE);
    }

    @Test
    void aReadThatAsksForAnAgreedValueHasToBeOrdered() {
        List<Function<Operation, Object>> questions =
                List.of(Operation::time, Operation::random, Operation::prediction);
        for (Function<Operation, Object> question : questions) {
            assertFailed(reading(operation -> ReadResult.of(new byte[question.apply(operation) == null ? 0 : 1])));
        }
    }

    @Test
    void theReasonOfARefusalIsInTheResult() {
        Result refused = Result.refused(Bytes.wrap("no!".getBytes(StandardCharsets.UTF_8)));
        assertThat(refusing(new OperationRefusedException("no!"))).isEqualTo(refused);
        assertThat(refusing(new OperationRefusedException(new byte[] {'n', 'o', '!'})))
                .isEqualTo(refused);
        assertThat(refusing(new OperationRefusedException("four")).outcome())
                .isEqualTo(Result.Outcome.RESULT_TOO_LARGE);
    }

    /** One batch may hold hundreds of requests with the largest results that there may be. */
    @Test
    void theResultsOfABatchAreNotHeldAtOnceIfTheyAreLarge() {
        byte[] half = new byte[ServiceRunner.PORTION_BYTES / 2];
        ServiceRunner runner = new ServiceRunner(
                new Obedient() {
                    @Override
                    public byte[] execute(Operation operation) {
                        return half;
                    }
                },
                new CallRules(Versions.newestLevel(), Limits.defaults().with(Limit.MAX_RESULT_BYTES, half.length)),
                0);
        Operation operation = TestOperations.of(new ClientId(0), seq(1), Bytes.EMPTY);
        List<Integer> parts = new ArrayList<>();
        Event.Executed last = runner.execute(
                new Effect.Execute(seq(1), Collections.nCopies(5, operation)),
                first -> parts.add(first.results().size()));
        assertThat(parts).containsExactly(2, 2);
        assertThat(last.results()).hasSize(1);
    }

    @Test
    void aRefusalTakesNoStackTrace() {
        assertThat(new OperationRefusedException("no!").getStackTrace()).isEmpty();
    }

    private static Result refusing(OperationRefusedException refusal) {
        ServiceRunner runner = new ServiceRunner(
                new Obedient() {
                    @Override
                    public byte[] execute(Operation operation) throws OperationRefusedException {
                        throw refusal;
                    }
                },
                RULES,
                0);
        Operation operation = TestOperations.of(new ClientId(0), seq(1), Bytes.EMPTY);
        return runner.execute(new Effect.Execute(seq(1), List.of(operation)), first -> {})
                .results()
                .get(0);
    }

    @Test
    void aPredictionThatFailsIsEmpty() {
        assertThat(predict(new Obedient()).length()).isEqualTo(3);
        assertThat(predict(new Obedient() {
                    @Override
                    public byte[] predict(List<Operation> operations) {
                        return new byte[4];
                    }
                }))
                .isEqualTo(Bytes.EMPTY);
        assertThat(predict(new Obedient() {
                    @Override
                    public byte[] predict(List<Operation> operations) {
                        return null;
                    }
                }))
                .isEqualTo(Bytes.EMPTY);
        assertThat(predict(new Obedient() {
                    @Override
                    public byte[] predict(List<Operation> operations) throws Exception {
                        throw new IOException("a test says so");
                    }
                }))
                .isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aJudgementThatFailsIsARefusal() {
        Effect.Judge judge = new Effect.Judge(seq(1), Digest.sha256(Bytes.EMPTY), List.of(), Bytes.EMPTY);
        assertThat(new ServiceRunner(new Obedient(), RULES, 0).judge(judge).accepted())
                .isTrue();
        assertThat(new ServiceRunner(
                                new Obedient() {
                                    @Override
                                    public boolean accepts(List<Operation> operations, byte[] prediction) {
                                        throw new IllegalStateException("a test says so");
                                    }
                                },
                                RULES,
                                0)
                        .judge(judge)
                        .accepted())
                .isFalse();
    }

    /** Any client can cause them. */
    @Test
    void exceptionsOfOneTypeAreLoggedEverMoreRarely() {
        ServiceRunner runner = new ServiceRunner(new Clumsy(), RULES, 0);
        Operation operation = TestOperations.of(new ClientId(0), seq(1), Bytes.EMPTY);
        assertFewLines(() -> runner.execute(new Effect.Execute(seq(1), List.of(operation)), first -> {}));
        assertFewLines(() -> runner.predict(new Effect.Predict(seq(1), View.ZERO, List.of(operation))));
        assertFewLines(() ->
                runner.judge(new Effect.Judge(seq(1), Digest.sha256(Bytes.EMPTY), List.of(operation), Bytes.EMPTY)));
    }

    @Test
    void theLogNamesTheCallThatThrowsAnError() {
        ServiceRunner runner = new ServiceRunner(
                new Obedient() {
                    @Override
                    public byte[] execute(Operation operation) {
                        if (operation.client().value() == 7) {
                            throw new StackOverflowError();
                        }
                        return new byte[0];
                    }

                    @Override
                    public Optional<String> methodOf(Operation operation) {
                        return Optional.of("pay\nERROR");
                    }
                },
                RULES,
                0);
        List<Operation> batch = Stream.of(1, 7, 2)
                .map(client -> TestOperations.of(new ClientId(client), seq(41), Bytes.EMPTY))
                .toList();

        List<ILoggingEvent> lines =
                logOf(() -> assertThatThrownBy(() -> runner.call(new Effect.Execute(seq(41), batch), first -> {}))
                        .isInstanceOf(StackOverflowError.class));

        assertThat(lines)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "The service threw java.lang.StackOverflowError in a call of pay?ERROR by client 7 at position 41. "
                                + Trouble.ADVICE);
    }

    @Test
    void aCallHasANameOnlyWhileItRuns() {
        List<String> names = new ArrayList<>();
        AtomicReference<ServiceRunner> runner = new AtomicReference<>();
        runner.set(reading(operation -> {
            runner.get().runningCall().map(NamedCall::toString).ifPresent(names::add);
            return ReadResult.of(new byte[0]);
        }));
        execute(runner.get(), 5);

        read(runner.get());

        assertThat(names).containsExactly("a fast read by client 0 after position 5");
        assertThat(runner.get().runningCall()).isEmpty();
    }

    private static void assertFewLines(Runnable step) {
        assertThat(logOf(() -> Collections.nCopies(1000, step).forEach(Runnable::run)))
                .filteredOn(line -> line.getThrowableProxy().getClassName().equals(Clumsiness.class.getName()))
                .hasSize(10);
    }

    private static List<ILoggingEvent> logOf(Runnable step) {
        Logger logger = (Logger) LoggerFactory.getLogger(ServiceRunner.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            step.run();
        } finally {
            logger.detachAppender(lines);
        }
        return lines.list;
    }

    private static final class Clumsiness extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class Clumsy extends Obedient {
        @Override
        public byte[] execute(Operation operation) {
            throw new Clumsiness();
        }

        @Override
        public byte[] predict(List<Operation> operations) {
            throw new Clumsiness();
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) {
            throw new Clumsiness();
        }
    }

    @Test
    void eachNewWayInWhichALocalReadFailsIsLogged() {
        ServiceRunner runner = reading(operation -> {
            switch (operation.asString()) {
                case "time" -> assertThat(operation.time()).isNotNull();
                case "bug" ->
                    Collections.unmodifiableList(new ArrayList<String>()).sort(null);
                default -> assertThat(operation.random()).isNotNull();
            }
            return ReadResult.of(new byte[0]);
        });

        assertThat(loggedBy(runner, 1, "time"))
                .as("a fast read is ordered instead")
                .isEmpty();
        assertThat(loggedBy(runner, Read.FIRST_LOCAL, "time", "time", "time", "time", "bug", "random"))
                .hasSize(5)
                .anyMatch(cause -> cause.contains("local read has no agreed values"));
    }

    /** Makes failing reads, and returns the exceptions that are logged. */
    private static List<String> loggedBy(ServiceRunner runner, long number, String... reads) {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(ServiceRunner.class);
        logger.addAppender(log);
        try {
            for (String read : reads) {
                Effect.Read effect = new Effect.Read(
                        new RequestId(new ClientId(0), 1, number), Bytes.wrap(read.getBytes(StandardCharsets.UTF_8)));
                assertThat(runner.read(effect).result()).isEqualTo(Result.error(Result.Outcome.SERVICE_FAILED));
            }
        } finally {
            logger.detachAppender(log);
        }
        return log.list.stream()
                .map(event -> String.valueOf(event.getThrowableProxy().getMessage()))
                .toList();
    }

    private interface Reader {
        ReadResult read(Operation operation);
    }

    private static ServiceRunner reading(Reader reader) {
        return new ServiceRunner(
                new Obedient() {
                    @Override
                    public ReadResult read(Operation operation) {
                        return reader.read(operation);
                    }
                },
                RULES,
                0);
    }

    private static Event.ReadDone read(ServiceRunner runner) {
        return runner.read(new Effect.Read(READ, Bytes.EMPTY));
    }

    private static void assertFailed(ServiceRunner runner) {
        assertThat(read(runner).result()).isEqualTo(Result.error(Result.Outcome.SERVICE_FAILED));
    }

    private static void execute(ServiceRunner runner, long at) {
        runner.execute(new Effect.Execute(seq(at), List.of()), first -> {});
    }

    private static Bytes predict(PredictingService service) {
        return new ServiceRunner(service, RULES, 0)
                .predict(new Effect.Predict(seq(1), View.ZERO, List.of()))
                .prediction();
    }

    private static Result ok(int value) {
        return Result.ok(Bytes.wrap(new byte[] {(byte) value}));
    }

    private static SequenceNumber seq(long value) {
        return new SequenceNumber(value);
    }
}
