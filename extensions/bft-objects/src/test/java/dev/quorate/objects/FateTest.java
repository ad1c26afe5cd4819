package dev.quorate.objects;

import static dev.quorate.core.InvocationException.Fate.NO_EFFECT;
import static dev.quorate.core.InvocationException.Fate.TOOK_EFFECT;
import static dev.quorate.core.InvocationException.Fate.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalRules;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a failed call tells its caller agrees with the state. */
class FateTest {
    private static final int TOO_LARGE = 2 << 20;

    public interface Till {
        /** Counts, and then returns this many bytes, or fails if that is negative. */
        byte[] ring(int bytes);

        void complain(int characters) throws IOException;

        @ReadOnly
        int rung();
    }

    static final class Counting implements Till {
        private int rung;

        @Override
        public byte[] ring(int bytes) {
            rung++;
            return new byte[bytes];
        }

        @Override
        public void complain(int characters) throws IOException {
            rung++;
            throw new IOException("x".repeat(characters));
        }

        @Override
        public int rung() {
            return rung;
        }
    }

    private static ObjectService service() {
        return ObjectService.of(Till.class, Counting::new);
    }

    private static ObjectService withFullJournal() {
        return service()
                .withJournal(JournalRules.since(0).keptFor(Duration.ofDays(1)).bytesPerClient(1));
    }

    private static Till till(BftClient client) {
        return ObjectClient.of(Till.class, client);
    }

    private static InvocationException failureOf(ThrowingCallable call) {
        return catchThrowableOfType(InvocationException.class, call);
    }

    private static BftClient answering(CompletableFuture<byte[]> answer) {
        return new ClientView(LocalClient.of(service())) {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                return answer;
            }
        };
    }

    private static BftClient failing(Reason reason) {
        return answering(CompletableFuture.failedFuture(new InvocationException(reason, "")));
    }

    @Test
    void aFullJournalAndAKeyConflictHaveNoEffect() {
        InvocationException full =
                failureOf(() -> till(LocalClient.of(withFullJournal())).ring(0));
        Till keyed = till(new CallKey("k").on(LocalClient.of(service())));
        keyed.ring(0);
        InvocationException conflict = failureOf(() -> keyed.ring(1));

        assertThat(Journal.isFull(full) && CallKey.isConflict(conflict)).isTrue();
        assertThat(new InvocationException[] {full, conflict}).allSatisfy(refusal -> {
            assertThat(refusal.fate()).isEqualTo(NO_EFFECT);
            assertThat(refusal.reason().isExecuted()).isFalse();
        });
    }

    @Test
    void onlyAProxyKnowsThatAFailureWasRolledBack() {
        Till till = till(LocalClient.of(service()));
        assertThat(failureOf(() -> till.ring(-1)).fate()).isEqualTo(NO_EFFECT);
        assertThat(till.rung()).isZero();
        assertThat(failureOf(() -> Blocking.join(
                                () -> failing(Reason.SERVICE_FAILED).invoke(new byte[0])))
                        .fate())
                .isEqualTo(UNKNOWN);
    }

    @Test
    void aLargeResultTakesEffectOnlyWithoutABudget() {
        Till bounded = till(LocalClient.of(service()));
        assertThat(failureOf(() -> bounded.ring(TOO_LARGE)).fate()).isEqualTo(NO_EFFECT);
        assertThat(bounded.rung()).isZero();

        Till unbounded = till(LocalClient.of(service(), new CallRules(4, Limits.defaults())));
        assertThat(failureOf(() -> unbounded.ring(TOO_LARGE)).fate()).isEqualTo(TOOK_EFFECT);
        assertThat(failureOf(() -> unbounded.complain(TOO_LARGE)).fate()).isEqualTo(UNKNOWN);
        assertThat(unbounded.rung()).isOne();
    }

    @Test
    void aRefusalThatIsTooLargeDoesNotPassForAnEffect() {
        try (TestCluster cluster = TestCluster.of(FateTest::withFullJournal)
                .replicas(1)
                .limit(Limit.MAX_RESULT_BYTES, 16)
                .open()) {
            InvocationException hidden = failureOf(() -> till(cluster.client(0)).ring(0));
            assertThat(hidden.reason()).isEqualTo(Reason.RESULT_TOO_LARGE);
            assertThat(hidden.fate()).isEqualTo(UNKNOWN);
        }
    }

    @Test
    void aRetryThatIsRefusedItsReceiptDoesNotDenyTheFirstAttempt() {
        try (TestCluster cluster = TestCluster.of(FateTest::service).replicas(1).open()) {
            BftClient keyed = new CallKey("k").on(cluster.client(0));
            till(keyed).ring(0);
            InvocationException retry =
                    failureOf(() -> till(Receipt.collecting(keyed, any -> {})).ring(0));
            assertThat(CallKey.hasNoReceipt(retry)).isTrue();
            assertThat(retry.fate()).isEqualTo(UNKNOWN);
        }
    }

    @Test
    void anUnsentCallHasNoEffectUnlessItMayBeARetry() {
        BftClient overloaded = failing(Reason.OVERLOADED);
        assertThat(failureOf(() -> till(overloaded).ring(0)).fate()).isEqualTo(NO_EFFECT);
        assertThat(failureOf(() -> till(new CallKey("k").on(overloaded)).ring(0))
                        .fate())
                .isEqualTo(UNKNOWN);
    }

    @ParameterizedTest
    @EnumSource(names = {"TIMEOUT", "CLOSED", "SESSION_EVICTED", "NUMBER_TOO_OLD"})
    void withoutAnAnswerTheFateIsUnknown(Reason reason) {
        assertThat(failureOf(() -> till(failing(reason)).ring(0)).fate()).isEqualTo(UNKNOWN);
    }

    @Test
    void cancellingAKeyedCallWithdrawsIt() {
        CompletableFuture<byte[]> sent = new CompletableFuture<>();
        new CallKey("k").on(answering(sent)).invoke(new byte[0]).cancel(false);
        assertThat(sent).isCancelled();
    }
}
