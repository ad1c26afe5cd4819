package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CancelledCallTest {
    interface Tickets {
        CompletableFuture<Long> next();
    }

    @Test
    void cancellingTheFutureOfAProxyCancelsItsCall() {
        CompletableFuture<byte[]> call = new CompletableFuture<>();
        BftClient unanswered = (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> call);

        ObjectClient.of(Tickets.class, unanswered).next().cancel(false);

        assertThat(call).isCancelled();
    }
}
