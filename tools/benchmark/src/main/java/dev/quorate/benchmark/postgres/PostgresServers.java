package dev.quorate.benchmark.postgres;

import dev.quorate.benchmark.compare.Member;
import dev.quorate.benchmark.compare.Servers;
import dev.quorate.benchmark.compare.SyncTracer;
import dev.quorate.benchmark.compare.Workspace;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.cli.local.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A primary of PostgreSQL and usually a synchronous standby, on loopback with a random password. They end with their workspace. */
public final class PostgresServers implements Servers {
    private static final List<String> SERVERS = List.of("primary", "standby");
    private static final int PRIMARY = 0;
    private static final int STANDBY = 1;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 100;

    private final Workspace workspace;
    private final Path programs;
    private final Path folder;
    private final boolean isRoot;
    private final boolean hasStandby;
    private final String password = UUID.randomUUID().toString();
    private final List<Integer> ports = FreePorts.find(SERVERS.size());
    private final List<Process> servers = new ArrayList<>();

    /** @param programs the directory of initdb and postgres */
    public PostgresServers(Workspace workspace, Path programs, boolean hasStandby) throws IOException {
        this.workspace = workspace;
        this.hasStandby = hasStandby;
        this.programs = programs.toAbsolutePath();
        this.folder = workspace.newFolder();
        this.isRoot = Files.getAttribute(folder, "unix:uid").equals(0);
    }

    /** The programs of the newest version that Debian's packages have installed. */
    public static Optional<Path> installed() {
        return Stream.ofNullable(new File("/usr/lib/postgresql").list())
                .flatMap(Stream::of)
                .filter(version -> version.matches("\\d+"))
                .sorted(Comparator.<String>comparingInt(Integer::parseInt).reversed())
                .map(version -> Path.of("/usr/lib/postgresql", version, "bin"))
                .filter(PostgresServers::isIn)
                .findFirst();
    }

    static boolean isIn(Path programs) {
        return Files.isExecutable(programs.resolve("initdb")) && Files.isExecutable(programs.resolve("postgres"));
    }

    public void start(int bufferMib, SyncTracer tracer) throws IOException, InterruptedException {
        createDirectories(bufferMib);
        for (int server = PRIMARY; server <= (hasStandby ? STANDBY : PRIMARY); server++) {
            List<String> command = new ArrayList<>(tracer.prefix());
            command.addAll(
                    List.of(command(programs + "/postgres", "-D", SERVERS.get(server), "-p", "" + ports.get(server))));
            // SIGQUIT ends a server at once, like SIGKILL, but lets it free its shared memory.
            servers.add(workspace.startServer(
                    new ProcessBuilder(command)
                            .directory(folder.toFile())
                            .redirectOutput(log(server).toFile()),
                    "QUIT"));
            await(server, "select", "did not start");
        }
        if (hasStandby) {
            awaitStandby();
        }
    }

