package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.Bank;
import dev.quorate.gateway.ScriptedClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** What open connections keep in the heap. */
@Isolated
@Tag("long")
class HeldMemoryTest {
    private static final long HELD_BYTES = 16 << 20;

    private static long usedBytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    @Test
    void strangersCannotFillTheHeapWithEmptyHeaders() throws IOException {
        String headers = "Content-Length: 1\r\n" + "a:\r\n".repeat(4000);
        try (Loopback gateway = new Loopback(new ScriptedClient(), Bank.class)) {
            long before = usedBytes();
            for (int i = 0; i < 128; i++) {
                assertThat(Loopback.status(gateway.send("POST /Bank/balance", headers, "")))
                        .isBetween(400, 401);
            }
            assertThat(usedBytes() - before).isLessThan(HELD_BYTES);
        }
    }

    @Test
    void aWatchDoesNotKeepTheBodyOfItsRequest() throws IOException {
        String body = " ".repeat(2 << 20);
        String headers = Loopback.TOKEN + "Content-Length: " + body.length() + "\r\n";
        try (Loopback gateway = new Loopback(new ScriptedClient(), Bank.class)) {
            long before = usedBytes();
            for (int i = 0; i < 24; i++) {
                assertThat(Loopback.status(gateway.send("GET /Bank/balances/watch", headers, body)))
                        .isEqualTo(200);
            }
            assertThat(usedBytes() - before).isLessThan(HELD_BYTES);
        }
    }
}
