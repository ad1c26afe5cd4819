package com.example.seats;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.HostNames;
import dev.quorate.core.Party;
import dev.quorate.core.Replica;
import dev.quorate.core.storage.FileStore;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.objects.ObjectService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** Runs one replica until it is killed, and answers probes and Prometheus. The exit code says whether to start it again. */
public final class Server {
    private static final String USAGE = "usage: Server DIR N HTTP_HOST HTTP_PORT [FINGERPRINT]";

    /** The replica is no longer a member of the cluster. */
    private static final int REMOVED = 0;
    /** Another start may help. */
    private static final int FAILED = 1;
    /** Somebody has to correct an argument or a file. */
    private static final int MISTAKE = 2;

    private Server() {}

    /** A new instance of the service, for one replica. */
    static ObjectService service() {
        // Every client may list all seats, so a proof reveals nothing more.
        return ObjectService.of(Seats.class, SeatPlan::new).provingTo(client -> true);
    }

    public static void main(String... args) throws InterruptedException {
        HostNames.cacheBriefly();
        try {
            Replica replica = start(args);
            // Stops at a checkpoint, so that another version of the service can start on this store.
            Runtime.getRuntime().addShutdownHook(new Thread(replica::close));
            while (replica.isRunning()) {
                Thread.sleep(200);
            }
            if (replica.isRemoved()) {
                exit(REMOVED, "this replica was removed from the cluster");
            }
            System.exit(FAILED); // The log says why it has stopped.
        } catch (ConfigException | IllegalArgumentException e) {
            exit(MISTAKE, e.getMessage());
        } catch (IOException e) {
            exit(FAILED, PrivateFiles.explain(e));
        }
    }

    private static Replica start(String... args) throws IOException {
        if (args.length < 4 || args.length > 5 || !args[1].matches("\\d{1,9}") || !args[3].matches("\\d{1,5}")) {
            throw new ConfigException(USAGE);
        }
        Path path = Path.of(args[0]);
        ClusterFolder folder =
                args.length == 5 ? new Party(path).join(Fingerprint.parse(args[4])) : new ClusterFolder(path);
        ReplicaEndpoint endpoint = listen(args[2], Integer.parseInt(args[3]));
        int number = Integer.parseInt(args[1]);
        Replica replica = folder.start(number, service(), builder -> builder.listener(endpoint.listener())
                .storage(endpoint.timed(FileStore.in(folder.storeDirectory(number)))));
        endpoint.watch(replica);
        return replica;
    }

    private static ReplicaEndpoint listen(String host, int port) {
        try {
            return ReplicaEndpoint.start(new InetSocketAddress(host, port));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException("cannot answer probes at port " + port + " of " + host + " (" + e.getMessage()
                    + "); choose another HTTP_HOST or HTTP_PORT");
        }
    }

    private static void exit(int code, String why) {
        System.err.println("seats: " + why);
        System.exit(code);
    }
}
