package com.example.seats;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Makes a cluster with all keys in one folder, to try things out: {@code NewCluster DIR pbft|minbft HOST:PORT...} */
public final class NewCluster {
    private NewCluster() {}

    public static void main(String... args) throws IOException {
        Protocol protocol = Protocol.valueOf(args[1].toUpperCase(Locale.ROOT));
        List<String> addresses = List.of(args).subList(2, args.length);
        int clients = 1; // Each gets a key: client-0.key, and so on.
        Versions versions = Versions.newest(Server.service());
        ClusterFolder folder = ClusterFolder.create(Path.of(args[0]), Choices.of(protocol), addresses, clients, versions);
        folder.addAdministrators(1, 1); // admin-0.key signs changes of the running cluster.
    }
}
