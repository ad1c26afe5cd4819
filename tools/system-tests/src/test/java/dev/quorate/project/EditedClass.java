package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles a variant of a production class, for the front of a child JVM's class path. */
public final class EditedClass {
    /** This JVM's, in a form that is valid in any directory. */
    public static final String CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator));

    private EditedClass() {}

    /** Replaces the first match of {@code regex} in the class with this full name, and writes the result to {@code classes}. */
    public static void compile(String name, String regex, String replacement, Path classes) throws IOException {
        Sources.Source source = Sources.in("src/main/java").stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        String edited = source.text().replaceFirst(regex, replacement);
        assertThat(edited).as("%s contains %s", name, regex).isNotEqualTo(source.text());
        Path file = Files.writeString(Files.createDirectories(classes).resolve(source.simpleName() + ".java"), edited);
        String[] arguments = {"-proc:none", "-cp", CLASS_PATH, "-d", classes.toString(), file.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }
}
