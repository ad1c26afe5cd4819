package dev.quorate.operator.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SentChangeTest {
    @TempDir
    private Path folder;

    private SentChange typed(String... words) throws IOException {
        CommandLine add = new CommandLine(new ClientsCommand.Add());
        add.parseArgs(words);
        return SentChange.of(new ClusterFolder(folder), add.getCommandSpec());
    }

    @Test
    void aCommandWhoseCardWasReplacedIsAnotherCommand() throws IOException {
        Path card = Files.writeString(folder.resolve("new.card"), "of the wrong party");
        SentChange first = typed(folder.toString(), "--card", card.toString());
        assertThat(typed(folder.toString(), "--card", card.toString(), "--wait", "5"))
                .isEqualTo(typed(folder.toString(), "--card", card.toString(), "--timeout", "7"))
                .isEqualTo(first);

        Files.writeString(card, "of the right party");

        assertThat(typed(folder.toString(), "--card", card.toString())).isNotEqualTo(first);
    }
}
