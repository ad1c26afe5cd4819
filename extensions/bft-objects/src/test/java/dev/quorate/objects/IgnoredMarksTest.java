package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.call.Signature;
import dev.quorate.objects.evolution.SinceVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Release 84570080 ignored marks on components and constants, so it ran {@link Marked} as if it were {@link Unmarked}. */
@SuppressWarnings("SameNameButDifferent")
class IgnoredMarksTest {

    static final class Unmarked {
        enum Tag {
            A,
            B
        }

        record Item(Tag tag, int fee) {}

        interface Shop {
            List<Item> put(Item item);
        }

        static final class Items implements Shop {
            private final StoredMap<Integer, Item> stored = new StoredMap<>();
            private Item last = new Item(Tag.A, 0);

            @Override
            public List<Item> put(Item item) {
                List<Item> before = List.of(last, stored.get(0).orElse(last));
                stored.put(0, item);
                last = item;
                return before;
            }
        }
    }

    static final class Marked {
        enum Tag {
            A,
            @SinceVersion(1)
            B
        }

        record Item(Tag tag, @SinceVersion(1) int fee) {
            Item(Tag tag) {
                this(tag, 0);
            }
        }

        interface Shop {
            List<Item> put(Item item);
        }

        static final class Items implements Shop {
            private final StoredMap<Integer, Item> stored = new StoredMap<>();
            private Item last = new Item(Tag.A, 0);

            @Override
            public List<Item> put(Item item) {
                List<Item> before = List.of(last, stored.get(0).orElse(last));
                stored.put(0, item);
                last = item;
                return before;
            }
        }
    }

    @Test
    void itsStateOpensWithoutTheMarksAndIsNeverMisreadWithThem() {
        ObjectService then = ObjectService.of(Unmarked.Shop.class, Unmarked.Items::new);
        byte[] call =
                Signature.of(Unmarked.Shop.class).get(0).call(new Object[] {new Unmarked.Item(Unmarked.Tag.B, 7)});
        LocalClient.of(then).invoke(call).join();

        ObjectService marked = ObjectService.of(Marked.Shop.class, Marked.Items::new);
        assertThatThrownBy(() -> TwoReplicas.restore(marked, TwoReplicas.state(then)))
                .hasMessageContaining("@SinceVersion");

        ObjectService now = ObjectService.of(Unmarked.Shop.class, Unmarked.Items::new);
        TwoReplicas.restore(now, TwoReplicas.state(then));

        assertThat(TwoReplicas.state(now)).isEqualTo(TwoReplicas.state(then));
    }
}
