package dev.quorate.project.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.project.EditedClass;
import dev.quorate.project.soak.Operator.Task;
import dev.quorate.project.soak.Saboteur.Fault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The {@link Soak}. By default, each protocol meets every fault and every task once. {@code -Dsoak.minutes=30} goes on for that long,
 * and {@code -Dsoak.seed=N} draws other rounds.
 */
@Tag("long")
@Isolated
@EnabledOnOs(OS.LINUX)
@Timeout(value = 1, unit = TimeUnit.DAYS)
class ApplicationSoakTest {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("soak.minutes", 0));
    private static final long SEED = Long.getLong("soak.seed", 1);

    /** Faults in the production code, and what the soak has to say about them. */
    enum Plant {
        LOST_WRITE(
                "gateway.api.CallRoute",
                "keyed.invoke\\(operation\\)",
                "(CompletableFuture<byte[]>) System.getProperties().computeIfAbsent(\"first\", any -> $0)",
                "an acknowledged write is lost"),
        LOST_ENTRY(
                "objects.StoredMap",
                "table\\(\\).put\\(key, value\\);",
                "if (!(key instanceof Integer && value instanceof Long cents && cents % 10 == 0)) $0",
                "money is not conserved",
                "the replay differs"),
        CALL_RUN_TWICE(
                "gateway.api.CallRoute",
                "any -> !call.isReadOnly\\(\\)",
                "any -> false",
                "a key has two outcomes",
                "a call or timer ran twice"),
        SKIPPED_WATCH_EVENT(
                "gateway.api.Events",
                "!told.changes\\(\\).changes\\(\\).isEmpty\\(\\)",
                "$0 && told.position().value() % 50 != 0",
                "http-watch skips"),
        LEAK(
                "core.service.QuotaSampler",
                "void onCall\\(Operation call\\) \\{",
                """
                private final List<Object> leaked = new ArrayList<>();
                $0
                    leaked.add(new byte[100_000]);
                    try (var file = new java.io.RandomAccessFile(System.getProperty("%s") + "/leak", "rw")) {
                        file.setLength((long) leaked.size() << 20);
                    } catch (java.io.IOException e) {}
                    try {
                        leaked.add(java.nio.channels.Pipe.open());
                    } catch (java.io.IOException e) {}
                """.formatted(Footprints.HOME),
                "replica-0 leaks heap",
                "replica-0 leaks disk",
                "replica-0 leaks descriptors"),
        STALE_CLIENT_FILE(
                "transport.client.ClientKey",
                "if \\(isReconfigured\\)",
                "if (false)",
                "a running client does not update");

        private final String inClass;
        private final String regex;
        private final String replacement;

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> findings;

        Plant(String inClass, String regex, String replacement, String... findings) {
            this.inClass = "dev.quorate." + inClass;
            this.regex = regex;
            this.replacement = replacement;
            this.findings = List.of(findings);
        }
    }

    /** Deals its cards in random order, and shuffles them again when none is left. */
    private static final class Deck<T> {
        private final List<T> all;
        private final Queue<T> left = new ArrayDeque<>();
        private final Random random;
        private int dealt;

        Deck(Stream<T> cards, Random random) {
            this.all = new ArrayList<>(cards.toList());
            this.random = random;
        }

        T deal() {
            if (left.isEmpty()) {
                Collections.shuffle(all, random);
                left.addAll(all);
            }
            dealt++;
            return left.remove();
        }

        boolean hasDealtAll() {
            return dealt >= all.size();
        }
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path world;

    @ParameterizedTest
    @EnumSource
    void faultsDuringAnOperatorsTasksDoNoHarm(Protocol protocol) throws Exception {
        assertThat(Soak.run(world, world.resolve("planted"), protocol, SEED, ApplicationSoakTest::playAll))
                .as("the findings, with logs in %s", world)
                .isEmpty();
    }

    private static void playAll(Soak soak) throws Exception {
        Random random = new Random(SEED);
        Deck<Task> tasks = new Deck<>(Stream.of(Task.values()), random);
        Deck<Fault> mild = new Deck<>(Fault.BESIDE_ANY_TASK.stream(), random);
        Deck<Fault> harsh = new Deck<>(
                Stream.of(Fault.values())
                        .filter(fault -> !Fault.BESIDE_ANY_TASK.contains(fault) && !Fault.LAST.contains(fault)),
                random);
        long start = System.nanoTime();
        long veteransNanos = DURATION.toNanos() * 9 / 10;
        while (System.nanoTime() - start < veteransNanos || !tasks.hasDealtAll() || !harsh.hasDealtAll()) {
            Task task = tasks.deal();
            boolean isMild = task.managesProcesses() || (harsh.hasDealtAll() && random.nextInt(4) == 0);
            soak.play(isMild ? mild.deal() : harsh.deal(), task);
        }
        Deck<Task> others = new Deck<>(Stream.of(Task.values()).filter(task -> !task.managesProcesses()), random);
        Deck<Fault> last = new Deck<>(Fault.LAST.stream(), random);
        while (System.nanoTime() - start < DURATION.toNanos() || !last.hasDealtAll()) {
            soak.play(last.deal(), others.deal());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPlantedFaultIsFound(Plant plant) throws Exception {
        Path planted = world.resolve("planted");
        EditedClass.compile(plant.inClass, plant.regex, plant.replacement, planted);

        List<String> findings = Soak.run(world, planted, Protocol.MINBFT, SEED, soak -> {
            while (!soak.canJudgeFootprints()) {
                soak.play(Fault.PAUSE, Task.SET_LIMITS);
            }
            soak.play(Fault.PAUSE, Task.BACKUP);
        });

        assertThat(String.join("\n", findings)).contains(plant.findings);
    }
}
