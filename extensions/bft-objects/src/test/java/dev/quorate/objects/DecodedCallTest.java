package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalRules;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecodedCallTest {
    enum Duration {
        DAY
    }

    enum Instant {
        NOW
    }

    public interface Bank {
        default long pay(long cents) throws IOException {
            if (cents > 100) {
                throw new IOException("no funds");
            }
            return 100 - cents;
        }

        default void lend(Duration term) throws IOException {
            throw new IOException("x".repeat(term == null ? 2 << 20 : 1));
        }
    }

    static final class Vault implements Bank {}

    private final LocalClient client = LocalClient.of(
            ObjectService.of(Bank.class, Vault::new)
                    .withJournal(JournalRules.since(0)
                            .keptFor(java.time.Duration.ofDays(30))
                            .bytesPerClient(1L << 30)
                            .readableBy(any -> true)),
            new CallRules(5, Limits.defaults().with(Limit.KEYED_CALL_MIB, 1)));
    private final CallKey key = new CallKey("k");
    private final Bank bank = ObjectClient.of(Bank.class, key.on(client));

    /** The one call, from the journal and from its stored outcome. */
    private List<DecodedCall> decoded() {
        return List.of(
                DecodedCall.of(Journal.read(client, 0).join().entries().get(0)),
                DecodedCall.of(Bank.class, key.outcome(client).join().orElseThrow()));
    }

    @Test
    void aCallThatReturnedHasAResult() throws IOException {
        bank.pay(30);
        assertThat(decoded())
                .map(call -> call.method() + " " + call.arguments() + " " + call.result())
                .containsExactly("Bank.pay Optional[[30]] 70", "Bank.pay Optional.empty 70");
    }

    @Test
    void aDeniedCallHasAnExceptionAndNoResult() {
        assertThatThrownBy(() -> bank.pay(500)).hasMessage("no funds");
        assertThat(decoded()).allSatisfy(call -> {
            assertThat(call.exception()).contains(new DecodedCall.DeclaredException("IOException", List.of()));
            assertThat(call.reason()).contains("no funds");
            assertThatThrownBy(call::result).hasMessageContaining("THREW");
        });
    }

    @Test
    void unreadableArgumentsDoNotHideAnException() {
        assertThatThrownBy(() -> bank.lend(Duration.DAY)).hasMessage("x");
        assertThat(decoded()).map(DecodedCall::outcome).containsOnly(DecodedCall.Outcome.THREW);
    }

    @Test
    void anExceptionThatIsTooLargeBecomesARefusal() {
        assertThatThrownBy(() -> bank.lend(null)).hasMessageContaining("threw an exception");
        assertThat(decoded()).map(DecodedCall::outcome).containsOnly(DecodedCall.Outcome.REFUSED);
    }

    @Test
    void anEnumWithTheNameOfABuiltInTypeIsReported() {
        assertThat(ServiceLog.during(() -> Codecs.of(Instant.class))).contains(Instant.class.getName());
    }
}
