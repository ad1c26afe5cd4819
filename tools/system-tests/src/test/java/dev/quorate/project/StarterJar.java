package dev.quorate.project;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import java.util.stream.Collectors;

/** Builds the starter's jar from its sources. It refers to this test's libraries, where Maven's jar contains them. */
final class StarterJar {
    private StarterJar() {}

    static Path build(Path folder) throws IOException {
        Path main = Sources.ROOT.resolve("starter/src/main");
        String classes = folder.resolve("classes").toString();
        List<String> javac = new ArrayList<>(
                List.of("-proc:none", "-parameters", "-d", classes, "-cp", System.getProperty("java.class.path")));
        Programs.filesIn(main.resolve("java")).forEach(source -> javac.add(source.toString()));
        Programs.tool("javac", javac);

        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "com.example.seats.Main");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Programs.classPath().stream()
                                .filter(entry -> !entry.endsWith("test-classes"))
                                .map(entry -> entry.toUri().toString())
                                .collect(Collectors.joining(" ")));
        manifest.getMainAttributes().putValue("Enable-Native-Access", "ALL-UNNAMED");
        Path manifestFile = folder.resolve("manifest");
        try (OutputStream out = Files.newOutputStream(manifestFile)) {
            manifest.write(out);
        }
        Path jar = folder.resolve("seats.jar");
        Programs.tool("jar", List.of("cfm", jar.toString(), manifestFile.toString(), "-C", classes, "."));
        return jar;
    }
}
