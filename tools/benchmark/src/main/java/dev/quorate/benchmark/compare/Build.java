package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** A checkout of Quorate, under the name that the user knows it by. */
record Build(String name, Path checkout, Path javaOptions) {
    static final String LAUNCHER = "bft-sample-kv/kv";
    static final String JAR = "bft-sample-kv/target/kv.jar";
    static final String OPTIONS = "src/main/resources/dev/quorate/sample/kv/cli/local/java.options";

    /** Takes the folder of that name, or else extracts that commit of the {@code repository} into the workspace. */
    static Build find(String name, Path repository, Workspace workspace) throws IOException, InterruptedException {
        Path checkout = Files.isDirectory(Path.of(name))
                ? Path.of(name).toAbsolutePath()
                : extract(name, repository, workspace);
        return of(name, checkout);
    }

    static Build of(String name, Path checkout) {
        return new Build(
                name,
                checkout,
                optionsIn(checkout)
                        .orElseThrow(() -> CliException.mistake("'" + name + "' has no " + LAUNCHER
                                + " with Java options: name the root of a Quorate checkout, or a later commit")));
    }

    private static Optional<Path> optionsIn(Path checkout) {
        return Stream.of("tools/kv", "bft-sample-kv") // The latter has them up to 2.0.
                .map(module -> checkout.resolve(module).resolve(OPTIONS))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    private static Path extract(String commit, Path repository, Workspace workspace)
            throws IOException, InterruptedException {
        Path folder = workspace.newFolder();
        String tar = folder.resolve("sources.tar").toString();
        try {
            workspace.run(repository, "git", "archive", "--output", tar, "--end-of-options", commit);
            workspace.run(folder, "tar", "-xmf", tar);
        } catch (IOException e) {
            throw CliException.mistake(
                    "'" + commit + "' is not a folder, and cannot be extracted as a commit (" + e.getMessage()
                            + "): name a checkout's folder, or a commit of " + repository,
                    e);
        }
        return folder;
    }

    /** Lets the checkout's own launcher rebuild it if a source has changed, so that no stale jar is measured. */
    void update(Workspace workspace) throws InterruptedException {
        try {
            // A plain --help would also archive classes.
            workspace.run(checkout, "bash", LAUNCHER, "replica", "--help");
        } catch (IOException e) {
            throw CliException.failure(
                    "cannot build " + name + " (" + e.getMessage() + "): for details, run " + LAUNCHER
                            + " in a checkout of it",
                    e);
        }
    }
}
