package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Types gain components, constants and cases. The new code fills its components in every version, which is careless. */
@SuppressWarnings("SameNameButDifferent")
class AdditionsTest {
    private static final New.Item ITEM = item(New.Tag.A, new New.Open());
    private static final Old.Item OLD_ITEM = new Old.Item(1, Old.Tag.A, new Old.Open());

    interface Old {
        enum Tag {
            A,
            C
        }

        sealed interface State permits Open, Done {}

        record Open() implements State {}

        record Done(int at) implements State {}

        record Item(int id, Tag tag, State state) {}

        final class Denied extends Exception {
            private static final long serialVersionUID = 1;

            @SuppressWarnings("serial")
            final Item item;

            Denied(Item item) {
                this.item = item;
            }
        }

        interface Shop {
            Item put(Item item, Set<Tag> tags);

            void deny(Item item) throws Denied;

            @ReadOnly
            List<Item> all();
        }
    }

    static final class OldShop implements Old.Shop {
        private final StoredMap<Old.Tag, Old.Item> stored = new StoredMap<>();
        private final StoredTimers<Old.Tag> timers = new StoredTimers<>(stored::remove);
        private final List<Old.Item> plain = new ArrayList<>();
        private Old.Item last = new Old.Item(1, Old.Tag.A, new Old.Open());

        @Override
        public Old.Item put(Old.Item item, Set<Old.Tag> tags) {
            last = item;
            stored.put(item.tag(), last);
            plain.add(last);
            tags.forEach(tag -> timers.set(tag, Instant.EPOCH));
            return last;
        }

        @Override
        public void deny(Old.Item item) throws Old.Denied {
            throw new Old.Denied(item);
        }

        @Override
        public List<Old.Item> all() {
            return Stream.concat(
                            Stream.of(Old.Tag.values()).flatMap(tag -> stored.get(tag).stream()),
                            Stream.concat(plain.stream(), Stream.of(last)))
                    .toList();
        }
    }

    interface New {
        enum Tag {
            A,
            @SinceVersion(1)
            B,
            C
        }

        sealed interface State permits Open, Held, Done {}

        record Open() implements State {}

        @SinceVersion(1)
        record Held() implements State {}

        record Done(int at) implements State {}

        record Item(
                @KnownAs("id") int number,
                @SinceVersion(1) Optional<Long> fee,
                Tag tag,
                State state,
                @SinceVersion(2) List<String> notes) {
            Item(int number, Optional<Long> fee, Tag tag, State state) {
                this(number, fee, tag, state, new ArrayList<>(List.of("none")));
            }
        }

        final class Denied extends Exception {
            private static final long serialVersionUID = 1;

            @SuppressWarnings("serial")
            final Item item;

            Denied(Item item) {
                this.item = item;
            }
        }

        interface Shop {
            Item put(Item item, Set<Tag> tags);

            void deny(Item item) throws Denied, Closed;

            @ReadOnly
            List<? extends Item> all();
        }

        @SinceVersion(1)
        final class Closed extends RuntimeException {
            private static final long serialVersionUID = 1;
        }
    }

    static final class NewShop implements New.Shop {
        private final StoredMap<New.Tag, New.Item> stored = new StoredMap<>();
        private final StoredTimers<New.Tag> timers = new StoredTimers<>(stored::remove);
        private final List<New.Item> plain = new ArrayList<>();
        private New.Item last = withFee(ITEM);

        @Override
        public New.Item put(New.Item item, Set<New.Tag> tags) {
            last = withFee(item);
            stored.put(item.tag(), last);
            plain.add(last);
            plain.get(0).notes().add("seen");
            tags.forEach(tag -> timers.set(tag, Instant.EPOCH));
            return last;
        }

        @Override
        public void deny(New.Item item) throws New.Denied {
            throw new New.Denied(item);
        }

