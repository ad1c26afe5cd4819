package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.evolution.KnownAs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Whichever shape a client gives its records, all replicas make the same ones. */
@SuppressWarnings("SameNameButDifferent") // Versions of a type have its name.
class ChosenConstructorsTest {
    record Order(UUID id, long cents) {
        @LocalEffectsOnly
        Order {
            id = id == null ? UUID.randomUUID() : id;
        }

        Order(long cents) {
            this(null, cents);
        }
    }

    record Name(String text, long cents) {
        Name {
            if (text.chars().anyMatch(Character::isDigit)) {
                throw new IllegalArgumentException(String.format("%s has a digit", text));
            }
            text = text.strip();
        }

        Name(long cents) {
            this("nobody", cents);
        }
    }

    @SuppressWarnings("ImmutableEnumChecker")
    enum Node {
        LOCAL;
        final UUID id = UUID.randomUUID();
    }

    record Origin(UUID node, long cents) {
        Origin(long cents) {
            this(Node.LOCAL.id, cents);
        }
    }

    enum Unit {
        PIECE("pc");
        final String sign;

        Unit(String sign) {
            this.sign = sign;
        }
    }

    record Item(String unit, long cents) {
        Item(long cents) {
            this(Unit.PIECE.sign, cents);
        }
    }

    record Numbered(int number, long cents) {
        private static final List<Long> SEEN = new ArrayList<>();

        Numbered(long cents) {
            this(next(cents), cents);
        }

        private static int next(long cents) {
            SEEN.add(cents);
            return SEEN.size();
        }
    }

    record Login(String key, String name) {
        @SuppressWarnings("StringCaseLocaleUsage")
        Login(String name) {
            this(name.toLowerCase(), name);
        }
    }

    record User(Set<String> roles, long cents) {
        User(long cents) {
            this(Set.of("a", "q", "c", "x", "e", "m", "g", "z", "i", "k"), cents);
        }
    }

    interface Desk {
        default String order(Order order) {
            return order.id().toString();
        }

        default String name(Name name) {
            return name.text();
        }

        default void origin(Origin origin) {}

        default String item(Item item) {
            return item.unit();
        }

        default void number(Numbered numbered) {}

        default void login(Login login) {}

        default void users(List<User> users) {}

        default String user(User user) {
            return String.join("", user.roles());
        }
    }

    static final class Clerk implements Desk {}

    @KnownAs("Desk")
    interface Reordered {
        record Order(long cents, UUID id) {}

        record Name(long cents, String text) {}

        String order(Order order);

        String name(Name name);
    }

    @KnownAs("Desk")
    interface Shorter {
        record Order(long cents) {}

        record Name(long cents) {}

        record Origin(long cents) {}

        record Item(long cents) {}

        record Numbered(long cents) {}

        record Login(String name) {}

        record User(long cents) {}

        String order(Order order);

        String name(Name name);

        void origin(Origin origin);

        String item(Item item);

        void number(Numbered numbered);

        void login(Login login);

        void users(List<User> users);

        String user(User user);
    }

    private final LocalClient client = LocalClient.of(ObjectService.of(Desk.class, Clerk::new));
    private final Reordered reordered = ObjectClient.of(Reordered.class, client);
    private final Shorter shorter = ObjectClient.of(Shorter.class, client);

    @Test
    void aCanonicalConstructorCannotBeMadeToDrawAnId() {
        assertThatThrownBy(() -> reordered.order(new Reordered.Order(1, null))).hasMessageContaining("draws");
    }

    @Test
    void norThroughAConstructorThatPassesItAConstant() {
        assertThatThrownBy(() -> shorter.order(new Shorter.Order(1))).hasMessageContaining("@Defaults");
    }

    @Test
    void earlierClientsStillPassCanonicalConstructorsThatCheckOrNormalise() {
        UUID id = new UUID(1, 2);

        assertThat(reordered.order(new Reordered.Order(1, id))).isEqualTo(id.toString());
        assertThat(reordered.name(new Reordered.Name(1, " ann "))).isEqualTo("ann");
        assertThat(shorter.name(new Shorter.Name(1))).isEqualTo("nobody");
    }

    @Test
    void theFieldOfAnEnumIsAConstantOnlyIfItIsMadeOfSome() {
        assertThat(shorter.item(new Shorter.Item(1))).isEqualTo("pc");
        assertThatThrownBy(() -> shorter.origin(new Shorter.Origin(1))).hasMessageContaining("@Defaults");
    }

    @Test
    void aStaticCollectionThatCanChangeIsNoConstant() {
        assertThatThrownBy(() -> shorter.number(new Shorter.Numbered(1))).hasMessageContaining("@Defaults");
    }

    @Test
    void norIsTheLocaleOfTheMachine() {
        assertThatThrownBy(() -> shorter.login(new Shorter.Login("I"))).hasMessageContaining("@Defaults");
    }

    /** The JDK gives such a set another order in each process. */
    @Test
    void aDefaultSetHasTheOrderOfOneThatWasSent() {
        assertThat(shorter.user(new Shorter.User(1))).isEqualTo("acegikmqxz");
        assertThatThrownBy(() -> shorter.users(Collections.nCopies(25_000, new Shorter.User(1))))
                .hasMessageContaining("250000 defaults");
    }
}
