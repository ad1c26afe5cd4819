package dev.quorate.project;

import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A real Kubernetes API server with its controllers, on the loopback address. It has no nodes, so a test plays the kubelet. */
final class ControlPlane implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final Path dir;
    private final List<Process> processes = new ArrayList<>();

    /** Skips the test unless the programs are on the path. */
    ControlPlane(Path dir) {
        Stream.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl")
                .forEach(Programs::assumeInstalled);
        this.dir = dir;
    }

    void start() throws Exception {
        String etcd = "http://" + HOST + ":" + Ports.next();
        String peer = "http://" + HOST + ":" + Ports.next();
        int port = Ports.next();
        writeCredentials(port);
        launch("etcd --data-dir etcd --unsafe-no-fsync --listen-client-urls " + etcd + " --advertise-client-urls "
                + etcd + " --listen-peer-urls " + peer + " --initial-advertise-peer-urls " + peer
                + " --initial-cluster default=" + peer);
        launch("kube-apiserver --etcd-servers " + etcd + " --bind-address " + HOST + " --advertise-address " + HOST
                + " --secure-port " + port
                + " --endpoint-reconciler-type none --cert-dir certs --token-auth-file tokens"
                + " --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/24 --service-account-issuer https://"
                + HOST
                + " --service-account-key-file accounts.key --service-account-signing-key-file accounts.key");
        Patience.eventually().until(() -> succeeds("get", "--raw", "/readyz"));
        launch("kube-controller-manager --kubeconfig config --secure-port 0 --leader-elect=false"
                + " --controllers statefulset,disruption,garbagecollector,serviceaccount,resourcequota");
    }

    private void writeCredentials(int port) throws Exception {
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        String kind = "PRIVATE KEY-----\n";
        file("accounts.key", "-----BEGIN " + kind + Base64.getMimeEncoder().encodeToString(key) + "\n-----END " + kind);
        String token = UUID.randomUUID().toString();
        file("tokens", token + ",admin,1,system:masters\n");
        file("config", """
            apiVersion: v1
            kind: Config
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: admin}}]
            users: [{name: admin, user: {token: "%s"}}]
            clusters: [{name: test, cluster: {server: "https://%s:%s", certificate-authority: certs/apiserver.crt}}]
            """.formatted(token, HOST, port));
    }

    /** Writes a file for the next command, and returns its name. */
    String file(String name, String content) throws IOException {
        Files.writeString(dir.resolve(name), content);
        return name;
    }

    private void launch(String command) throws IOException {
        List<String> words = List.of(command.split(" ", -1));
        processes.add(here(words)
                .redirectOutput(dir.resolve(words.get(0) + ".log").toFile())
                .start());
    }

    /** Returns what it prints. It has to succeed. */
    String kubectl(String... arguments) throws IOException {
        return Programs.run(command(arguments));
    }

    /** Starts commands in a shell, whose kubectl talks to this server. The first that fails ends it. */
    ProcessBuilder shell(List<String> commands) {
        String kubectl = "kubectl() { command kubectl --kubeconfig config --cache-dir cache \"$@\"; }\n";
        return here(List.of("sh", "-ec", kubectl + String.join("\n", commands)));
    }

    boolean succeeds(String... arguments) throws IOException, InterruptedException {
        return command(arguments)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    private ProcessBuilder command(String... arguments) {
        return here(Stream.concat(
                        Stream.of("kubectl", "--kubeconfig", "config", "--cache-dir", "cache"), Stream.of(arguments))
                .toList());
    }

    private ProcessBuilder here(List<String> command) {
        return new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true);
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