        @Override
        public List<New.Item> all() {
            return Stream.concat(
                            Stream.of(New.Tag.values()).flatMap(tag -> stored.get(tag).stream()),
                            Stream.concat(plain.stream(), Stream.of(last)))
                    .toList();
        }
    }

    private final ObjectService service = newCode();
    private final AtVersion cluster = new AtVersion(0, service);
    private final LocalClient client = LocalClient.of(cluster);
    private final Old.Shop oldClient = ObjectClient.of(Old.Shop.class, client);
    private final New.Shop newClient = ObjectClient.of(New.Shop.class, client);

    private static New.Item item(New.Tag tag, New.State state) {
        return new New.Item(1, Optional.empty(), tag, state);
    }

    private static New.Item withFee(New.Item item) {
        return new New.Item(item.number(), Optional.of(9L), item.tag(), item.state());
    }

    private static ObjectService oldCode() {
        return ObjectService.of(Old.Shop.class, OldShop::new)
                .withJournal(JournalRules.since(0).keptFor(Duration.ofDays(30)).bytesPerClient(1L << 30));
    }

    private static ObjectService newCode() {
        return ObjectService.of(New.Shop.class, NewShop::new)
                .withJournal(JournalRules.since(0).keptFor(Duration.ofDays(30)).bytesPerClient(1L << 30))
                .serviceVersions(0, 2);
    }

    private static String outcome(BftClient client, byte[] call) {
        return client.invoke(call)
                .handle((reply, failure) -> failure == null
                        ? Bytes.wrap(reply).toHex()
                        : ((InvocationException) failure).reason() == InvocationException.Reason.REFUSED
                                ? failure.getMessage()
                                : "failed")
                .join();
    }

    @Test
    void oldAndNewCodeAgreeOnAnyCallOfAnyClient() {
        ObjectService old = oldCode();
        LocalClient ofOld = LocalClient.of(old);
        service.requireSideBySideWith(old.description(), 0);
        assertThat(service.declarations(0)).isEqualTo(old.declarations(0));
        assertThat(TwoReplicas.state(service)).isEqualTo(TwoReplicas.state(old));
        Random random = new Random(0);
        for (int i = 0; i < 120; i++) {
            Signature method =
                    Signature.of(i % 2 == 0 ? Old.Shop.class : New.Shop.class).get(i % 3);
            Object[] arguments = method.sample(random);
            for (byte[] call :
                    List.of(method.call(arguments), method.firstFormat(arguments), method.alteredCall(random))) {
                assertThat(outcome(client, call)).isEqualTo(outcome(ofOld, call));
            }
        }
        assertThat(oldClient.all()).hasSizeGreaterThan(20);
        assertThat(TwoReplicas.state(service)).isEqualTo(TwoReplicas.state(old));
    }

    @Test
    void aReplicaThatRanOnHasTheDefaultsOfOneThatWasRestored() throws Exception {
        newClient.put(ITEM, Set.of());
        newClient.put(ITEM, Set.of());
        ObjectService restored = newCode();
        TwoReplicas.restore(restored, TwoReplicas.state(service));
        for (AtVersion each : List.of(cluster, new AtVersion(0, restored))) {
            each.raise();
            each.raise();
            assertThat(ObjectClient.of(New.Shop.class, LocalClient.of(each)).all())
                    .isEqualTo(List.of(ITEM, ITEM, ITEM, ITEM));
        }
    }

    @Test
    void aNewValueIsRefusedUntilItsVersion() throws Exception {
        List<New.Item> items = List.of(withFee(ITEM), item(New.Tag.B, new New.Open()), item(New.Tag.A, new New.Held()));
        for (New.Item item : items) {
            assertThatThrownBy(() -> newClient.put(item, Set.of())).hasMessageContaining("raise the service version");
        }
        cluster.raise();
        for (New.Item item : items) {
            assertThat(newClient.put(item, Set.of())).isEqualTo(withFee(item));
            assertThat(newClient.all()).filteredOn(withFee(item)::equals).hasSize(3);
        }
    }

