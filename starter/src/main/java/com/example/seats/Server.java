package com.example.seats;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Replica;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.objects.ObjectService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** Runs one replica until it is killed, and answers probes and Prometheus: {@code Server DIR N HTTP_HOST HTTP_PORT} */
public final class Server {
    private Server() {}

    /** A new instance of the service, for one replica. */
    static ObjectService service() {
        return ObjectService.of(Seats.class, SeatPlan::new);
    }

    public static void main(String... args) throws IOException, InterruptedException {
        ReplicaEndpoint endpoint = ReplicaEndpoint.start(new InetSocketAddress(args[2], Integer.parseInt(args[3])));
        Replica replica = new ClusterFolder(Path.of(args[0]))
                .start(Integer.parseInt(args[1]), service(), builder -> builder.listener(endpoint.listener()));
        endpoint.watch(replica);
        // Stops at a checkpoint, so that another version of the service can start on this store.
        Runtime.getRuntime().addShutdownHook(new Thread(replica::close));
        while (replica.isRunning()) {
            Thread.sleep(200);
        }
        System.exit(replica.isRemoved() ? 0 : 1); // The log says why it has stopped.
    }
}
