package dev.quorate.operator.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.cli.JsonText;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's check_journal.py agrees with {@code check-journal}. {@link ForgedEvidenceTest} covers its keys, gaps and periods. */
class JournalScriptTest {
    private static final String CHECK = "check-journal";
    private static final Path SAMPLE = Path.of("src/test/resources/export-2/journal.jsonl");

    public record Numbers(
            boolean flag,
            byte tiny,
            short small,
            Integer boxed,
            long large,
            char letter,
            BigInteger whole,
            BigDecimal exact) {}

    public record Times(
            Instant instant,
            Duration span,
            LocalDate date,
            LocalTime time,
            LocalDateTime local,
            OffsetDateTime zoned,
            YearMonth month,
            Period period) {}

    public sealed interface Event {}

    public record Opened() implements Event {}

    public record Paid(UUID id, DayOfWeek day) implements Event {}

    public static final class CodedException extends Exception {
        private static final long serialVersionUID = 1;
        final int code;

        CodedException(int code) {
            super("code " + code);
            this.code = code;
        }
    }

    public interface Everything {
        Numbers numbers(Numbers numbers);

        void times(Times times);

        void floats(float single, Double wide, String text);

        void containers(
                List<Event> events,
                SortedMap<String, byte[]> named,
                Map<Integer, Set<String>> numbered,
                Optional<Optional<String>> nested);

        void counts(Map<String, Integer> counts);

        void fail(int code) throws CodedException;
    }

    static final class Sink implements Everything {
        @Override
        public Numbers numbers(Numbers numbers) {
            return numbers;
        }

        @Override
        public void times(Times times) {}

        @Override
        public void floats(float single, Double wide, String text) {}

        @Override
        public void containers(
                List<Event> events,
                SortedMap<String, byte[]> named,
                Map<Integer, Set<String>> numbered,
                Optional<Optional<String>> nested) {}

        @Override
        public void counts(Map<String, Integer> counts) {}

        @Override
        public void fail(int code) throws CodedException {
            throw new CodedException(10 / code);
        }
    }

    @TempDir
    private Path dir;

    private final PlayedCluster cluster = new PlayedCluster(
            () -> ObjectService.of(Everything.class, Sink::new)
                    .withJournal(JournalRules.since(0)
                            .keptFor(Duration.ofDays(30))
                            .bytesPerClient(1L << 30)
                            .readableBy(client -> true)),
            Protocol.PBFT,
            1,
            Versions.newestLevel());

    @Test
    void honestExportsPassAndEditedOnesDoNot() throws Exception {
        Auditor auditor = new Auditor(dir);
        Path trusted = SAMPLE.resolveSibling("cluster.yaml");
        auditor.expect(0, "", CHECK, trusted, SAMPLE, "--strict");
        Path copy = auditor.redact(SAMPLE, "--withhold", "0-1");
        auditor.expect(5, "", CHECK, trusted, copy, "--from", "2027-01-02T14:44:19.274+01:00");
        auditor.expect(0, "", CHECK, trusted, copy, "--from", "2027-01-02T14:44:19.275+01:00");
        auditor.expect(
                2,
                "chain is broken",
                CHECK,
                trusted,
                write(Files.readString(SAMPLE).replace("milk", "gold")));
        auditor.expect(
                2, "differs", CHECK, trusted, write(Files.readString(SAMPLE).replace("\"1500\"", "\"9500\"")));
        String paged = "src/test/resources/export-1/";
        auditor.expectOfScript(2, "kv check-journal", CHECK, paged + "cluster.yaml", paged + "journal.jsonl");

        Path export = cluster.export(dir.resolve("export"));
        callWithEveryType();
        assertThat(cluster.export(export)).content().contains("entryBytes", "replyType", "\"failed\"");
        auditor.expect(0, "", CHECK, cluster.save(dir).configFile(), export, "--strict");
        auditor.repeatInPython();
    }

    @Test
    void aToolMaySortTheMembers() throws Exception {
        Auditor auditor = new Auditor(dir);
        callWithEveryType();
        SortedMap<String, byte[]> named = new TreeMap<>(Map.of("a", new byte[0], "b", new byte[1]));
        ObjectClient.of(Everything.class, cluster).containers(null, named, null, Optional.empty());
        Map<String, Integer> unsorted = new LinkedHashMap<>(Map.of("b", 1));
        unsorted.put("a", 2);
        ObjectClient.of(Everything.class, cluster).counts(unsorted);
        Path trusted = cluster.save(dir).configFile();
        String export = withSortedMembers(cluster.export(dir.resolve("export")));

        auditor.expect(0, "", CHECK, trusted, write(export));
        auditor.expect(2, "differs", CHECK, trusted, write(export.replace("{\"a\":2,\"b\":1}", "{\"a\":1,\"b\":2}")));
        auditor.expect(0, "", CHECK, SAMPLE.resolveSibling("cluster.yaml"), write(withSortedMembers(SAMPLE)));
        auditor.repeatInPython();
    }

