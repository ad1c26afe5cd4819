package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.InvocationException;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.call.Call;
import dev.quorate.objects.call.Signature;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EqualArgumentsTest {
    record Lot(Map<String, Set<String>> invited, List<String> ranks) {}

    interface Lots {
        String open(Lot lot);
    }

    static final class Hall implements Lots {
        private int opened;

        @Override
        public String open(Lot lot) {
            return ++opened + " " + lot.invited().get("x");
        }
    }

    private final ObjectService service = ObjectService.of(Lots.class, Hall::new);

    private static String open(BftClient client, Set<String> invited, String... ranks) {
        Map<String, Set<String>> map = Map.of("x", invited, "aa", Set.of());
        return ObjectClient.of(Lots.class, new CallKey("k").on(client))
                .open(new Lot(invited instanceof TreeSet ? new TreeMap<>(map) : map, List.of(ranks)));
    }

    @Test
    void equalSetsAndMapsRepeatACallButOtherArgumentsDoNot() {
        LocalClient client = LocalClient.of(service);
        List<String> firms = List.of("c", "aa", "b");
        for (Set<String> invited : List.of(new LinkedHashSet<>(firms), new TreeSet<>(firms), Set.copyOf(firms))) {
            assertThat(open(client, invited, "p", "q")).isEqualTo("1 [c, aa, b]");
        }
        assertThatThrownBy(() -> open(client, Set.of("c", "aa", "d"), "p", "q")).hasMessageContaining("another call");
        assertThatThrownBy(() -> open(client, Set.copyOf(firms), "q", "p")).hasMessageContaining("another call");
    }

    @Test
    void levelThreeComparesBytesAndItsOutcomesAreStillFound() {
        LocalClient old =
                LocalClient.of(service, new CallRules(3, CallRules.newest().limits()));
        Set<String> sorted = new TreeSet<>(List.of("aa", "b"));
        open(old, sorted);
        assertThatThrownBy(() -> open(old, Set.copyOf(sorted))).hasMessageContaining("another call");
        assertThat(open(LocalClient.of(service), sorted)).isEqualTo("1 [aa, b]");
    }

    @Test
    void noReceiptShowsAnotherOrderThanTheMethodGot() {
        try (TestCluster cluster = TestCluster.of(() -> service).replicas(1).open()) {
            List<Receipt> receipts = new ArrayList<>();
            BftClient signed = Receipt.collecting(cluster.client(0), receipts::add);
            Set<String> first = new LinkedHashSet<>(List.of("b", "a"));
            assertThat(open(signed, first)).isEqualTo(open(signed, first));
            assertThatThrownBy(() -> open(signed, Set.copyOf(first)))
                    .matches(e -> CallKey.hasNoReceipt((InvocationException) e));
            assertThat(receipts).hasSize(2);
        }
    }

    @Test
    void damagedCallsHaveANormalFormToo() {
        byte[] call =
                Signature.of(Lots.class).get(0).call(new Object[] {new Lot(Map.of("x", Set.of("a", "b")), List.of())});
        for (int bit = 0; bit < 8 * call.length; bit++) {
            byte[] damaged = call.clone();
            damaged[bit / 8] = (byte) (damaged[bit / 8] ^ (1 << (bit % 8)));
            assertThat(Call.normalForm(Bytes.wrap(damaged)).length()).isEqualTo(call.length);
            assertThat(Call.normalForm(Bytes.wrap(call, 0, bit / 8)).length()).isEqualTo(bit / 8);
        }
    }

    @Test
    void aLocalClientSaysWhereSignaturesComeFrom() {
        assertThatThrownBy(() ->
                        LocalClient.of(service).invokeWithReceipt(new byte[0]).join())
                .hasMessageContaining("TestCluster");
        assertThatThrownBy(() -> Entries.ofSet(Lots.class, "a", Long.class)
                        .prove(LocalClient.of(service), Span.all())
                        .join())
                .hasMessageContaining("TestCluster");
    }

    @Test
    void noCallMakesTheReplicasSortWithoutBound() {
        for (int elements : List.of(65_535, 65_536)) {
            Set<String> many = new TreeSet<>(
                    IntStream.range(0, elements).mapToObj(Integer::toString).toList());
            Bytes call =
                    Bytes.wrap(Signature.of(Lots.class).get(0).call(new Object[] {new Lot(Map.of("x", many), List.of())
                    }));
            assertThat(Call.normalForm(call).equals(call)).isEqualTo(elements == 65_536);
        }
    }
}
