package dev.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Unusual requests and answers, over sockets. */
class OddCallsTest {
    /** What the replicas run. */
    public interface Shop {
        enum Color {
            RED,
            BLUE
        }

        final class StainException extends Exception {
            private static final long serialVersionUID = 1;
            final Color color;

            StainException(Color color) {
                this.color = color;
            }
        }

        record Item(String name) implements Comparable<Item> {
            @Override
            public int compareTo(Item other) {
                return name.compareTo(other.name);
            }
        }

        final class SoldOutException extends Exception {
            private static final long serialVersionUID = 1;

            @SuppressWarnings("serial") // It travels without Java's serialization.
            final Map<String, String> offers;

            SoldOutException(Map<String, String> offers) {
                this.offers = offers;
            }
        }

        default void order(String item, int letters) throws SoldOutException {
            throw new SoldOutException(Collections.singletonMap(item, "a".repeat(letters)));
        }

        default Color paint() throws IllegalArgumentException {
            return Color.BLUE;
        }

        default void spill() throws StainException {
            throw new StainException(Color.BLUE);
        }

        default void stock(Set<Item> items, Map<Item, Integer> prices) {}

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

    @Test
    void aLargeExceptionNeedsRoomLikeAnyAnswer() throws IOException {
        Memory memory = new Memory(1 << 20, Duration.ZERO);
        memory.new Account().newAnswer().write(new byte[1 << 20]);
        try (Loopback full = new Loopback(client, Shop.class, new Capacity(3, 1, 1000, 8, memory))) {
            assertThat(full.post("/Shop/order", "{'item':'tea','letters':1}")).contains("'offers':{'tea':'a'}");
            assertThat(full.post("/Shop/order", "{'item':'tea','letters':" + Memory.SMALL_BYTES + "}"))
                    .startsWith("HTTP/1.1 429");
        }
    }

    @Test
    void anExceptionWithoutJsonStillGetsAnAnswer() throws IOException {
        try (Loopback gateway = new Loopback(client, Shop.class)) {
            assertThat(gateway.post("/Shop/order", "{'item':null,'letters':1}"))
                    .contains("gateway-failed", "a map has the key null");
        }
    }

    @Test
    void aResultThatCannotBeReadIsNotTakenForADeclaredException() throws IOException {
        try (Loopback gateway = new Loopback(client, Earlier.Shop.class)) {
            assertThat(gateway.post("/Shop/paint", "")).contains("'status':502,'outcome':'executed'", "BLUE");
        }
    }

    @Test
    void anExceptionThatCannotBeReadIsStillARefusal() throws IOException {
        try (Loopback gateway = new Loopback(client, Earlier.Shop.class)) {
            assertThat(gateway.post("/Shop/spill", "")).contains("'status':409,'outcome':'refused'", "BLUE");
        }
    }

    @Test
    void keysThatCannotBeComparedAreTheCallersMistake() throws IOException {
        try (Loopback gateway = new Loopback(client, Shop.class)) {
            assertThat(gateway.post("/Shop/stock", "{'items':[{'name':null}],'prices':[]}"))
                    .contains("'status':400", "/items: ");
            assertThat(gateway.post("/Shop/stock", "{'items':[],'prices':[{'key':{'name':null},'value':1}]}"))
                    .contains("'status':400", "/prices: ");
        }
    }
}