    private void createDirectories(int bufferMib) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("password"), password);
        try {
            if (isRoot) {
                Files.setPosixFilePermissions(folder.getParent(), PosixFilePermissions.fromString("rwx--x--x"));
                workspace.run(folder, "chown", "-R", "postgres", ".");
            }
            workspace.run(folder, command("test", "-w", folder.toString()));
        } catch (IOException e) {
            throw CliException.mistake(
                    "PostgreSQL does not run as root, and no user 'postgres' can write in " + folder
                            + ": set TMPDIR to a directory that this user may enter, or run as an ordinary user",
                    e);
        }
        workspace.run(
                folder,
                command(programs + "/initdb", "-Dprimary", "-Upostgres", "-Ascram-sha-256", "--pwfile=password", "-N"));
        Files.writeString(folder.resolve("primary/postgresql.conf"), settings(bufferMib), StandardOpenOption.APPEND);
        if (hasStandby) {
            workspace.run(folder, command("cp", "-a", "primary", "standby"));
            workspace.run(folder, command("touch", "standby/standby.signal"));
        }
    }

    private String settings(int bufferMib) {
        return """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            shared_buffers = %sMB
            synchronous_standby_names = '%s'
            primary_conninfo = 'host=127.0.0.1 port=%s user=postgres password=%s'
            # The benchmark asks for checkpoints, and the log reuses its files.
            checkpoint_timeout = 1d
            min_wal_size = 8GB
            max_wal_size = 8GB
            # Otherwise the plans that were made for an empty table scan it until it is analysed again.
            enable_seqscan = off
            jit = off
            """.formatted(bufferMib, hasStandby ? "*" : "", ports.get(PRIMARY), password);
    }

    /** Drops the environment, which could name the files or the address of a real database, and the rights of root. */
    private String[] command(String... words) {
        String prefix = (isRoot ? "setpriv --reuid=postgres --regid=postgres --clear-groups " : "") + "env -i";
        return Stream.concat(Stream.of(prefix.split(" ", -1)), Stream.of(words)).toArray(String[]::new);
    }

    @Override
    public void checkpoint() throws IOException, InterruptedException {
        execute(PRIMARY, "checkpoint");
        if (hasStandby) {
            awaitStandby();
            execute(STANDBY, "checkpoint");
        }
    }

    private void awaitStandby() throws IOException, InterruptedException {
        await(
                PRIMARY,
                "select from pg_stat_replication where sync_state = 'sync' and replay_lsn >= pg_current_wal_flush_lsn()",
                "has no synchronous standby that is up to date");
    }

    /** Waits until the query has a row. */
    private void await(int server, String query, String otherwise) throws IOException, InterruptedException {
        String reason = "";
        for (long end = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() - end < 0; Thread.sleep(POLL_MILLIS)) {
            requireAlive();
            try (Connection connection = connect(server);
                    Statement statement = connection.createStatement()) {
                if (statement.executeQuery(query).next()) {
                    return;
                }
            } catch (SQLException e) {
                reason = ": " + e.getMessage();
            }
        }
        throw CliException.failure(nameOf(server) + " " + otherwise + " within " + Seconds.show(TIMEOUT) + reason);
    }

    /** Runs statements at the primary. */
    public void execute(String sql) {
        execute(PRIMARY, sql);
    }

    private void execute(int server, String sql) {
        try (Connection connection = connect(server);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Connects to the primary. */
    public Connection connect() throws SQLException {
        return connect(PRIMARY);
    }

    /** Without the timeout, a commit would wait for ever if the standby ended. */
    private Connection connect(int server) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + ports.get(server) + "/postgres?socketTimeout=" + TIMEOUT.toSeconds(),
                "postgres",
                password);
    }

    public static CliException failure(Exception cause) {
        return CliException.failure("PostgreSQL: " + cause.getMessage(), cause);
    }

    private void requireAlive() throws IOException {
        for (int server = 0; server < servers.size(); server++) {
            if (!servers.get(server).isAlive()) {
                List<String> lines = Files.readAllLines(log(server), StandardCharsets.ISO_8859_1);
                throw CliException.failure(nameOf(server) + " has ended: "
                        + String.join(" ", lines.subList(Math.max(0, lines.size() - 3), lines.size())));
            }
        }
    }

    private static String nameOf(int server) {
        return "PostgreSQL's " + SERVERS.get(server);
    }

    private Path log(int server) {
        return folder.resolveSibling(SERVERS.get(server) + ".log");
    }

    /** Its version and servers, as a sentence. */
    public String describe() throws IOException {
        return "PostgreSQL "
                + Files.readString(folder.resolve("primary/PG_VERSION")).strip()
                + (hasStandby ? ": a primary and a synchronous standby." : ": one server.");
    }

    @Override
    public String name() {
        return "PostgreSQL";
    }

    @Override
    public List<Member> members() throws IOException {
        requireAlive();
        return servers.stream().map(server -> Member.of(server.pid())).toList();
    }

    @Override
    public Member.Usage usageOf(Member member) throws IOException {
        return member.usageWithChildren();
    }
}