    private static String withSortedMembers(Path export) throws IOException {
        return Files.readAllLines(export).stream()
                .map(line -> JsonText.of(sorted(JsonText.readExactly(line))) + "\n")
                .collect(Collectors.joining());
    }

    private static Object sorted(Object json) {
        if (json instanceof Map<?, ?> members) {
            Map<Object, Object> sorted = new TreeMap<>();
            members.forEach((name, value) -> sorted.put(name, sorted(value)));
            return sorted;
        }
        return json instanceof List<?> all
                ? all.stream().map(JournalScriptTest::sorted).toList()
                : json;
    }

    @Test
    void exitCodeZeroNeedsAResultOrAWholePeriod() throws Exception {
        Auditor auditor = new Auditor(dir);
        Path trusted = cluster.save(dir).configFile();
        Instant founded = cluster.now();
        auditor.expect(4, "first entry", CHECK, trusted, cluster.export(dir.resolve("empty")), "--from", founded);

        List<Receipt> receipts = new ArrayList<>();
        Everything service = ObjectClient.of(Everything.class, Receipt.collecting(cluster, receipts::add));
        service.times(null);
        Instant began = cluster.now();
        assertThat(catchThrowable(() -> service.fail(1))).isInstanceOf(CodedException.class);
        auditor.expect(
                0, "returned", "check-receipt", trusted, write(receipts.get(0).toText()));
        auditor.expect(
                3, "threw", "check-receipt", trusted, write(receipts.get(1).toText()));

        Path export = cluster.export(dir.resolve("export"));
        auditor.expectAsTyped(
                2, "at the latest " + cluster.now(), List.of(CHECK, trusted.toString(), export.toString()));
        auditor.expect(0, "", CHECK, trusted, export, "--no-strict");
        auditor.expect(0, "", CHECK, trusted, export, "--from", began);
        auditor.expect(4, "first entry", CHECK, trusted, export, "--from", began.minusMillis(1));
        auditor.expect(4, "first entry", CHECK, trusted, export, "--until", founded);
        auditor.repeatInPython();
    }

    @Test
    void aPeriodIsIncompleteUnlessItsEntriesRuleOutARestore() throws Exception {
        Auditor auditor = new Auditor(dir);
        Path trusted = cluster.save(dir).configFile();
        Everything service = ObjectClient.of(Everything.class, cluster);
        service.times(null);
        service.times(null);
        Instant lastKept = cluster.now();
        cluster.skipPositionsLikeARestore();
        auditor.expect(4, "was restored", CHECK, trusted, cluster.export(dir.resolve("quiet")), "--from", lastKept);
        service.times(null);
        Instant resumed = cluster.now();
        service.times(null);
        Path export = cluster.export(dir.resolve("export"));

        auditor.expect(0, "", CHECK, trusted, export, "--until", lastKept);
        auditor.expect(4, "was restored", CHECK, trusted, export, "--until", lastKept.plusMillis(1));
        auditor.expect(4, "was restored", CHECK, trusted, export, "--from", resumed.minusMillis(1));
        auditor.expect(0, "", CHECK, trusted, export, "--from", resumed);
        Instant between = resumed.minusMillis(1);
        auditor.expect(
                4, "was restored", CHECK, trusted, auditor.redact(export, "--from", "" + between), "--from", between);
        auditor.repeatInPython();
    }

    @Test
    @Tag("long")
    void noNameOrValueCanBeEdited() throws Exception {
        Auditor auditor = new Auditor(dir);
        callWithEveryType();
        editEachToken(auditor, cluster.save(dir).configFile(), cluster.export(dir.resolve("export")));
        editEachToken(auditor, SAMPLE.resolveSibling("cluster.yaml"), auditor.redact(SAMPLE, "--withhold", "4"));
        auditor.repeatInPython();
    }

