package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.service.DueTimers;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.evolution.Dropped;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.journal.store.CallInputs;
import dev.quorate.objects.journal.store.Chain;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.objects.journal.store.JournalRead;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.objects.table.PageRead;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalTest {
    private static final JournalRules RULES = JournalRules.since(0)
            .keptFor(Duration.ofDays(1))
            .bytesPerClient(1L << 30)
            .readableBy(client -> client.value() == 0);

    @Dropped("paid")
    record Note(String text) {
        Note {
            text = text.strip();
        }
    }

    interface Desk {
        String file(Note note) throws IOException;

        @ReadOnly
        long filed();
    }

    /** What a client may make up. */
    @KnownAs("Desk")
    interface Forged {
        @KnownAs("Note")
        record Paid(String text, long paid) {}

        String file(Paid note);
    }

    static final class Clerk implements Desk, Guarded {
        private final StoredTimers<String> ticks = new StoredTimers<>(this::tick);
        private long filed;

        @Override
        public boolean admits(ClientId client, String method) {
            return client.value() != 9;
        }

        @Override
        public String file(Note note) throws IOException {
            filed++;
            if (note.text().equals("no")) {
                throw new IOException("denied");
            } else if (note.text().equals("tick")) {
                ticks.set("t", Instant.EPOCH);
            }
            return note.text().repeat(2);
        }

        private void tick(String key) {
            filed++;
            ticks.set(key, Instant.EPOCH);
        }

        @Override
        public long filed() {
            return filed;
        }
    }

    interface Later {
        @SinceVersion(5)
        void later();
    }

    private static final Signature FILE = Signature.of(Desk.class).get(0);

    private static ObjectService service(JournalRules rules) {
        return ObjectService.of(Desk.class, Clerk::new).withJournal(rules);
    }

    private static byte[] file(String text) {
        return FILE.call(new Object[] {new Note(text)});
    }

    private static List<JournalEntry> entries(BftClient client) {
        return Journal.read(client, 0).join().entries();
    }

    private static boolean runs(BftClient client, byte[] call) {
        return !client.invoke(call).isCompletedExceptionally();
    }

    @Test
    void everyOutcomeIsRecordedOnceButNoRead() throws Exception {
        LocalClient client = LocalClient.of(service(RULES));
        BftClient keyed = new CallKey("k").on(client.as(1, "bob"));
        byte[] reply = keyed.invoke(file("a")).join();
        runs(keyed, file("a"));
        runs(client, file("no"));
        runs(client, FILE.call(new Object[1]));
        runs(client.as(9), file("a"));
        runs(client, FILE.head().toArray());
        runs(client, new byte[] {7});
        ObjectClient.of(Desk.class, client).filed();
        entries(client);
        runs(client, file("tick"));

        List<JournalEntry> all = entries(client);
        assertThat(all)
                .map(entry ->
                        entry.number() + " " + entry.method() + " " + (entry.hasThrown() ? "threw" : entry.outcome()))
                .containsExactly(
                        "0 Desk.file RETURNED",
                        "1 Desk.file threw",
                        "2 Desk.file FAILED",
                        "3 Desk.file REFUSED",
                        "4 Desk.file REFUSED",
                        "5  REFUSED",
                        "6 Desk.file RETURNED",
                        "7 Desk.ticks RETURNED");
        assertThat(all.get(0))
                .isEqualTo(new JournalEntry(
                        0,
                        new SequenceNumber(1),
                        Instant.parse("2030-01-01T00:00:00Z"),
                        new ClientId(1),
                        Optional.of("bob"),
                        0,
                        false,
                        "Desk.file",
                        Bytes.wrap(file("a")),
                        Bytes.EMPTY,
                        CallKey.Outcome.Kind.RETURNED,
                        Bytes.wrap(reply)));
        assertThat(all.get(3).value().toArray()).asString().isEqualTo("client 9 may not call Desk.file");
        assertThat(all.get(5).unread()).isEqualTo(Bytes.fromHex("07"));
        assertThat(all.get(7).isTimer()).isTrue();
        assertThat(all.get(7).operation().toArray())
                .asString()
                .contains("Desk.ticks(String)")
                .endsWith("t");
    }

    @Test
    void anEntryShowsWhatTheMethodGot() throws Exception {
        LocalClient client = LocalClient.of(service(RULES));
        byte[] forged = Signature.of(Forged.class).get(0).call(new Object[] {new Forged.Paid(" a ", 1000)});
        runs(client, forged);
        runs(client, FILE.firstFormat(new Object[] {new Note("a")}));
        runs(client, FILE.firstFormat(new Object[] {new Note("no")}));
        runs(client.as(9), forged);

        List<JournalEntry> all = entries(client);
        for (JournalEntry entry : all.subList(0, 2)) {
            assertThat(entry.operation()).isEqualTo(Bytes.wrap(file("a")));
            assertThat(FILE.answer(entry.value().toArray())).isEqualTo("aa");
        }
        assertThatThrownBy(() -> FILE.answer(all.get(2).value().toArray())).hasMessage("denied");
        assertThat(all.get(3).operation()).isEqualTo(Bytes.EMPTY);
        assertThat(all.get(3).unread()).isEqualTo(Bytes.wrap(forged));
    }

    @Test
    void receiptsDoNotShowTooMuch() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(() -> service(RULES)).replicas(1).open()) {
            BftClient signed = Receipt.collecting(cluster.client(1), receipt -> {});
            assertThatThrownBy(() -> ObjectClient.of(Forged.class, signed).file(new Forged.Paid("a", 1000)))
                    .hasMessageContaining("needs exactly the service's method");
            assertThatThrownBy(() -> signed.invoke(FILE.firstFormat(new Object[] {new Note("a")}))
                            .join())
                    .hasMessageContaining("needs exactly");
            byte[] stripped = file("ab");
            stripped[stripped.length - 1] = ' ';
            assertThatThrownBy(() -> signed.invoke(stripped).join()).hasMessageContaining("malformed");
            PageRead hidden = new PageRead(KeyRange.withPrefix(Bytes.fromHex("05")), Bytes.EMPTY, 1);
            assertThatThrownBy(() -> signed.invoke(hidden.encode()).join())
                    .hasMessageContaining("may not read these keys");
            assertThat(ObjectClient.of(Desk.class, signed).filed()).isZero();
        }
    }

    @Test
    void aFullShareRefusesOnlyItsClientUntilEntriesExpire() {
        ObjectService service = service(RULES.bytesPerClient(1000));
        LocalClient client = LocalClient.of(service);
        BftClient keyed = new CallKey("k").on(client.as(1));
        runs(keyed, file("first"));
        long accepted = 1
                + IntStream.range(0, 100)
                        .filter(i -> runs(client.as(1), file("a")))
                        .count();
        assertThat(accepted).isBetween(10L, 20L);
        assertThatThrownBy(() -> ObjectClient.of(Desk.class, client.as(1)).file(new Note("a")))
                .matches(e -> Journal.isFull((InvocationException) e));
        assertThat(runs(keyed, file("first"))).isTrue();
        assertThat(ObjectClient.of(Desk.class, client.as(1)).filed()).isEqualTo(accepted);

        client.advance(Duration.ofDays(1));
        assertThat(runs(client.as(1), file("a"))).isFalse();
        assertThat(runs(client, file("a"))).isTrue();
        long size = service.state().size();
        client.advance(Duration.ofMillis(1));
        assertThat(runs(client.as(1), file("a"))).isTrue();

        Journal.Page page = Journal.read(client, 1).join();
        assertThat(page.missed()).isEqualTo(accepted - 1);
        assertThat(page.entries()).map(JournalEntry::number).containsExactly(accepted, accepted + 1);
        assertThat(service.state().size()).isEqualTo(size - accepted + 1);
    }

    /** The text of level 7 is that of release 1.0. */
    @ParameterizedTest
    @CsvSource({"7, raise bytesPerClient in a new service version", "8, raise the limit journalMib"})
    void theRefusalOfAFullShareHasTheTextOfItsLevelAlsoAsAStoredOutcome(int level, String remedy) {
        String text = "This client's share of the journal has no room for the call, so the call has not run."
                + " Wait until old entries expire, or " + remedy;
        LocalClient client = LocalClient.of(
                service(RULES.bytesPerClient(1)),
                new CallRules(level, CallRules.newest().limits()));
        Desk keyed = ObjectClient.of(Desk.class, new CallKey("k").on(client.as(1)));
        assertThatThrownBy(() -> keyed.file(new Note("a")))
                .hasMessage(text)
                .matches(e -> Journal.isFull((InvocationException) e));

        client.setLimit(Limit.JOURNAL_MIB, 1);

        assertThat(runs(client.as(1), file("a"))).isTrue();
        assertThatThrownBy(() -> keyed.file(new Note("a"))).hasMessage(text);
    }

    @Test
    void aFullSharePostponesNoTimer() {
        LocalClient client = LocalClient.of(service(RULES.bytesPerClient(1000)));
        runs(client, file("tick"));
        IntStream.range(0, 98).forEach(i -> client.advance(Duration.ofSeconds(1)));

        assertThat(entries(client)).hasSize(100);
    }

    @ParameterizedTest
    @CsvSource({"5, 3650, , 40, 0", "5, 3650, 30, 40, 1", "5, 1, , 20, 0", "4, 3650, , 40, 1"})
    void retentionShrinksOnlyOnRequestFromLevelFiveOn(
            int level, int firstDays, Integer laterDays, int age, int missed) {
        JournalRules later = JournalRules.since(2).readableBy(any -> true);
        ObjectService service = service(RULES.keptFor(Duration.ofDays(firstDays)))
                .withJournal(laterDays == null ? later : later.keptFor(Duration.ofDays(laterDays)))
                .withJournal(JournalRules.since(1))
                .serviceVersions(0, 2);
        LocalClient client = LocalClient.of(service, new CallRules(level, Limits.defaults()));
        runs(client, file("a"));
        client.advance(Duration.ofDays(age));
        runs(client, file("a"));

        assertThat(Journal.read(client, 0).join().missed()).isEqualTo(missed);
    }

    @Test
    void theCheckOfAnUpgradeRefusesNewRulesThatWouldEraseEntriesBelowLevelFive() {
        JournalRules first = RULES.keptFor(Duration.ofDays(3650));
        String earlier = service(first).description();
        JournalRules later = JournalRules.since(6);
        ObjectService unnamed = service(first).withJournal(later).serviceVersions(0, 6);
        ObjectService named =
                service(first).withJournal(later.keptFor(Duration.ofDays(30))).serviceVersions(0, 6);

        assertThatThrownBy(() -> unnamed.requireSideBySideWith(earlier, 5)).hasMessageContaining("keptFor");
        named.requireSideBySideWith(earlier, 5);
        unnamed.requireSideBySideWith(unnamed.description(), 6);
    }

    @Test
    void theFirstRulesMustSetTheRetention() {
        assertThatThrownBy(() -> service(JournalRules.since(0))).hasMessageContaining("add keptFor");
        ObjectService later =
                service(JournalRules.since(2).keptFor(Duration.ofDays(1)).bytesPerClient(1L << 30));
        assertThatThrownBy(() -> later.withJournal(JournalRules.since(1))).hasMessageContaining("add keptFor");
    }

    @Test
    void replicasTellANamedDefaultFromAnInheritedBound() {
        JournalRules first = RULES.bytesPerClient(4L << 30);
        Map<String, String> inherited =
                service(first).withJournal(JournalRules.since(1)).declarations(1);
        Map<String, String> named = service(first)
                .withJournal(JournalRules.since(1).bytesPerClient(1 << 30))
                .declarations(1);

        assertThat(inherited).isNotEqualTo(named).containsEntry("journal", named.get("journal"));
    }

    @Test
    void aLongUnreadCallIsAbbreviatedFromLevelFiveOn() {
        byte[] call = file("a".repeat(5000));
        LocalClient client = LocalClient.of(service(RULES));
        LocalClient old = LocalClient.of(service(RULES), new CallRules(4, Limits.defaults()));
        runs(client, call);
        runs(client.as(9), call);
        runs(client.as(9), new byte[5000]);
        runs(old.as(9), call);

        assertThat(entries(client)).map(entry -> entry.unread().length()).containsExactly(0, 1056, 1056);
        assertThat(entries(client).get(1).unread().toArray())
                .startsWith(Arrays.copyOf(call, 1024))
                .endsWith(Digest.sha256(call).toArray());
        assertThat(entries(old).get(0).operation()).isEqualTo(Bytes.wrap(call));
    }

    @Test
    void atLevelFourARepeatingTimerPausesAtTwiceTheShareAndLosesNoEntry() {
        LocalClient client = LocalClient.of(service(RULES.bytesPerClient(1000)), new CallRules(4, Limits.defaults()));
        Desk desk = ObjectClient.of(Desk.class, client);
        runs(client, file("tick"));
        IntStream.range(0, 98).forEach(i -> client.advance(Duration.ofSeconds(1)));
        long paused = desk.filed();
        assertThat(Journal.read(client, 0).join().end()).isBetween(30L, 45L).isEqualTo(paused);

        client.advance(Duration.ofDays(1));
        client.advance(Duration.ofSeconds(1));
        assertThat(Journal.read(client, 0).join().end()).isEqualTo(desk.filed()).isEqualTo(paused + 2);
    }

    @Test
    void aFullClientDoesNotWaitForTheRemovalOfOthersEntries() {
        LocalClient client = LocalClient.of(service(RULES.bytesPerClient(40_000)));
        byte[] large = file("a".repeat(15_000));
        IntStream.rangeClosed(1, 8).forEach(id -> runs(client.as(id), large));
        assertThat(runs(client.as(8), large)).isFalse();
        client.advance(Duration.ofDays(2));
        assertThat(runs(client.as(8), large)).isTrue();
        assertThat(runs(client.as(8), large)).as("past two shares").isFalse();
    }

    @ParameterizedTest
    @CsvSource({"6, 200", "7, 4"})
    void aCallWithRoomPurgesOnlyAFewEntriesFromLevelSevenOn(int level, long purged) {
        LocalClient client = LocalClient.of(service(RULES), new CallRules(level, Limits.defaults()));
        IntStream.range(0, 200).forEach(i -> runs(client, file("a")));
        client.advance(Duration.ofDays(2));

        runs(client, file("a"));
        assertThat(Journal.read(client, 0).join().missed()).isEqualTo(purged);
    }

    @ParameterizedTest
    @CsvSource({"6", "7"})
    void aClientWhoseEntriesHaveExpiredBehindABacklogIsNotRefused(int level) {
        LocalClient client =
                LocalClient.of(service(RULES.bytesPerClient(100_000)), new CallRules(level, Limits.defaults()));
        byte[] call = file("a".repeat(1000));
        IntStream.range(0, 4000).forEach(i -> runs(client.as(10 + i % 4), file("a")));
        IntStream.range(0, 4000).forEach(i -> runs(client.as(20 + i % 4), file("a")));
        runs(client.as(2), file("a".repeat(50_000)));
        client.advance(Duration.ofDays(2));

        assertThat(IntStream.range(0, 31).filter(i -> !runs(client.as(2), call)))
                .as("refused calls")
                .isEmpty();
    }

    @Test
    void replicasCompareTheReaders() {
        ObjectService other =
                service(RULES.readableBy(client -> List.of(true, true).get(client.value())));
        assertThat(other.declarations(0)).isNotEqualTo(service(RULES).declarations(0));
        assertThatThrownBy(() -> other.requireSideBySideWith(service(RULES).description(), 0))
                .hasMessageContaining("readers 0-1");
    }

    @Test
    void movingTheRulesToALaterVersionDoesNotSwitchTheJournalOff() {
        ObjectService old = service(RULES);
        runs(LocalClient.of(old), file("a"));
        ObjectService moved =
                service(JournalRules.since(1).keptFor(Duration.ofDays(30)).bytesPerClient(1L << 30));
        assertThatThrownBy(() -> TwoReplicas.restore(moved, TwoReplicas.state(old)))
                .hasMessageContaining("call withJournal");
    }

    @Test
    void entriesMayBeLargerThanAValueAndAResult() throws Exception {
        LocalClient client = LocalClient.of(service(RULES), new CallRules(Versions.newestLevel(), Limits.defaults()));
        String large = "abcde".repeat(100_000);
        List<String> texts = List.of("a", large, large + large, "b");
        texts.forEach(text -> runs(client, file(text)));

        List<JournalEntry> all = new ArrayList<>();
        Journal.Page page;
        do {
            page = Journal.read(client, all.size()).join();
            all.addAll(page.entries());
        } while (page.hasMore());
        assertThat(all)
                .map(JournalEntry::operation)
                .isEqualTo(texts.stream().map(text -> Bytes.wrap(file(text))).toList());
        assertThat(FILE.answer(all.get(1).value().toArray())).isEqualTo(large + large);
        assertThat(all.get(2).outcome()).isEqualTo(CallKey.Outcome.Kind.TOO_LARGE);
        assertThat(Journal.read(client, Long.MAX_VALUE).join().entries()).isEmpty();
    }

    @Test
    void whatADecisionRefusesIsRecordedOnce() throws Exception {
        ObjectService service = service(RULES);
        LocalClient client = LocalClient.of(service);
        runs(client, file("tick"));
        OperationRefusedException refusal = new OperationRefusedException("decided");
        SequenceNumber at = new SequenceNumber(3);
        BftClient refused = new CallKey("k")
                .on(new SimulatedCalls.Direct(call -> LocalClient.answer(() -> service.answerRefused(
                        Operation.of(new ClientId(1), at, Bytes.wrap(call), CallRules.newest()), refusal))));
        runs(refused, file("a"));
        runs(refused, file("a"));
        TimerSource timers = service.timerSource().orElseThrow();
        AgreedValues later = new AgreedValues(Instant.parse("2030-01-01T00:00:01Z"), Bytes.EMPTY, Bytes.EMPTY);
        timers.onRefused(
                DueTimers.next(timers, at, later, CallRules.newest(), 0).orElseThrow(), refusal);

        assertThat(Journal.read(client, 2).join().entries())
                .map(entry -> entry.method() + " " + entry.outcome())
                .containsExactly("Desk.file REFUSED", "Desk.ticks REFUSED");
        assertThat(stored(client))
                .map(entry -> CallInputs.decode(entry.inputs()).isOverruled())
                .containsExactly(false, false, true, true);
    }

    private static List<StoredEntry> stored(BftClient client) {
        JournalRead.PageAssembler assembler = new JournalRead.PageAssembler(0);
        JournalRead.page(client, assembler).join();
        return assembler.entries();
    }

    @Test
    void theChainOutlastsExpiryAndEndsInTheHead() {
        LocalClient client = LocalClient.of(service(RULES));
        runs(client, file("a"));
        StoredEntry expired = stored(client).get(0);
        client.advance(Duration.ofDays(2));
        runs(client, file("b"));

        StoredEntry kept = stored(client).get(0);
        assertThat(kept.previous()).isEqualTo(expired.link()).isNotEqualTo(Chain.START);
        assertThat(JournalHead.decode(client.read(JournalHead.CALL.toArray()).join()))
                .isEqualTo(new JournalHead(1, 2, expired.content().time(), kept.link()));
        assertThat(runs(client.as(1), JournalHead.CALL.toArray())).isFalse();
    }

    @Test
    void belowLevelSixTheHeadIsAnUnknownMethodAndEntriesAreUnchained() {
        LocalClient client = LocalClient.of(service(RULES), new CallRules(5, Limits.defaults()));

        assertThat(runs(client, JournalHead.CALL.toArray())).isFalse();
        assertThat(stored(client)).map(StoredEntry::isChained).containsExactly(false);
    }

    @Test
    void anEntryHasItsCallsInputsAndASaltThatDependsOnEarlierSeeds() throws Exception {
        List<CallInputs> inputs = new ArrayList<>();
        for (String earlierSeed : List.of("01", "02")) {
            ObjectService service = service(RULES);
            service.execute(seeded(earlierSeed));
            service.execute(seeded("00"));
            inputs.add(CallInputs.decode(stored(LocalClient.of(service)).get(1).inputs()));
        }

        assertThat(inputs.get(0).salt()).isNotEqualTo(inputs.get(1).salt());
        assertThat(new Random(inputs.get(0).randomSeed()).nextLong())
                .isEqualTo(seeded("00").random().nextLong());
        assertThat(inputs.get(0))
                .extracting(CallInputs::index, CallInputs::prediction, CallInputs::isOverruled)
                .containsExactly(3, Bytes.fromHex("07"), false);
    }

    private static Operation seeded(String seed) {
        AgreedValues agreed = new AgreedValues(Instant.EPOCH, Bytes.fromHex(seed), Bytes.fromHex("07"));
        return Operation.of(new ClientId(0), SequenceNumber.ZERO, Bytes.wrap(file("a")), CallRules.newest())
                .inBatch(agreed, 3);
    }

    @Test
    void nobodyReadsByDefault() {
        assertThatThrownBy(() -> entries(LocalClient.of(service(
                        JournalRules.since(0).keptFor(Duration.ofDays(30)).bytesPerClient(1L << 30)))))
                .hasMessageContaining("client 0 may not read the journal");
    }

    @Test
    void newCodeActsLikeTheOldUntilItsVersion() {
        ObjectService old = ObjectService.of(Desk.class, Clerk::new);
        ObjectService next =
                service(JournalRules.since(1).keptFor(Duration.ofDays(30)).bytesPerClient(1L << 30));
        for (ObjectService each : List.of(old, next)) {
            LocalClient before = LocalClient.of(new AtVersion(0, each));
            runs(before, file("a"));
            assertThatThrownBy(() -> entries(before)).hasMessageContaining("keeps no journal");
        }
        assertThat(TwoReplicas.state(next)).isEqualTo(TwoReplicas.state(old));
        assertThat(next.declarations(0)).isEqualTo(old.declarations(0));
        assertThat(next.declarations(1)
                        .entrySet()
                        .containsAll(old.declarations(1).entrySet()))
                .isFalse();
        assertThatThrownBy(() -> service(RULES).requireSideBySideWith(old.description(), 0))
                .hasMessageContaining("JournalRules.since(1)");
        assertThatThrownBy(() -> old.requireCompatibleWith(next.description()))
                .hasMessageContaining("call withJournal");

        LocalClient client = LocalClient.of(new AtVersion(
                2,
                next.withJournal(JournalRules.since(2).readableBy(any -> true)).and(Later.class, () -> () -> {})));
        assertThatThrownBy(ObjectClient.of(Later.class, client)::later).hasMessageContaining("no such method");
        assertThat(entries(client))
                .as("code without that method writes the same")
                .map(JournalEntry::method)
                .containsExactly("");
        assertThatThrownBy(() -> TwoReplicas.restore(old, TwoReplicas.state(next)))
                .hasMessageContaining("call withJournal");
    }
}
