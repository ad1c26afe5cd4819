package dev.quorate.project.story;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicatedService;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The story's program: the operator's commands, a replica of {@link Prices}, and its clients. */
@Command(name = "shop")
public final class Shop {
    /** The system property that stands for the second build of this program. */
    static final String IN_CENTS = "shop.inCents";

    private static final int SESSIONS = 4;
    private static final long ARTICLES_OF_A_SESSION = 1_000_000;
    private static final long PAUSE_MILLIS = 200;

    public static void main(String[] args) {
        CommandLine shop = OperatorCommand.addTo(new CommandLine(new Shop()), Shop::service);
        System.exit(OneLineErrors.in(shop).execute(args));
    }

    private static ReplicatedService service() {
        return Boolean.getBoolean(IN_CENTS) ? new Prices.InCents() : new Prices();
    }

    /** Writes with four clients for each folder until it is killed. Prints each article when it is acknowledged, with its wait. */
    @Command(name = "load")
    int load(@Parameters List<Path> homes) throws IOException, InterruptedException {
        List<Thread> writers = new ArrayList<>();
        for (Path home : homes) {
            for (int session = 0; session < SESSIONS; session++) {
                BftClient client = connect(home);
                long first = writers.size() * ARTICLES_OF_A_SESSION + 1;
                writers.add(new Thread(() -> write(client, first)));
            }
        }
        writers.forEach(Thread::start);
        for (Thread writer : writers) {
            writer.join();
        }
        return 1;
    }

    private static void write(BftClient client, long first) {
        try {
            for (long article = first; ; article++) {
                long start = System.nanoTime();
                client.invoke(Prices.set(article)).get();
                System.out.println("acknowledged " + article + " " + (System.nanoTime() - start) / 1_000_000 + " ms");
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (ExecutionException | InterruptedException e) {
            System.out.println("failed: " + e);
        }
    }

    @Command(name = "list")
    int list(@Parameters Path home) throws IOException {
        try (BftClient client = connect(home)) {
            long from = 0;
            for (ByteBuffer page = page(client, from); page.hasRemaining(); page = page(client, from + 1)) {
                while (page.hasRemaining()) {
                    from = page.getLong();
                    System.out.println("price " + from + " " + page.getLong());
                }
            }
        }
        return 0;
    }

    private static ByteBuffer page(BftClient client, long from) {
        return ByteBuffer.wrap(client.invoke(Prices.list(from)).join());
    }

    private static BftClient connect(Path home) throws IOException {
        ClusterFolder folder = new ClusterFolder(home);
        ClusterConfig config = folder.config();
        Limits patient = config.limits().with(Limit.CLIENT_TIMEOUT, (int) Patience.LIMIT.toMillis());
        return folder.connect(config.withLimits(patient), folder.ownClient(config));
    }
}
