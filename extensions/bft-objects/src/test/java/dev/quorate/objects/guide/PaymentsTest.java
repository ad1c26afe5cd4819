package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.guide.Accounts.DeniedException;
import dev.quorate.objects.guide.Accounts.Transfer;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PaymentsTest {
    private static final Transfer FIFTY = new Transfer("bank", "ann", 50);

    private final LocalClient client = LocalClient.of(ObjectService.of(Accounts.class, Ledger::new));
    private final Accounts accounts = ObjectClient.of(Accounts.class, client);

    @Test
    void aRepeatedPaymentIsBookedOnce() throws Exception {
        assertThat(Payments.bookingOf(client, "order-1")).isEmpty();
        long booking = Payments.pay(client, "order-1", FIFTY);

        assertThat(Payments.pay(client, "order-1", FIFTY)).isEqualTo(booking);
        assertThat(Payments.bookingOf(client, "order-1")).contains(booking);
        assertThat(accounts.balance("ann")).isEqualTo(50);
    }

    @Test
    void aPaymentWhoseReplyIsLostIsRetriedAndBookedOnce() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        BftClient losingFirstReply = new ClientView(client) {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                CompletableFuture<byte[]> reply = client.invoke(operation);
                return attempts.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(
                                new InvocationException(InvocationException.Reason.TIMEOUT, "lost"))
                        : reply;
            }
        };

        Payments.pay(losingFirstReply, "order-1", FIFTY, Instant.MAX);

        assertThat(attempts).hasValue(2);
        assertThat(accounts.balance("ann")).isEqualTo(50);
    }

    @Test
    void noPaymentIsAttemptedAfterItsDeadline() {
        assertThatThrownBy(() -> Payments.pay(client, "order-1", FIFTY, Instant.EPOCH))
                .isInstanceOf(TimeoutException.class);
        assertThat(accounts.balance("ann")).isZero();
    }

    @Test
    void aDeniedPaymentStaysDenied() throws Exception {
        Transfer ofAnn = new Transfer("ann", "bob", 20);
        assertThatThrownBy(() -> Payments.pay(client.as(1), "order-1", ofAnn)).isInstanceOf(DeniedException.class);
        Payments.pay(client, "order-1", FIFTY);

        assertThatThrownBy(() -> Payments.pay(client.as(1), "order-1", ofAnn)).isInstanceOf(DeniedException.class);
        assertThatThrownBy(() -> Payments.bookingOf(client.as(1), "order-1")).isInstanceOf(DeniedException.class);
        assertThat(accounts.balance("bob")).isZero();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anotherProcessGetsTheOutcomeAfterAllWereKilled(Protocol protocol) throws Exception {
        try (TestCluster cluster = TestCluster.of(() -> ObjectService.of(Accounts.class, Ledger::new))
                .protocol(protocol)
                .open()) {
            long booking = Payments.pay(cluster.client(0), "order-1", FIFTY);
            cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3));
            cluster.killAll();
            cluster.startAll();

            BftClient other = cluster.connect(0);
            assertThat(Payments.pay(other, "order-1", FIFTY)).isEqualTo(booking);
            assertThat(ObjectClient.of(Accounts.class, other).balance("ann")).isEqualTo(50);
        }
    }
}
