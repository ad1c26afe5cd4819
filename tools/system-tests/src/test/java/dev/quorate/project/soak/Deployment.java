package dev.quorate.project.soak;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.testing.Patience;
import dev.quorate.testing.SshAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The soak's cluster. The administrator, each replica, each client and the gateway have their own directories. */
final class Deployment implements AutoCloseable {
    /** Client 0 is the administrator's. */
    static final int SHARED_CLIENT = 1;

    static final int GATEWAY_CLIENT = 2;
    static final int SHORT_LIVED_CLIENT = 3;
    static final int CLIENTS = 4;

    /** This replica runs until the last rounds, as does the gateway, so that a leak has time to show. */
    static final int VETERAN = 0;

    private static final Pattern IS_PRIMARY = Pattern.compile("(?m)^quorate_primary(\\{.*})? 1");

    /** Small and short, so that everything with a bound reaches it early in the run, and again soon after a state transfer. */
    private static final Limits LIMITS = Limits.defaults()
            .with(Limit.CHECKPOINT_INTERVAL, 32)
            .with(Limit.WINDOW, 128)
            .with(Limit.HISTORY_BYTES, 200_000)
            .with(Limit.KEYED_CALL_SECONDS, 300)
            .with(Limit.KEPT_RESULT_SECONDS, 60)
            .with(Limit.PRIMARY_TRIAL_SECONDS, 90);

    private final Path world;
    private final Path planted;
    private final NavigableMap<Integer, Member> replicas = new ConcurrentSkipListMap<>();
    private final List<Member> retired = new ArrayList<>();
    private final Map<String, SshAgent> agents = new TreeMap<>();
    private final Member gateway;

    /** @param planted classes that replace those of this release in all members */
    Deployment(Path world, Path planted) {
        this.world = world;
        this.planted = planted;
        this.gateway = new Member(client(GATEWAY_CLIENT).path(), planted, "gateway", "--drain", "0");
    }

    void start(Protocol protocol) throws IOException {
        for (String member : List.of("replica-" + VETERAN, "client-" + GATEWAY_CLIENT)) {
            agents.put(member, SshAgent.start(world.resolve("agent-of-" + member)));
        }
        Choices choices = UsigChoice.forDemo(protocol).withLimits(LIMITS).withFastReads(true);
        int n = ProtocolName.smallestCluster(protocol);
        ClusterFolder.create(admin(), choices, Ports.addresses(n), CLIENTS, Versions.newest(Books.service()))
                .addAdministrators(1, 1);
        for (int number = SHARED_CLIENT; number < CLIENTS; number++) {
            handOver("client-" + number);
        }
        for (int number = 0; number < n; number++) {
            startNewReplica(number);
        }
        gateway.start();
    }

    Path admin() {
        return home("admin");
    }

    Path home(String name) {
        return world.resolve(name);
    }

    ClusterFolder client(int number) {
        return new ClusterFolder(home("client-" + number));
    }

    /** As the administrator knows it. */
    ClusterConfig config() throws IOException {
        return new ClusterFolder(admin()).config();
    }

    /** Moves a new member's private files from the administrator's directory to one of its own. */
    Path handOver(String member) throws IOException {
        Path home = home(member);
        PrivateFiles.createDirectory(home);
        Files.copy(new ClusterFolder(admin()).configFile(), new ClusterFolder(home).configFile());
        for (String name : List.of(member + ".key", member + ".new", member.replace("replica", "usig"))) {
            if (Files.exists(admin().resolve(name))) {
                Files.move(admin().resolve(name), home.resolve(name));
            }
        }
        return home;
    }

    void startNewReplica(int number) throws IOException {
        Member replica = new Member(handOver("replica-" + number), planted, "replica");
        replica.start();
        replicas.put(number, replica);
    }

    /** Forgets a replica that has been removed, except for its log. */
    void retire(int number) {
        retired.add(replicas.remove(number));
    }

    NavigableMap<Integer, Member> replicas() {
        return replicas;
    }

    Member gateway() {
        return gateway;
    }

    List<Member> veterans() {
        return List.of(replicas.get(VETERAN), gateway);
    }

    List<Member> members() {
        return Stream.concat(replicas.values().stream(), Stream.of(gateway)).toList();
    }

    List<Member> membersEver() {
        return Stream.concat(members().stream(), retired.stream()).toList();
    }

    /** The members that keep their keys outside the process, by name. Lock an agent while you use it. */
    Map<String, SshAgent> agents() {
        return agents;
    }

    Optional<Integer> primary() throws InterruptedException {
        for (Map.Entry<Integer, Member> replica : replicas.entrySet()) {
            if (IS_PRIMARY
                    .matcher(replica.getValue().probe("/metrics").orElse(""))
                    .find()) {
                return Optional.of(replica.getKey());
            }
        }
        return Optional.empty();
    }

    void awaitReady() {
        for (Member member : members()) {
            Patience.eventually()
                    .pollInterval(Duration.ofMillis(200))
                    .alias(member + " is ready")
                    .failFast(member + " has exited", () -> !member.daemon().isRunning())
                    .until(() -> member.probe("/ready").isPresent());
        }
    }

    @Override
    public void close() {
        membersEver().forEach(Member::kill);
        agents.values().forEach(SshAgent::close);
    }
}
