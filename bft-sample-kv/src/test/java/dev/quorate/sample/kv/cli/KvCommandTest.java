package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.OperatorCommand;
import dev.quorate.usig.UsigProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;

class KvCommandTest {
    @Test
    void kvHasTheProviderForTpms() {
        assertThat(UsigProvider.named("tpm").enrolment()).isPresent();
    }

    @Test
    void kvHasEveryCommandOfOperators() {
        Class<?>[] operators =
                OperatorCommand.class.getAnnotation(Command.class).subcommands();
        assertThat(KvCommand.COMMANDS.stream().map(KvCommand::nameOf))
                .containsAll(Stream.of(operators).map(KvCommand::nameOf).toList());
    }
}
