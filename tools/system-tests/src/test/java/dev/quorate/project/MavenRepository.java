package dev.quorate.project;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A local Maven repository as after {@code mvn install} of this checkout. It links to the user's repository for all other groups,
 * so Maven downloads no library twice, and neither reads nor writes Quorate's artifacts there.
 */
final class MavenRepository {
    private static final String VERSION = Sources.groups(
                    "<version>(.+)</version>", Sources.read(Sources.ROOT.resolve("pom.xml")))
            .get(0);

    private MavenRepository() {}

    static Path withoutQuorate(Path folder) throws IOException {
        Path users = usersRepository();
        linkAllBut("dev", users, folder);
        linkAllBut("quorate", users.resolve("dev"), folder.resolve("dev"));
        return folder;
    }

    static Path create(Path folder) throws IOException {
        withoutQuorate(folder);
        installPom("quorate", Sources.ROOT, folder);
        installPom("bft-parent", Sources.modules().get("bft-parent"), folder);
        // This module depends on all that are published, so they have been compiled, but perhaps not packaged.
        String bom = Sources.read(Sources.modules().get("bft-bom").resolve("pom.xml"));
        for (String name : Sources.groups("<artifactId>(bft-[a-z-]+)<", bom)) {
            Path module = Sources.modules().get(name);
            Path jar = installPom(name, module, folder).resolveSibling(name + "-" + VERSION + ".jar");
            Path classes = module.resolve("target/classes");
            if (Files.isDirectory(classes)) {
                Programs.tool("jar", List.of("c0f", jar.toString(), "-C", classes.toString(), "."));
            }
        }
        return folder;
    }

    private static Path installPom(String name, Path module, Path repository) throws IOException {
        Path place = Files.createDirectories(repository.resolve("dev/quorate/" + name + "/" + VERSION));
        return Files.copy(module.resolve("pom.xml"), place.resolve(name + "-" + VERSION + ".pom"));
    }

    /** Found by one of its jars, because the user's settings may have moved it. */
    private static Path usersRepository() {
        return Programs.classPath().stream()
                .flatMap(jar -> Sources.groups("(.+)/info/picocli/picocli/", jar.toString()).stream())
                .map(Path::of)
                .findFirst()
                .orElseThrow();
    }

    private static void linkAllBut(String name, Path originals, Path links) throws IOException {
        Files.createDirectories(links);
        if (Files.isDirectory(originals)) {
            try (Stream<Path> all = Files.list(originals)) {
                for (Path original : all.filter(each -> !each.endsWith(name)).toList()) {
                    Files.createSymbolicLink(links.resolve(original.getFileName()), original);
                }
            }
        }
    }
}
