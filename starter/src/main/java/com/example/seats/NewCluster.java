package com.example.seats;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Makes a cluster with all keys in one folder, to try things out: {@code NewCluster DIR pbft|minbft HOST:PORT...} */
public final class NewCluster {
    private NewCluster() {}

    public static void main(String... args) throws IOException {
        Protocol protocol = Protocol.valueOf(args[1].toUpperCase(Locale.ROOT));
        List<String> addresses = List.of(args).subList(2, args.length);
        int clients = 1; // Each gets a key: client-0.key, and so on.
        Versions versions = Versions.newest(Server.service());
        Choices choices = Choices.of(protocol);
        if (protocol == Protocol.MINBFT) {
            choices = choices.withUsig("ed25519", Map.of("counter", "log"));
            System.out.println("This trial cluster has the software USIG ed25519: replicas may crash, but not lie.");
        }
        ClusterFolder folder = ClusterFolder.create(Path.of(args[0]), choices, addresses, clients, versions);
        folder.addAdministrators(1, 1); // admin-0.key signs changes of the running cluster.
    }
}
