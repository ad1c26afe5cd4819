package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.evolution.ConvertedBy;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.JournalRules;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Journal entries and receipts that {@link Old} wrote, read in the types of {@link New}. */
@SuppressWarnings("SameNameButDifferent") // Versions of one type.
class RecordedCallTest {
    interface Old {
        sealed interface Means {}

        record Card(int digits) implements Means {}

        record Payment(String to, long amount, Means means) {}

        interface Bank {
            default Payment pay(Payment payment) throws IOException {
                if (payment.amount() < 0) {
                    throw new IOException("negative");
                }
                return new Payment(payment.to().substring(1), payment.amount() + 1, payment.means());
            }

            default void note(int number) {}

            default void note(long number) {}
        }
    }

    interface New {
        sealed interface Means {}

        @KnownAs("Card")
        record Plastic(long digits) implements Means {}

        record Cash() implements Means {}

        record Money(long cents, String currency) {}

        final class FromCents implements Function<Long, Money> {
            @Override
            public Money apply(Long cents) {
                return new Money(cents, "EUR");
            }
        }

        record Payment(
                @KnownAs("to") String payee,
                @ConvertedBy(FromCents.class) Money amount,
                Means means,
                Optional<String> memo) {}

        interface Bank {
            @KnownAs("pay")
            Payment transfer(Payment payment) throws IOException;

            void note(int number);

            void note(long number);
        }
    }

    /** Renames a component without saying so. */
    interface Careless {
        record Payment(Optional<String> payee, long amount, Old.Means means) {}

        interface Bank {
            Payment pay(Payment payment) throws IOException;
        }
    }

    static final class Vault implements Old.Bank {}

    private static final Old.Payment PAYMENT = new Old.Payment("ann", 5, new Old.Card(4));

    private final LocalClient client = LocalClient.of(service());
    private final Old.Bank bank = ObjectClient.of(Old.Bank.class, client);

    private static ObjectService service() {
        return ObjectService.of(Old.Bank.class, Vault::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(1))
                        .bytesPerClient(1L << 30)
                        .readableBy(any -> true));
    }

    private static New.Payment today(String payee, long cents) {
        return new New.Payment(payee, new New.Money(cents, "EUR"), new New.Plastic(4), Optional.empty());
    }

    private JournalEntry entry(int number) {
        return Journal.read(client, number).join().entries().get(0);
    }

    @Test
    void anEntryIsRenamedConvertedAndGivenDefaults() throws Exception {
        bank.pay(PAYMENT);
        assertThat(ObjectClient.argumentsOf(New.Bank.class, entry(0))).containsExactly(today("ann", 5));
        assertThat(ObjectClient.resultOf(New.Bank.class, entry(0))).isEqualTo(today("nn", 6));
    }

    @Test
    void soIsAReceipt() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(RecordedCallTest::service).replicas(1).open()) {
            List<Receipt> receipts = new ArrayList<>();
            BftClient keyed = new CallKey("k").on(cluster.client(0));
            ObjectClient.of(Old.Bank.class, Receipt.collecting(keyed, receipts::add))
                    .pay(PAYMENT);
            ExecutedCall call = receipts.get(0).check(cluster.config());

            assertThat(ObjectClient.argumentsOf(New.Bank.class, call)).containsExactly(today("ann", 5));
            assertThat(ObjectClient.resultOf(New.Bank.class, call)).isEqualTo(today("nn", 6));
        }
    }

    @Test
    void aComponentDoesNotVanishInSilence() throws Exception {
        bank.pay(PAYMENT);
        assertThatThrownBy(() -> ObjectClient.argumentsOf(Careless.Bank.class, entry(0)))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining("@KnownAs");
    }

    @Test
    void overloadsAreToldApart() throws Exception {
        bank.note(1);
        bank.note(2L);
        assertThat(ObjectClient.argumentsOf(New.Bank.class, entry(0))).containsExactly(1);
        assertThat(ObjectClient.argumentsOf(New.Bank.class, entry(1))).containsExactly(2L);
        assertThat(ObjectClient.resultOf(New.Bank.class, entry(1))).isNull();
    }

    @Test
    void aCallThatFailedThrowsWhatItsCallerGot() {
        assertThatThrownBy(() -> bank.pay(new Old.Payment("ann", -1, null))).hasMessage("negative");
        assertThatThrownBy(() -> bank.pay(new Old.Payment("", 1, null))).isInstanceOf(InvocationException.class);
        assertThat(client.invoke(new byte[3])).isCompletedExceptionally();

        assertThatThrownBy(() -> ObjectClient.resultOf(New.Bank.class, entry(0)))
                .isInstanceOf(IOException.class)
                .hasMessage("negative");
        assertThatThrownBy(() -> ObjectClient.resultOf(New.Bank.class, entry(1)))
                .isInstanceOfSatisfying(
                        InvocationException.class,
                        e -> assertThat(e.fate()).isEqualTo(InvocationException.Fate.NO_EFFECT));
        assertThatThrownBy(() -> ObjectClient.argumentsOf(New.Bank.class, entry(2)))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining("DecodedCall");
    }
}
