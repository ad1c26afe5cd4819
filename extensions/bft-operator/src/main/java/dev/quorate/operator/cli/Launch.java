package dev.quorate.operator.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * How this process was started.
 *
 * @param jar the file after {@code java -jar}, if it was started that way
 * @param leadingWords the arguments that {@code main} has taken for itself, before it passed on the rest
 */
public record Launch(Optional<Path> jar, List<String> leadingWords) {
    /** Empty unless the command's arguments are the last ones of the process. */
    public static Optional<Launch> of(CommandSpec command) {
        String line = System.getProperty("sun.java.command", "");
        String classPath = System.getProperty("java.class.path");
        boolean isJar = line.startsWith(classPath + " ");
        String arguments = isJar ? line.substring(classPath.length()) : line.replaceFirst("^\\S*", "");
        return Optional.ofNullable(command.root().commandLine().getParseResult())
                .map(ParseResult::originalArgs)
                .map(passed -> " " + String.join(" ", passed))
                .filter(arguments::endsWith)
                .map(passed -> arguments
                        .substring(0, arguments.length() - passed.length())
                        .strip())
                .map(leading -> new Launch(
                        isJar ? Optional.of(Path.of(classPath)) : Optional.empty(),
                        leading.isEmpty() ? List.of() : List.of(leading.split(" "))));
    }

    /** What to type for another command; empty if that depends on a class path. */
    Optional<String> typed() {
        return jar.map(file -> ("java -jar " + Text.quote(file) + " " + String.join(" ", leadingWords)).strip());
    }
}