    @Test
    void aNewCaseCannotBeWrittenTooEarly() {
        for (New.Item item : List.of(item(New.Tag.B, null), item(null, new New.Held()))) {
            assertThatThrownBy(() -> Codecs.of(New.Item.class, new Version(0)).encode(item))
                    .isInstanceOf(UnfitException.class)
                    .hasMessageContaining("later service version");
        }
    }

    @Test
    void anOldClientWorksUntilItMeetsANewCase() throws Exception {
        cluster.raise();
        assertThat(oldClient.put(OLD_ITEM, Set.of())).isEqualTo(OLD_ITEM);
        newClient.put(item(New.Tag.A, new New.Held()), Set.of());
        assertThatThrownBy(oldClient::all).hasMessageContainingAll("Shop.all has run", "Held", "Upgrade the client");
    }

    @Test
    void aNewClientReadsTheExceptionsOfEveryVersion() throws Exception {
        for (int next = 1; next <= 3; next++) {
            assertThatThrownBy(() -> newClient.deny(ITEM))
                    .isInstanceOfSatisfying(
                            New.Denied.class, denied -> assertThat(denied.item).isEqualTo(ITEM));
            cluster.raise();
        }
    }

    @Test
    void aNewClientRepeatsTheKeyedCallOfAnOldOneAfterTheRaise() throws Exception {
        ObjectClient.of(Old.Shop.class, new CallKey("a").on(client)).put(OLD_ITEM, Set.of());
        cluster.raise();
        assertThat(ObjectClient.of(New.Shop.class, new CallKey("a").on(client)).put(ITEM, Set.of()))
                .isEqualTo(ITEM);
        assertThat(newClient.all()).hasSize(3);
    }

    @Test
    void theJournalShowsEachCallWithTheTypesThatWereInForce() throws Exception {
        AtVersion audited = new AtVersion(
                0,
                ObjectService.of(New.Shop.class, NewShop::new)
                        .withJournal(JournalRules.since(0)
                                .keptFor(Duration.ofDays(30))
                                .bytesPerClient(1L << 30)
                                .readableBy(any -> true)));
        LocalClient auditor = LocalClient.of(audited);
        Old.Shop shop = ObjectClient.of(Old.Shop.class, auditor);
        shop.put(OLD_ITEM, Set.of());
        audited.raise();
        shop.put(OLD_ITEM, Set.of());

        assertThat(Journal.read(auditor, 0).join().entries())
                .map(DecodedCall::of)
                .map(DecodedCall::toString)
                .satisfiesExactly(
                        before -> assertThat(before).contains("result={id=1").doesNotContain("fee"),
                        after -> assertThat(after).contains("arguments=[{id=1, fee=null", "result={id=1, fee=9"));
    }

    record Pair(int first, @SinceVersion(1) int second) {
        Pair(int first) {
            this(first, 0);
        }
    }

    static final class ByPair implements Runnable {
        private final StoredSet<Pair> pairs = new StoredSet<>();

        @Override
        public void run() {
            pairs.add(new Pair(1));
        }
    }

    @Test
    void aKeyCannotGainAComponent() {
        assertThatThrownBy(() -> ObjectService.of(Runnable.class, ByPair::new))
                .hasMessageContaining("keys cannot gain a component");
    }

    @Test
    void theChecksPointAtTheComponent() {
        assertThatThrownBy(() ->
                        service.requireCompatibleWith(oldCode().description().replace("at int", "at String")))
                .hasMessageContaining("Shop.all: the result's Done.at was String, and is int now");
        assertThatThrownBy(() -> oldCode()
                        .requireSideBySideWith(oldCode().description().replace("Open() | Done(at int)", "Open()"), 0))
                .hasMessageContainingAll("method Shop.all(...", "@SinceVersion(1)");
    }

    @Test
    void anInterfaceIsAnalysedOnce() {
        assertThat(Signature.of(New.Shop.class)).isSameAs(Signature.of(New.Shop.class));
    }
}
