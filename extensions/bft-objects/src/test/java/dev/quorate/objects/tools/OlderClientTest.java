package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.ClientId;
import dev.quorate.objects.evolution.Dropped;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A client never erases a component that it does not know. */
@SuppressWarnings("SameNameButDifferent")
class OlderClientTest {
    interface Before {
        record Card(long points) {}

        record Customer(List<Before.Card> cards) {}
    }

    interface After {
        record Card(long points, Optional<String> label) {}

        record Customer(List<After.Card> cards) {}
    }

    interface Last {
        @Dropped("label")
        record Card(long points) {}

        record Customer(List<Last.Card> cards) {}
    }

    private static final Before.Customer OLD = new Before.Customer(List.of(new Before.Card(2)));
    private static final After.Customer NEW = new After.Customer(List.of(new After.Card(1, Optional.of("gold"))));

    private final Scene scene = Scene.quick(ToolboxRules.forNewCluster().reserve("", new ClientId(0)));
    private final Toolbox tools = scene.tools(0, "ann");
    private final SharedMap<Before.Customer> older = tools.map("customers", Before.Customer.class);
    private final SharedMap<After.Customer> newer = tools.map("customers", After.Customer.class);

    @Test
    void updateAndReplaceRefuse() {
        long version = newer.put("ann", NEW);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> older.update("ann", any -> OLD))
                .withMessageContainingAll("label", "upgrade this client");
        assertThatIllegalArgumentException().isThrownBy(() -> older.replace("ann", version, OLD));
        assertThat(older.replace("ann", version + 1, OLD)).isFalse();
        assertThat(older.get("ann")).isPresent();
        assertThat(newer.get("ann")).contains(new SharedMap.Versioned<>(NEW, version));
    }

    @Test
    void aClientThatMayOnlyWriteCanStillReplace() {
        long version = newer.put("ann", NEW);
        newer.ownership().restrict(Access.ownerOnly().allow(Permission.WRITE, new ClientId(1)));

        assertThat(scene.tools(1, "bob").map("customers", After.Customer.class).replace("ann", version, NEW))
                .isTrue();
    }

    @Test
    void whatErasesNothingUnknownSucceeds() {
        newer.put("ann", new After.Customer(List.of()));

        assertThat(older.update("ann", any -> OLD)).isEqualTo(OLD);
        assertThat(newer.update("ann", any -> NEW)).isEqualTo(NEW);
        assertThat(tools.map("customers", Last.Customer.class)
                        .update("ann", Optional::orElseThrow)
                        .cards())
                .containsExactly(new Last.Card(1));
    }
}
