package dev.quorate.testing;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.awaitility.Awaitility;

/** A software TPM in a process of its own, behind a Unix socket. A test that makes one is skipped if swtpm is not installed. */
public final class Swtpm implements AutoCloseable {
    private static final String STARTUP_CLEAR = "80010000000c000001440000";
    private static final String STARTUP_STATE = "80010000000c000001440001";
    private static final String SHUTDOWN_CLEAR = "80010000000c000001450000";
    /** TPM2_Clear, with the platform's empty password. */
    private static final String CLEAR = "80020000001b000001264000000c00000009400000090000000000";

    private static final int HEADER_BYTES = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path folder;
    private Process process;

    private Swtpm(Path folder) {
        this.folder = folder.toAbsolutePath();
    }

    /** Starts a TPM whose state and socket are in {@code folder}. The socket's path may have about 100 bytes. */
    public static Swtpm start(Path folder) throws IOException {
        Swtpm tpm = new Swtpm(Files.createDirectories(folder));
        tpm.powerOn();
        return tpm;
    }

    /**
     * Starts a TPM that has endorsement keys and their certificates. Making them takes a few seconds.
     *
     * @param maker the folder of a certificate authority, which is made at its first use
     */
    public static Swtpm manufacture(Path folder, Path maker) throws IOException {
        Path authority = Files.createDirectories(maker).toAbsolutePath();
        Path settings = Files.write(
                authority.resolve("localca.conf"),
                List.of(
                        "statedir = " + authority,
                        "signingkey = " + authority.resolve("key.pem"),
                        "issuercert = " + intermediateOf(authority),
                        "certserial = " + authority.resolve("serial")));
        Path setup = Files.write(
                authority.resolve("setup.conf"),
                List.of(
                        "create_certs_tool = " + program("swtpm_localca"),
                        "create_certs_tool_config = " + settings,
                        "create_certs_tool_options = " + Files.writeString(authority.resolve("localca.options"), "")));
        Swtpm tpm = new Swtpm(Files.createDirectories(folder));
        Process made = tpm.launch(
                program("swtpm_setup"),
                "--tpm2",
                "--tpmstate",
                tpm.folder.toString(),
                "--create-ek-cert",
                "--config",
                setup.toString());
        if (made.onExit().join().exitValue() != 0) {
            throw new IOException("swtpm_setup failed: " + Files.readString(tpm.log()));
        }
        tpm.powerOn();
        return tpm;
    }

    /** The root certificate of a maker, in PEM. */
    public static Path rootOf(Path maker) {
        return maker.resolve("swtpm-localca-rootca-cert.pem");
    }

    /** The certificate with which a maker issues those of its TPMs, in PEM. */
    public static Path intermediateOf(Path maker) {
        return maker.resolve("issuer.pem");
    }

    private static String program(String name) {
        return Programs.find(name, "the packages swtpm and swtpm-tools");
    }

    public Path socket() {
        return folder.resolve("socket");
    }

    /** Makes a USIG's directory that names this TPM, and returns it. */
    public Path nameIn(Path usigDirectory) throws IOException {
        Files.writeString(Files.createDirectories(usigDirectory).resolve("device"), socket() + "\n");
        return usigDirectory;
    }

    /** Starts the process and the TPM, unless they are running. */
    public void powerOn() throws IOException {
        if (process == null) {
            powerOn(STARTUP_CLEAR);
        }
    }

    /** Cuts the power, and resumes as after a suspend. Returns false if the TPM refuses that, and starts it afresh. */
    public boolean resume() throws IOException {
        kill();
        try {
            powerOn(STARTUP_STATE);
            return true;
        } catch (IOException e) {
            powerOn();
            return false;
        }
    }

    private void powerOn(String startup) throws IOException {
        process = launch(
                program("swtpm"),
                "socket",
                "--tpm2",
                "--tpmstate",
                "dir=" + folder,
                "--flags",
                "not-need-init",
                "--server",
                "type=unixio,path=" + socket());
        try {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> !process.isAlive() || isListening());
            send(startup);
        } catch (IOException | RuntimeException e) {
            kill();
            throw new IOException("swtpm does not start: " + Files.readString(log()), e);
        }
    }

    private boolean isListening() {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
            return channel.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Cuts the power: the TPM keeps only its non-volatile memory. */
    public void kill() throws IOException {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            process = null;
            Files.deleteIfExists(socket());
        }
    }

    /** Cuts the power, and switches it on again. */
    public void powerCycle() throws IOException {
        kill();
        powerOn();
    }

    /** Shuts the TPM down as an operating system does, and switches it off. */
    public void shutDown() throws IOException {
        send(SHUTDOWN_CLEAR);
        kill();
    }

    /** Shuts the TPM down, and starts it again. */
    public void reboot() throws IOException {
        shutDown();
        powerOn();
    }

    /** Clears the TPM as the firmware's menu does. */
    public void clear() throws IOException {
        send(CLEAR);
    }

    private void send(String command) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
            channel.write(ByteBuffer.wrap(HexFormat.of().parseHex(command)));
            ByteBuffer answer = ByteBuffer.allocate(4096);
            while (answer.position() < HEADER_BYTES) {
                if (channel.read(answer) < 0) {
                    throw new IOException("swtpm closed the connection");
                }
            }
            int code = answer.getInt(HEADER_BYTES - Integer.BYTES);
            if (code != 0) {
                throw new IOException("swtpm answered 0x%x to %s".formatted(code, command));
            }
        }
    }

    private Process launch(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
    }

    private Path log() {
        return folder.resolve("log");
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}
