package dev.quorate.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Observation.Invoked.Order;
import dev.quorate.simulator.observation.OperationsDigest;
import dev.quorate.simulator.observation.Violation;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayCheckerTest {
    /** Appends what it is told to a text, with the second at which that was; reading gives the text. */
    private static final class Diary implements ReplicatedService {
        private String text = "";

        @Override
        public byte[] execute(Operation operation) {
            text += operation.asString() + operation.time().getEpochSecond();
            return text.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public ReadResult read(Operation operation) {
            return ReadResult.of(text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void snapshot(SnapshotWriter out) {}

        @Override
        public void restore(SnapshotReader in) {}
    }

    private final List<Observation> run = new ArrayList<>();

    private static RequestId request(String name) {
        return new RequestId(new ClientId(0), 1, name.charAt(0));
    }

    private ReplayCheckerTest asks(String name) {
        run.add(new Observation.Invoked(run.size(), new ClientId(0), 1, name.charAt(0), Observations.bytes(name)));
        return this;
    }

    private ReplayCheckerTest reads(Order order) {
        run.add(new Observation.Invoked(run.size(), new ClientId(0), 1, 'r', Observations.bytes("r"), order));
        return this;
    }

    private ReplayCheckerTest told(String name, String result, boolean isOrdered) {
        run.add(new Observation.Completed(
                run.size(),
                new ClientId(0),
                1,
                name.charAt(0),
                Result.ok(Observations.bytes(result)),
                isOrdered ? Optional.of(request(name)) : Optional.empty()));
        return this;
    }

    /** Executed at the position and the second {@code at}. */
    private ReplayCheckerTest executed(long at, String name) {
        return executed(at, name, List.of());
    }

    private ReplayCheckerTest executed(long at, String name, List<Result> results) {
        SequenceNumber position = new SequenceNumber(at);
        AgreedValues agreed = new AgreedValues(Instant.ofEpochSecond(at), Bytes.EMPTY, Bytes.EMPTY);
        Operation operation = Operation.of(new ClientId(0), position, Observations.bytes(name), CallRules.newest())
                .inBatch(agreed, 0);
        List<Operation> given = List.of(operation);
        run.add(new Observation.Executed(
                run.size(),
                new ReplicaId(0),
                position,
                List.of(request(name)),
                OperationsDigest.of(given),
                given,
                results));
        return this;
    }

    private Optional<String> wrong() {
        ServiceWords words = new ServiceWords() {
            @Override
            public String operation(Bytes operation) {
                return "write " + new String(operation.toArray(), StandardCharsets.UTF_8);
            }

            @Override
            public String result(Bytes operation, Bytes result) {
                return new String(result.toArray(), StandardCharsets.UTF_8);
            }
        };
        return Observations.run(
                        new ReplayChecker(Diary::new, Limits.defaults(), words), run.toArray(Observation[]::new))
                .map(Violation::explanation);
    }

    @Test
    void resultsThatFollowFromTheAgreedTimeAreRight() {
        asks("a")
                .asks("b")
                .executed(7, "b")
                .executed(9, "a")
                .told("a", "b7a9", true)
                .told("b", "b7", true);
        assertThat(wrong()).isEmpty();
    }

    @Test
    void anotherResultIsWrong() {
        asks("a").asks("b").executed(7, "b").executed(9, "a").told("a", "b7a8", true);
        assertThat(wrong())
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("for write a and was told")
                        .contains("answers b7a9")
                        .contains("s=7: write b of client 0: b7"));
    }

    @Test
    void theReplicaWhoseServiceAnswersSomethingElseIsNamed() {
        executed(1, "a", List.of(Result.ok(Observations.bytes("a1"))));
        executed(2, "b", List.of(Result.ok(Observations.bytes("b2"))));
        assertThat(wrong())
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("The service of replica 0 answered to write b at s=2: b2")
                        .contains("answers a1b2"));
    }

    @Test
    void nothingIsExecutedBeforeWhatHadBeenAnswered() {
        asks("a")
                .executed(9, "a")
                .told("a", "b7a9", true)
                .asks("b")
                .executed(7, "b")
                .told("b", "b7", true);
        assertThat(wrong()).hasValueSatisfying(text -> assertThat(text).contains("executed before an operation"));
    }

    @Test
    void aReadMaySeeWhatIsUnderWayOrNot() {
        asks("a")
                .asks("x")
                .executed(1, "a")
                .told("x", "", false)
                .asks("y")
                .told("y", "a1", false)
                .told("a", "a1", true);
        assertThat(wrong()).isEmpty();
    }

    @Test
    void aReadSeesWhatHadBeenAnswered() {
        asks("a").executed(1, "a").told("a", "a1", true).asks("x").told("x", "", false);
        assertThat(wrong()).hasValueSatisfying(text -> assertThat(text).contains("no state that it could have seen"));
    }

    @Test
    void aReadSeesNothingFromTheFuture() {
        asks("x").told("x", "a1", false).asks("a").executed(1, "a").told("a", "a1", true);
        assertThat(wrong()).hasValueSatisfying(text -> assertThat(text).contains("no state that it could have seen"));
    }

    @Test
    void readsDoNotGoBack() {
        asks("a")
                .executed(1, "a")
                .asks("x")
                .told("x", "a1", false)
                .asks("y")
                .told("y", "", false)
                .told("a", "a1", true);
        assertThat(wrong()).hasValueSatisfying(text -> assertThat(text).contains("no state that it could have seen"));
    }

    @ParameterizedTest
    @CsvSource({"READ, '', false", "READ, a7, true", "READ, a7b9, false", "NONE, '', true", "NONE, a7b9, true"})
    void aFastReadSeesTheEarlierWritesOfItsSessionAndNoLaterOne(Order order, String seen, boolean isRight) {
        asks("a").reads(order).asks("b").executed(7, "a").executed(9, "b");
        told("r", seen, false).told("a", "a7", true).told("b", "a7b9", true);

        assertThat(wrong().filter(text -> text.contains("of its session")).isEmpty())
                .isEqualTo(isRight);
        assertThat(wrong().isEmpty()).isEqualTo(isRight);
    }
}
