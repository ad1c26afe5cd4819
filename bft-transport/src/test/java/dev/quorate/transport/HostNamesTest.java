package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.HostNames;
import dev.quorate.testing.Programs;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process of its own looks names up in a file, because Java reads the times of its cache only once. */
class HostNamesTest {
    private static final String NAME = "seats-3";
    private static final long POLL_MILLIS = 100;

    @Test
    @Tag("long")
    void aNewOrMovedNameIsFoundWithinSeconds(@TempDir Path dir) throws Exception {
        Path hosts = Files.createFile(dir.resolve("hosts"));
        Process process = Programs.java(
                        Mover.class, List.of("-Xlog:disable", "-Djdk.net.hosts.file=" + hosts), hosts.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        // A slow machine only needs fewer polls. Java's own times would take 100 and 300.
        assertThat(output.lines().map(Integer::valueOf))
                .hasSize(2)
                .allSatisfy(polls -> assertThat(polls).isLessThan(40));
        assertThat(process.waitFor()).isZero();
    }

    /** Gives the name an address and then another one, and prints how many polls each takes to show. */
    static final class Mover {
        private Mover() {}

        public static void main(String[] args) throws Exception {
            HostNames.cacheBriefly();
            for (String address : new String[] {"127.0.0.2", "127.0.0.3"}) {
                lookUp();
                Files.writeString(Path.of(args[0]), address + " " + NAME + "\n");
                int polls = 0;
                while (!lookUp().equals(address)) {
                    Thread.sleep(POLL_MILLIS);
                    polls++;
                }
                System.out.println(polls);
            }
        }

        private static String lookUp() {
            try {
                return InetAddress.getAllByName(NAME)[0].getHostAddress();
            } catch (UnknownHostException e) {
                return "unknown";
            }
        }
    }
}
