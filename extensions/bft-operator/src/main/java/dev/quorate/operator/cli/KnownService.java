package dev.quorate.operator.cli;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.runtime.Library;
import dev.quorate.objects.inspect.Contents;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The service of a program, for the commands that need its types. */
public record KnownService(Supplier<? extends ReplicatedService> factory) {
    private static final String MIXIN = "quorate-service";

    /** From now on, all commands of the program can find it. */
    public void attachTo(CommandLine program) {
        program.getCommandSpec().addMixin(MIXIN, CommandSpec.wrapWithoutInspection(this));
    }

    /** For a command that works without it. Empty if the program has no replicated objects, or cannot create them on this machine. */
    public static Optional<Contents> ifAvailable(CommandSpec command) {
        try {
            return find(command);
        } catch (RuntimeException e) {
            Program.warn(
                    command, "the service cannot be created here, so its interfaces and indexes are unknown: " + e);
            return Optional.empty();
        }
    }

    public static Contents require(CommandSpec command) {
        Library.JACKSON.require(KnownService.class.getClassLoader());
        return find(command)
                .orElseThrow(() -> CliException.mistake(
                        command.name() + " needs a service of replicated objects. Call this one from a program"));
    }

    private static Optional<Contents> find(CommandSpec command) {
        return Stream.iterate(command, Objects::nonNull, CommandSpec::parent)
                .flatMap(each -> Stream.ofNullable(each.mixins().get(MIXIN)))
                .findFirst()
                .flatMap(mixin -> Contents.of(((KnownService) mixin.userObject()).factory.get()));
    }
}
