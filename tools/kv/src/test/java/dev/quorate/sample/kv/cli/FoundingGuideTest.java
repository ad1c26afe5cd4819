package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Types what docs/operate/creating.md says, with a folder and a process for each party. */
@Tag("long")
class FoundingGuideTest {
    private static final List<String> PARTIES = List.of("alpha", "beta", "gamma", "delta");

    @TempDir
    private Path temporary;

    private final GuideTerminal terminal = new GuideTerminal();
    private Process lastStarted;

    @AfterEach
    void stop() {
        terminal.close();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void fourPartiesFoundAClusterAndChangeIt(Protocol protocol) throws Exception {
        for (String party : PARTIES) {
            terminal.define(party, temporary.resolve(party));
            terminal.define(party + ".card", temporary.resolve(party).resolve(party + ".card"));
        }
        for (String command : GuideTerminal.commands("creating.md")) {
            type(
                    command.startsWith("kv card")
                            ? command + (protocol == Protocol.PBFT ? "" : " --protocol minbft --usig ed25519")
                            : command);
        }
        assertThat(new ClusterFolder(temporary.resolve("delta")).config().protocol())
                .isEqualTo(protocol);

        terminal.type(1, "kv limits set beta pipelineDepth=16");
        terminal.type(0, "kv sign gamma beta/change-1");
        terminal.type(1, "kv apply alpha beta/change-1");
        terminal.type(0, "kv sign delta beta/change-1");
        terminal.type(0, "kv apply alpha beta/change-1");

        lastStarted.toHandle().destroy();
        assertThat(lastStarted.waitFor()).isZero();
        terminal.start("kv replica delta --fingerprint FINGERPRINT");
        assertThat(terminal.type(0, "kv scan delta")).contains("greeting", "hello");
    }

    private void type(String command) throws IOException {
        if (command.startsWith("kv replica")) {
            lastStarted = terminal.start(command);
        } else {
            terminal.type(0, command);
        }
        if (command.startsWith("kv found")) {
            sendToAllAfterOneLie();
        }
    }

    private void sendToAllAfterOneLie() throws IOException {
        GuideTerminal.send(temporary.resolve("alpha"), temporary.resolve("delta"));
        Files.writeString(temporary.resolve("delta/store.properties"), "maxStoreMib=1\ninitialForm=map\n");
        terminal.type(2, "kv replica delta --fingerprint FINGERPRINT");
        for (String party : PARTIES.subList(1, PARTIES.size())) {
            GuideTerminal.send(temporary.resolve("alpha"), temporary.resolve(party));
        }
    }
}
