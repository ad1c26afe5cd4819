package dev.quorate.objects.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random types, random calls, and restores at random points. A replica that runs on and one that is restored agree, and a call that
 * fails changes nothing. The digests cover every reply and state, and are the same on JDK 17 and 25.
 */
class RandomObjectsTest {
    @TempDir
    private Path directory;

    private final Map<String, Integer> outcomes = new TreeMap<>();

    @Test
    @Tag("long")
    void aRestoredObjectBehavesLikeOneThatRanOn() throws Exception {
        assertThat(run(24, 60)).isEqualTo("6f0940efdfe454bb");
    }

    @Test
    @Tag("long")
    void thisHoldsForManyTypes() throws Exception {
        assertThat(run(500, 120)).isEqualTo("ce00d9be6163817c");
    }

    private String run(int types, int calls) throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        try (URLClassLoader loader = RandomTypes.compile(types, directory)) {
            for (int seed = 0; seed < types; seed++) {
                Class<? extends Scribbler> type =
                        loader.loadClass("Types$T" + seed).asSubclass(Scribbler.class);
                try {
                    compare(() -> create(type), new Random(seed), calls, digest);
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("seed " + seed + ":\n" + RandomTypes.source(seed) + e.getMessage(), e);
                }
            }
        }
        assertThat(outcomes).containsOnlyKeys("returned", "declared", "SERVICE_FAILED", "REFUSED");
        assertThat(outcomes.get("returned")).isGreaterThan(types * calls / 2);
        System.out.println(outcomes);
        return HexFormat.of().formatHex(digest.digest(), 0, 8);
    }

    private static Scribbling create(Class<? extends Scribbler> type) {
        try {
            return type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.getName(), e);
        }
    }

    private void compare(Supplier<Scribbling> objects, Random random, int calls, MessageDigest digest)
            throws IOException {
        Replica steady = new Replica(objects);
        Replica restored = new Replica(objects);
        for (int call = 0; call < calls; call++) {
            byte[] state = written(steady.freeze());
            if (random.nextInt(4) == 0) {
                restored.service.restore(new SnapshotReader(new ByteArrayInputStream(state)));
            }
            String before = steady.object.describe();
            assertThat(restored.object.describe()).isEqualTo(before).endsWith("shared: 0");
            StateView frozen = steady.freeze();

            long seed = random.nextLong();
            String outcome = steady.call(seed);

            assertThat(restored.call(seed)).isEqualTo(outcome);
            assertThat(written(frozen)).as("what was frozen before the call").isEqualTo(state);
            byte[] after = written(steady.freeze());
            assertThat(written(restored.freeze())).isEqualTo(after);
            if (!outcome.startsWith("returned")) {
                assertThat(steady.object.describe()).as(outcome).isEqualTo(before);
                assertThat(restored.object.describe()).as(outcome).isEqualTo(before);
                assertThat(withoutPosition(after)).isEqualTo(withoutPosition(state));
            }
            outcomes.merge(outcome.substring(0, outcome.indexOf(':')), 1, Integer::sum);
            digest.update((before + outcome).getBytes(UTF_8));
        }
    }

    /** A state begins with the position of the last call that may have changed it. */
    private static byte[] withoutPosition(byte[] state) {
        return Arrays.copyOfRange(state, Long.BYTES, state.length);
    }

    private static byte[] written(StateView view) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (view) {
            view.write(new SnapshotWriter(bytes));
        }
        return bytes.toByteArray();
    }

    private static final class Replica {
        private final ObjectService service;
        private final Scribbling object;

        private Replica(Supplier<Scribbling> objects) {
            this.service = ObjectService.of(Scribbling.class, objects);
            this.object = ObjectClient.of(Scribbling.class, LocalClient.of(service));
        }

        private StateView freeze() throws IOException {
            return service.freeze().orElseThrow();
        }

        private String call(long seed) {
            try {
                return "returned: " + object.scribble(seed);
            } catch (Scribbling.GaveUpException e) {
                return "declared: " + e.getMessage();
            } catch (InvocationException e) {
                // The field, but not the wording, which would tie the digests to it.
                return e.reason() + ": " + e.getMessage().replaceAll("(?s).*(T\\d+\\.plain\\d).*|.+", "$1");
            }
        }
    }
}
