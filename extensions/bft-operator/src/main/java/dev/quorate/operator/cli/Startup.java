package dev.quorate.operator.cli;

import dev.quorate.crypto.threads.Schedulers;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import picocli.CommandLine.Command;

/** Lets a command start quickly. Most of a short command's time goes into loading classes and running them for the first time. */
public final class Startup {
    private static final Set<List<String>> ASKS_FOR_VERSION = Set.of(List.of("--version"), List.of("-V"));

    /** This command runs others, so picocli has to know all of them. */
    public static final String TRIAL = "trial";

    private Startup() {}

    /** The commands that picocli has to know for these arguments: the one that they begin with, or all of them for help and errors. */
    public static List<Class<?>> needed(List<Class<?>> commands, String... args) {
        if (ASKS_FOR_VERSION.contains(List.of(args))) {
            return List.of();
        }
        return commands.stream()
                .filter(each -> args.length > 0
                        && !args[0].equals(TRIAL)
                        && nameOf(each).equals(args[0]))
                .findFirst()
                .<List<Class<?>>>map(List::of)
                .orElse(commands);
    }

    public static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    /** If the arguments begin with a command, loads Java's TLS on another processor, while the command reads its options and files. */
    public static void preloadTls(String... args) {
        if (args.length > 0 && !args[0].startsWith("-") && Runtime.getRuntime().availableProcessors() > 1) {
            Schedulers.runAside("quorate-preload", Startup::beginHandshake);
        }
    }

    /** Uses only Java's own classes, because the program may not have set up its logging yet. Nothing is sent. */
    private static void beginHandshake() {
        try {
            SSLContext tls = SSLContext.getInstance("TLSv1.3");
            tls.init(new KeyManager[0], new TrustManager[0], null);
            CertificateFactory.getInstance("X.509");
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(true);
            engine.setEnabledProtocols(new String[] {tls.getProtocol()});
            engine.wrap(
                    ByteBuffer.allocate(0),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
        } catch (GeneralSecurityException | SSLException e) {
            // A command that needs TLS reports this itself.
        }
    }
}
