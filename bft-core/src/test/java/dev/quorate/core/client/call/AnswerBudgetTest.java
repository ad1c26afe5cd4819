package dev.quorate.core.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a session limits its calls in flight by the size of their answers. */
class AnswerBudgetTest {
    private static final String BULK = "r".repeat(1 << 20);

    private final ClientSteps client = ClientSteps.withManyOutstanding().showsReservations();

    private List<Request> sent() {
        return ClientSteps.messagesIn(client.take(), Request.class);
    }

    @Test
    void afterALargeResultCallsStartAsResultsArrive() {
        client.invokes(1, "a")
                .whatever()
                .repliesByDigest(1, 1, BULK)
                .repliesByDigest(2, 1, BULK)
                .replies(0, 1, BULK)
                .whatever();
        client.invokesAll(2, Collections.nCopies(20, "b").toArray(String[]::new));
        assertThat(sent()).hasSize(16);

        IntStream.rangeClosed(2, 5)
                .forEach(number -> client.whatever()
                        .repliesByDigest(2, number, BULK)
                        .repliesByDigest(3, number, BULK)
                        .replies(1, number, BULK));
        assertThat(sent()).extracting(request -> request.id().number()).containsExactly(18L, 19L, 20L, 21L);
    }

    @ParameterizedTest
    @CsvSource({"1, 16", "6, 16", "12, 8", "24, 4", "100, 4"})
    void theFirstBurstFitsTheClientsShareOfTheKeptResults(int clients, int calls) {
        AnswerBudget budget = new AnswerBudget(() -> calls);
        budget.configure(ConfigAndKeys.of(Protocol.PBFT, 4, clients, Limits.defaults(), false)
                .config());
        for (int answer = 0; answer < 100; answer++) {
            assertThat(budget.maxCalls()).isEqualTo(calls);
            budget.onAnswer(1 << 20);
        }
    }

    @Test
    void oneRoundOfSmallAnswersAllowsBurstsOf64FromThenOn() {
        AtomicInteger underWay = new AtomicInteger(1);
        AnswerBudget budget = new AnswerBudget(underWay::get);
        budget.configure(client.client().config());
        IntStream.range(0, 100).forEach(answer -> budget.onAnswer(10));
        assertThat(budget.maxCalls())
                .as("single calls say nothing about a burst")
                .isEqualTo(16);

        for (underWay.set(16); underWay.get() > 0; underWay.decrementAndGet()) {
            budget.onAnswer(10);
        }
        assertThat(budget.maxCalls()).isEqualTo(64);
    }

    @Test
    void callsRunAheadOfALateResultOnlyWithinTheClientsShare() {
        client.invokesAll(1, Collections.nCopies(60, "a").toArray(String[]::new));
        List<Long> numbers = new ArrayList<>();
        for (int answered = 1; answered <= numbers.size() + 1; answered++) {
            sent().stream().map(Request::id).filter(id -> !id.isQuestion()).forEach(id -> numbers.add(id.number()));
            if (answered < numbers.size()) {
                client.repliesByDigest(2, answered + 1, BULK)
                        .repliesByDigest(3, answered + 1, BULK)
                        .replies(1, answered + 1, BULK);
            }
        }
        assertThat(numbers).as("a quarter of 96 MiB, once the mean has settled").hasSizeBetween(24, 32);

        client.repliesByDigest(2, 1, BULK).repliesByDigest(3, 1, BULK).replies(1, 1, BULK);
        assertThat(sent()).filteredOn(request -> !request.id().isQuestion()).hasSizeGreaterThanOrEqualTo(16);
    }

    @Test
    void aSessionGoesBeyond64CallsGraduallyAndOnlyWhileItNeedsTo() {
        AtomicInteger underWay = new AtomicInteger(64);
        AnswerBudget budget = new AnswerBudget(underWay::get);
        budget.configure(ClientSteps.withDeepPipeline(false).client().config());
        budget.onAnswer(10);
        assertThat(budget.maxCalls()).isEqualTo(65);
        IntStream.range(0, 100).forEach(answer -> budget.onAnswer(10));
        assertThat(budget.maxCalls()).isEqualTo(128);

        underWay.set(1);
        budget.onAnswer(10);
        assertThat(budget.maxCalls()).isEqualTo(64);
        budget.onAnswer(64 << 20);
        assertThat(budget.maxCalls()).isOne();
    }

    @Test
    void aStreamOfLargeFastReadsDoesNotStarveQueuedWrites() {
        ClientSteps reader = ClientSteps.withManyFastReads();
        reader.reads(1, "a").whatever();
        reader.repliesToRead(0, 1, 5, BULK).repliesToRead(1, 1, 5, BULK).repliesToRead(2, 1, 5, BULK);
        IntStream.rangeClosed(2, 17).forEach(ticket -> reader.whatever().readsIndependently(ticket, "a"));
        reader.whatever().invokesAll(100, "put", "put", "put", "put").whatever();

        List<Request> writes = new ArrayList<>();
        for (int read = 2; read < 50 && writes.isEmpty(); read++) {
            for (int replica = 0; replica < 3; replica++) {
                reader.repliesToRead(replica, read, 5, BULK);
                writes.addAll(ClientSteps.messagesIn(reader.take(), Request.class));
            }
            writes.addAll(ClientSteps.messagesIn(
                    reader.readsIndependently(read + 16, "a").take(), Request.class));
            writes.removeIf(request -> request.id().isQuestion());
        }
        assertThat(writes).hasSize(4);
    }

    @Test
    void aReadThatHadToWaitIsStillFast() {
        ClientSteps reader = ClientSteps.withFastReads();
        reader.reads(1, BULK).whatever().reads(2, "b").startsTimer(-2, 10_000).nothingElse();
        reader.repliesToRead(0, 1, 5, "v").repliesToRead(1, 1, 5, "v").repliesToRead(2, 1, 5, "v");
        reader.stopsReadTimer(1).stopsTimer(-1).completes(1, "v").sendsReadToAll(2, "b");
    }

    @Test
    void fastReadsGoOnOneAtATimeWhileNothingIsOrdered() {
        ClientSteps reader = ClientSteps.withManyFastReads();
        reader.reads(1, "a").whatever();
        reader.repliesToRead(0, 1, 5, BULK).repliesToRead(1, 1, 5, BULK).repliesToRead(2, 1, 5, BULK);
        reader.whatever()
                .invokesAll(2, Collections.nCopies(17, "put").toArray(String[]::new))
                .whatever();

        reader.readsIndependently(19, "b")
                .startsTimer(-19, 10_000)
                .sendsReadToAll(2, "b")
                .whatever();
        reader.readsIndependently(20, "c").startsTimer(-20, 10_000).nothingElse();

        reader.repliesToRead(0, 2, 5, "v").repliesToRead(1, 2, 5, "v").repliesToRead(2, 2, 5, "v");
        reader.stopsReadTimer(2).stopsTimer(-19).completes(19, "v").sendsReadToAll(3, "c");
    }
}
