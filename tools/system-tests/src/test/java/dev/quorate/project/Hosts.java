package dev.quorate.project;

import dev.quorate.project.DeployFiles.Node;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What Kubernetes, Compose and systemd do with the deploy files, as far as a replica notices it. */
final class Hosts {
    private Hosts() {}

    /** Each start makes a new pod on the same volume. The folders config, keys and first-start are its other mounts. */
    static final class Pod extends Host {
        Pod(int number, Path party, Path jar) {
            super(number, party, jar);
        }

        @Override
        Path data() {
            return root.resolve("data");
        }

        @Override
        void install() throws IOException {
            Files.createDirectories(data());
            give("cluster.yaml");
            give(key());
            Files.createFile(Files.createDirectory(root.resolve("first-start")).resolve("new"));
            Path usig = party.resolve("usig-" + number);
            for (Path file : Files.exists(usig) ? Programs.filesIn(usig) : List.<Path>of()) {
                copy(file, root.resolve("first-start"));
            }
        }

        @Override
        void give(String name) throws IOException {
            copy(party.resolve(name), root.resolve(name.equals("cluster.yaml") ? "config" : "keys"));
        }

        @Override
        List<String> prepare() throws IOException {
            Node pod = DeployFiles.pod(number);
            // The kubelet does this to the volumes of a pod that has an fsGroup.
            Programs.run(new ProcessBuilder("chmod", "-R", "ug+rwX", root.toString()));
            Programs.run(local(pod.at("initContainers.0.command").texts()));
            return DeployFiles.entrypoint(pod.at("containers.0.args").texts());
        }
    }

    static final class Compose extends Host {
        Compose(int number, Path party, Path jar) {
            super(number, party, jar);
        }

        @Override
        Path data() {
            return root.resolve("data");
        }

        @Override
        List<String> prepare() {
            return DeployFiles.entrypoint(
                    DeployFiles.composeService("seats-" + number).at("command").texts());
        }

        /** Does {@code compose run operator ARGUMENTS…}, and returns the output. */
        String run(String... arguments) throws IOException {
            return Programs.run(local(DeployFiles.entrypoint(List.of(arguments))));
        }
    }

    /** Runs in the party's own folder, which joins the cluster at the first start. */
    static final class Plain extends Host {
        private final String fingerprint;

        Plain(int number, Path party, Path jar, String fingerprint) {
            super(number, party, jar);
            this.fingerprint = fingerprint;
        }

        @Override
        Path data() {
            return party;
        }

        @Override
        List<String> prepare() {
            return List.of(
                    "java",
                    "-jar",
                    "/app/seats.jar",
                    "replica",
                    party.toString(),
                    "" + number,
                    "--http",
                    "" + httpPort,
                    "--fingerprint",
                    fingerprint);
        }
    }

    static final class Systemd extends Host {
        private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

        Systemd(int number, Path party, Path jar) {
            super(number, party, jar);
        }

        @Override
        Path data() {
            return root.resolve("var/lib")
                    .resolve(DeployFiles.unit("StateDirectory").get(0));
        }

        @Override
        List<String> prepare() {
            Map<String, String> environment = new HashMap<>();
            for (String setting : DeployFiles.unit("Environment").get(0).split(" ", -1)) {
                environment.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
            }
            environment.put("HTTP_PORT", "" + httpPort); // As the instance's EnvironmentFile would.
            return Stream.of(DeployFiles.unit("ExecStart")
                            .get(0)
                            .replace("%i", "" + number)
                            .split(" ", -1))
                    .map(word -> VARIABLE.matcher(word).replaceAll(name -> environment.get(name.group(1))))
                    .toList();
        }
    }
}
