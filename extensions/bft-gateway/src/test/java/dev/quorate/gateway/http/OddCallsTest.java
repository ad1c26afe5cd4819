package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Unusual requests and answers, over sockets. */
class OddCallsTest {
    /** What the replicas run. */
    public interface Shop {
        default void open() {}
    }

    static final class Empty implements Shop {}

    private final LocalClient client = LocalClient.of(ObjectService.of(Shop.class, Empty::new), CallRules.newest());

    @Test
    void aRequestHasAHundredHeadersAtMost() throws IOException {
        String hundred = Loopback.TOKEN + "a:\r\n".repeat(98);
        String chunked = Loopback.TOKEN + "Transfer-Encoding: chunked\r\n";
        try (Loopback gateway = new Loopback(client, Shop.class)) {
            assertThat(Loopback.status(gateway.send("POST /Shop/open", hundred, "")))
                    .isEqualTo(200);
            assertThat(Loopback.status(gateway.send("POST /Shop/open", hundred + "a:\r\n", "")))
                    .isEqualTo(400);
            assertThat(Loopback.status(
                            gateway.send("POST /Shop/open", chunked, "0\r\n" + "a:\r\n".repeat(100) + "\r\n")))
                    .isEqualTo(400);
        }
    }
}
