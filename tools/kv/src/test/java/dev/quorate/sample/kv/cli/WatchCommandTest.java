package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv watch}, with a store that begins in the old form. */
class WatchCommandTest {
    @TempDir
    private Path path;

    private Replica replica;

    @BeforeEach
    void create() throws IOException {
        KvFolder.create(path, Protocol.PBFT, Ports.next(1), 1);
        start();
    }

    private void start() throws IOException {
        replica = new ClusterFolder(path).start(0, new KeyValueStore());
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private Cli.Ended kv(String command, String... rest) {
        return Cli.run(Stream.concat(Stream.of(command, path.toString()), Stream.of(rest))
                .toArray(String[]::new));
    }

    private Stream<String> watch(String options) {
        Cli.Ended ended = kv("watch", options.split(" "));
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.out().lines().map(line -> line.substring(line.indexOf('\t') + 1));
    }

    @Test
    void changesAndGapsArePrinted() throws IOException {
        Cli.Ended refused = kv("watch");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("run kv migrate first");
        kv("migrate");
        kv("put", "ab", "two\nlines");
        kv("put", "b", "1");
        kv("put", "a", "2");
        kv("delete", "ab");

        assertThat(watch("a --after 0 --count 1")).containsExactly("put\ta\t2");
        assertThat(watch("a --prefix --after 0 --count 3"))
                .containsExactly("put\tab\ttwo\\x0alines", "put\ta\t2", "delete\tab");
        assertThat(watch("62 --to 63 --hex --after 0 --count 1")).containsExactly("put\t62\t31");
        assertThat(watch("--after 0 --count 2")).hasSize(2);
        assertThat(Stream.of("--prefix", "b --to a", "--after -1", "--count 0", "a --prefix --to b", "k".repeat(3000)))
                .allMatch(options -> kv("watch", options.split(" ")).exitCode() == 2);

        stop();
        start();
        assertThat(watch("--after 0 --count 1")).containsExactly("gap");
    }

    @Tag("long")
    @Test
    void aSignalEndsItWithThePositionToResumeFrom() throws Exception {
        kv("migrate");
        Process watch = Cli.start("watch", path.toString(), "a");
        try {
            BufferedReader lines = watch.inputReader();
            assertThat(lines.readLine()).startsWith("kv: watching after position");
            kv("put", "a", "1");
            String[] line = lines.readLine().split("\t", 2);
            assertThat(line[1]).isEqualTo("put\ta\t1");

            watch.toHandle().destroy();
            assertThat(lines.readLine()).isEqualTo("kv: stopped; resume with --after " + line[0]);
            assertThat(watch.waitFor()).isZero();
        } finally {
            watch.destroyForcibly();
        }
    }
}