    /** Prefers edits that a lenient parser would encode to the same bytes. */
    private void editEachToken(Auditor auditor, Path trusted, Path export) throws IOException {
        String text = Files.readString(export);
        Set<String> seen = new HashSet<>();
        for (MatchResult token : Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\w.-]+")
                .matcher(text)
                .results()
                .toList()) {
            String old = token.group();
            String edit = switch (old) {
                case "true" -> "1";
                case "false" -> "0";
                case "null" -> "\"\"";
                case "-0.0" -> "0.0";
                default -> old.startsWith("\"") ? "\" " + old.substring(1) : '"' + old + '"';
            };
            if (seen.add(text.substring(Math.max(0, token.start() - 3), token.end()))) {
                auditor.expect(
                        2,
                        "",
                        CHECK,
                        trusted,
                        write(text.substring(0, token.start()) + edit + text.substring(token.end())),
                        "--strict");
            }
        }
        for (String timer : List.of("\"timer\":true,\"timer\"", "\"paid\":true,\"timer\"")) {
            auditor.expect(2, "line 1", CHECK, trusted, write(text.replace("\"timer\"", timer)));
        }
    }

    /** A client must not be able to spoil an export for the script. */
    @Test
    @Tag("long")
    void anExportOfDamagedCallsPasses() throws Exception {
        callWithEveryType();
        Random random = new Random(0);
        for (StoredEntry entry : JournalExporter.read(cluster, 0).entries()) {
            for (int i = 0; i < 300; i++) {
                byte[] call = entry.content().operation().toArray();
                call[call.length - 1 - random.nextInt(1 + random.nextInt(call.length))] = (byte) random.nextInt();
                cluster.invoke(call).join();
            }
        }
        ObjectClient.of(Everything.class, cluster).floats(0, null, "abc");
        byte[] text = cluster.lastCall();
        // A flag for UTF-8, and a block of three bytes that are not valid in that encoding.
        for (String string : List.of("0003616263", "0103eda080", "0103eda061", "0103f09f98", "0103e08080")) {
            cluster.invoke(ByteBuffer.wrap(text)
                            .put(text.length - 5, Bytes.fromHex(string).toArray())
                            .array())
                    .join();
        }
        Auditor auditor = new Auditor(dir);
        auditor.expect(0, "", CHECK, cluster.save(dir).configFile(), cluster.export(dir.resolve("export")));
        auditor.repeatInPython();
    }

    private void callWithEveryType() {
        Everything service = ObjectClient.of(Everything.class, cluster);
        service.numbers(new Numbers(
                true,
                Byte.MIN_VALUE,
                Short.MAX_VALUE,
                null,
                Long.MIN_VALUE,
                'é',
                BigInteger.valueOf(-128),
                new BigDecimal("-0.0500")));
        service.numbers(new Numbers(
                false, (byte) 0, (short) -1, 7, 1, '"', BigInteger.TEN.pow(40), new BigDecimal("1.2E+400")));
        service.times(new Times(
                Instant.MIN,
                Duration.ofMillis(-3_660_500),
                LocalDate.MIN,
                LocalTime.MIN,
                LocalDateTime.MIN,
                OffsetDateTime.MAX,
                YearMonth.of(-5, 1),
                Period.of(1, -2, 3)));
        service.times(new Times(
                Instant.MAX,
                Duration.ofSeconds(Long.MAX_VALUE, 1),
                LocalDate.of(2028, 2, 29),
                LocalTime.MAX,
                LocalDateTime.MAX,
                OffsetDateTime.parse("2030-01-01T00:00+01:02:03"),
                YearMonth.of(10_000, 12),
                Period.ZERO));
        service.floats(0.1f, -0.0, "é😀\n");
        service.floats(Float.NaN, Double.NEGATIVE_INFINITY, null);
        service.floats(
                Float.intBitsToFloat(0x15ae43fd),
                Double.MIN_VALUE,
                ""); // Rounding its text to a double first gives another float.
        service.floats(Float.MAX_VALUE, 0.1, "\ud83d");
        service.containers(
                List.of(new Opened(), new Paid(new UUID(-1, 2), DayOfWeek.MONDAY)),
                new TreeMap<>(Map.of("a", new byte[] {-1})),
                Map.of(1, Set.of("b")),
                Optional.of(Optional.empty()));
        service.containers(null, new TreeMap<>(), Map.of(), Optional.of(Optional.of("c")));
        service.containers(List.of(), null, new TreeMap<>(), Optional.empty());
        assertThat(catchThrowable(() -> service.fail(1))).isInstanceOf(CodedException.class);
        assertThat(catchThrowable(() -> service.fail(0))).isNotNull();
    }

    private Path write(String export) throws IOException {
        return Files.writeString(Files.createTempFile(dir, "edited", ""), export);
    }
}
