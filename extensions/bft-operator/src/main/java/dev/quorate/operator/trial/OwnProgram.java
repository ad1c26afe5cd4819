package dev.quorate.operator.trial;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Launch;
import java.lang.StackWalker.StackFrame;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Makes the command lines that start further processes with this one's Java and classes. */
public final class OwnProgram {
    /** Children inherit properties, and options for the JVM and for modules. They could not share an agent, such as a debugger. */
    private static final List<String> INHERITED = List.of("-D", "-X", "--");

    /** A busy replica uses all of its heap, and Java's default for five processes exceeds the machine's memory. */
    private static final List<String> DEFAULTS = List.of("--enable-native-access=ALL-UNNAMED", "-Xmx512m");

    private OwnProgram() {}

    /** Runs a class of this process's class path. */
    public static List<String> java(List<String> options, String mainClass) {
        return java(options, List.of(mainClass));
    }

    private static List<String> java(List<String> options, List<String> main) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return Stream.of(List.of(java), options, List.of("-cp", System.getProperty("java.class.path")), main)
                .flatMap(List::stream)
                .toList();
    }

    /** Starts this program again with this process's options. The caller appends a command, such as {@code replica}. */
    static List<String> again(CommandSpec command) {
        StackFrame first = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.reduce((_, caller) -> caller))
                .orElseThrow();
        Launch launch = Launch.of(command)
                .filter(_ -> first.getMethodName().equals("main"))
                .orElseThrow(() -> CliException.mistake(
                        "a trial starts this program again, so main must pass on its arguments, on its own thread"));
        Stream<String> inherited = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED.stream().anyMatch(option::startsWith));
        Module module = first.getDeclaringClass().getModule();
        List<String> main = module.isNamed()
                ? List.of("-m", module.getName() + "/" + first.getClassName())
                : List.of(first.getClassName());
        return java(
                Stream.concat(DEFAULTS.stream(), inherited).toList(),
                Stream.of(main, launch.leadingWords(), pathTo(command.parent()))
                        .flatMap(List::stream)
                        .toList());
    }

    /** The words that lead to a command, if the program has put the operator commands below one of its own. */
    private static List<String> pathTo(CommandSpec command) {
        return command.parent() == null
                ? List.of()
                : Stream.concat(pathTo(command.parent()).stream(), Stream.of(command.name()))
                        .toList();
    }
}
