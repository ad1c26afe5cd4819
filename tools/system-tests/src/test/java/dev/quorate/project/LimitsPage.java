package dev.quorate.project;

import static dev.quorate.project.GeneratedPage.capitalized;
import static dev.quorate.project.GeneratedPage.code;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.StateMap;
import dev.quorate.core.message.MessageSizes;
import dev.quorate.sample.kv.cli.KvCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Generates docs/reference/limits.md. */
final class LimitsPage {
    private enum Section {
        REQUESTS("Requests and results", ""),
        ORDERING(
                "Ordering",
                "The largest proposal and PBFT's largest NEW-VIEW must each fit into a store record of "
                        + (MessageSizes.MAX_RECORD_BYTES >> 20) + " MiB."),
        TIMEOUTS("Timeouts", """
            Clients retransmit later than `clientRetryMillis` if calls are slow or large. The two client limits also decide when
            a client reports overload, and how slow a primary may be.
            """),
        BUDGET("The call budget", """
            Replicas refuse a call that exceeds any of these limits. With a new cluster's budget, the memory that Quorate needs for
            a call fits into a 512 MiB heap.
            """),
        QUOTAS("Quotas", "");

        private final String heading;
        private final String introduction;

        Section(String heading, String introduction) {
            this.heading = heading;
            this.introduction = introduction;
        }
    }

    private LimitsPage() {}

    /** @param dir an empty directory, for a new cluster */
    static String text(Path dir) throws IOException {
        assertThat(KvCommands.silent().execute("init", dir.toString())).isZero();
        Map<Limit, Integer> written = new ClusterFolder(dir).config().limits().changed();

        GeneratedPage page = new GeneratedPage(
                        "Limits", "`Limit` and its javadoc, `StateMap`, and what `kv init` writes")
                .paragraph("""
                    These are the `limits` of [`cluster.yaml`](configuration.md). `kv limits DIR` lists those of a running cluster, and
                    `kv limits set` changes them. Most of them cost memory.

                    The default applies when the file omits a limit. "New cluster" shows where `kv init` and `kv found` write a different value.
                    """);
        for (Section section : Section.values()) {
            List<Limit> limits = Stream.of(Limit.values())
                    .filter(limit -> sectionOf(limit) == section)
                    .toList();
            page.heading(section.heading)
                    .paragraph(section.introduction)
                    .table(
                            List.of("Limit", "Default", "New cluster", "Range", "Meaning"),
                            limits.stream()
                                    .map(limit -> List.of(
                                            code(limit.configName()),
                                            limit.defaultValue(),
                                            written.containsKey(limit) ? "" + written.get(limit) : "",
                                            limit.min() + "–" + limit.max(),
                                            paragraphs(limit).findFirst().orElseThrow())))
                    .list(limits.stream()
                            .flatMap(limit ->
                                    paragraphs(limit).skip(1).map(note -> code(limit.configName()) + ": " + note)));
        }
        return page.heading("Limits of the map")
                .paragraph(
                        "These limits are fixed. A call that exceeds one is refused with the reason, so split larger work into several calls.")
                .table(
                        List.of("Item", "Maximum", "For replicated objects"),
                        Stream.of(
                                List.of(
                                        "Key",
                                        (StateMap.MAX_KEY_BYTES >> 10) + " KiB",
                                        "2,038 bytes for a collection's key; a number takes 8, an ASCII character 1"),
                                List.of("Value", (StateMap.MAX_VALUE_BYTES >> 20) + " MiB", ""),
                                List.of(
                                        "Puts and deletes per call",
                                        StateMap.MAX_WRITES,
                                        "One per put or remove, plus up to two per changed collection"),
                                List.of(
                                        "Keys and values written per call",
                                        (StateMap.MAX_WRITE_BYTES >> 20) + " MiB",
                                        "")))
                .text();
    }

    private static Stream<String> paragraphs(Limit limit) {
        return GeneratedPage.javadoc(limit).orElse(capitalized(limit.meaning())).lines();
    }

    private static Section sectionOf(Limit limit) {
        return switch (limit) {
            case MAX_OPERATION_BYTES,
                    MAX_RESULT_BYTES,
                    WHOLE_REPLY_BYTES,
                    SESSIONS_PER_CLIENT,
                    REQUESTS_PER_SESSION,
                    KEPT_RESULT_BYTES,
                    KEPT_RESULT_SECONDS -> Section.REQUESTS;
            case MAX_BATCH_REQUESTS,
                    MAX_BATCH_BYTES,
                    MAX_PREDICTION_BYTES,
                    PIPELINE_DEPTH,
                    CHECKPOINT_INTERVAL,
                    VOTES_PER_SIGNATURE,
                    WINDOW,
                    WINDOW_BYTES,
                    HISTORY_BYTES,
                    MAX_FRAME_BYTES,
                    STRIPE_BYTES -> Section.ORDERING;
            case MAX_CLOCK_SKEW,
                    STATUS_INTERVAL,
                    IDLE_STATUS_INTERVAL,
                    VIEW_TIMEOUT,
                    PRIMARY_TRIAL_SECONDS,
                    CLIENT_RETRY,
                    CLIENT_TIMEOUT -> Section.TIMEOUTS;
            case MAX_CALL_READS, MAX_CALL_READ_BYTES, MAX_CALL_NODE_BYTES -> Section.BUDGET;
            case QUOTA_MIB,
                    JOURNAL_MIB,
                    TOOLBOX_QUOTA_PERCENT,
                    KEYED_CALL_MIB,
                    KEYED_CALL_SECONDS,
                    MAX_PAGE_ENTRIES,
                    TIMERS_PER_BATCH -> Section.QUOTAS;
        };
    }
}
