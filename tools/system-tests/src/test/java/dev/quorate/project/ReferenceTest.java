package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sample.kv.cli.KvCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The generated pages in docs/reference say what the code says. With the property {@code rewrite}, this test writes them. */
class ReferenceTest {
    private static final String REWRITE =
            "mvn -pl :system-tests -am test -Dtest=ReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -Drewrite";

    @Test
    void commands() throws IOException {
        check("commands.md", CommandsPage.text());
    }

    @Test
    void limits(@TempDir Path dir) throws IOException {
        check("limits.md", LimitsPage.text(dir));
    }

    @Test
    void metrics(@TempDir Path dir) throws IOException {
        check("metrics.md", MonitoringPages.metrics(Scrape.in(dir)));
    }

    @Test
    void alerts() throws IOException {
        check("alerts.md", MonitoringPages.alerts());
    }

    @Test
    void healthStates() throws IOException {
        check("health.md", MonitoringPages.health());
    }

    @Test
    void gatewayErrors() throws IOException {
        check("gateway-errors.md", GatewayErrorsPage.text());
    }

    private static void check(String name, String generated) throws IOException {
        Path page = Sources.ROOT.resolve("docs/reference").resolve(name);
        if (System.getProperty("rewrite") != null) {
            Files.writeString(page, generated);
        }
        assertThat(page)
                .as("%s is generated. Edit the source that it names, then run: %s", name, REWRITE)
                .hasContent(generated);
    }

    /** Every command of {@code kv} inherits this line of the help, so the line has to say which ones it is about. */
    @Test
    void theHelpNamesTheCommandsThatExitWith3() {
        CommandLine kv = KvCommands.silent();
        String inherited = kv.getCommandSpec().usageMessage().exitCodeList().get("3");
        List<String> named =
                List.of(inherited.replaceFirst("only from (.*?):.*", "$1").split(", | and ", -1));

        assertThat(CommandsPage.withSubcommands(kv)
                        .filter(command -> CommandsPage.description(command).matches(".*exit code is [^.]*\\b3\\b.*"))
                        .map(CommandLine::getCommandName))
                .containsExactlyInAnyOrderElementsOf(named);
    }
}
