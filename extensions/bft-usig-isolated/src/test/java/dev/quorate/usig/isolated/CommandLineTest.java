package dev.quorate.usig.isolated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigIdentity;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandLineTest {
    @TempDir
    private Path directory;

    @Test
    void anArgumentStandsForItselfAndNotForWhatIsInAFile() throws Exception {
        Path file = Files.writeString(directory.resolve("epoch"), "7");
        StringWriter err = new StringWriter();

        int exitCode = Main.run(
                new PrintWriter(new StringWriter(), true),
                new PrintWriter(err, true),
                "init",
                directory.resolve("usig").toString(),
                "--generation",
                "@" + file);

        assertThat(err.toString()).contains("'@" + file + "' is not a long");
        assertThat(exitCode).isEqualTo(2);
    }

    @Test
    void anOptionSetsTheGeneration() {
        assertThat(generationAfter("init", "3")).isEqualTo(3);
        assertThat(generationAfter("renew", "5")).isEqualTo(5);
    }

    @Test
    void itPrintsItsVersion() {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);

        assertThat(Main.run(writer, writer, "--version")).isZero();
        assertThat(out.toString()).matches("usig-isolated \\S+\\R");
    }

    private long generationAfter(String command, String value) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        assertThat(Main.run(writer, writer, command, directory.resolve("usig").toString(), "--generation", value))
                .as("%s", out)
                .isZero();
        return UsigIdentity.decode(Bytes.fromHex(out.toString().strip())).epoch();
    }
}
