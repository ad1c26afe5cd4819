package dev.quorate.usig.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.ObjectInputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The program of an {@link OtherProcess}: it reads one command from each line, and answers in one line. */
final class Commands {
    /** Sets an answer apart from whatever the provider prints. */
    static final String ANSWER = "usig-contract-answer: ";

    static final String DONE = "done";

    record Setup(
            String provider,
            String directory,
            Map<String, String> settings,
            String clusterId,
            int replica,
            Map<String, String> properties)
            implements Serializable {
        Setup(String provider, UsigContext context, Map<String, String> properties) {
            this(
                    provider,
                    context.directory().toString(),
                    new TreeMap<>(context.settings()),
                    context.clusterId().orElseThrow().toHex(),
                    context.replica().orElseThrow(),
                    properties);
        }
    }

    private final UsigProvider provider;
    private final UsigContext context;
    private Usig usig;

    private Commands(Setup setup) {
        setup.properties().forEach(System.getProperties()::putIfAbsent);
        provider = UsigProvider.named(setup.provider());
        context = new UsigContext(Path.of(setup.directory()), setup.settings())
                .forReplica(Bytes.fromHex(setup.clusterId()), setup.replica());
    }

    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        PrintStream answers = System.out;
        Commands commands;
        try (ObjectInputStream in = new ObjectInputStream(Files.newInputStream(Path.of(arguments[0])))) {
            commands = new Commands((Setup) in.readObject());
        }
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            answers.println(ANSWER + commands.answer(line.split(" ", -1)).replaceAll("\\R", " "));
        }
        Runtime.getRuntime().halt(0); // The tests' JVM is gone, and the provider's threads must not outlive it.
    }

    /** Describes an open USIG. */
    static String position(UsigIdentity identity, long counter) {
        return "counter " + counter + " of " + identity.encode().toHex();
    }

    private String answer(String[] words) {
        try {
            return run(words);
        } catch (UsigStateException e) {
            return e.reason() + ": " + e.getMessage();
        } catch (IOException | RuntimeException | LinkageError e) {
            return e.toString();
        }
    }

    private String run(String[] words) throws IOException {
        long number = words.length > 1 ? Long.parseLong(words[1]) : 0;
        return switch (words[0]) {
            case "init" -> provider.init(context, number).encode().toHex();
            case "renew" -> provider.renew(context, number).encode().toHex();
            case "open" -> {
                usig = provider.open(
                        context,
                        words.length > 1
                                ? Optional.of(new KnownCounter(number, Long.parseLong(words[2])))
                                : Optional.empty());
                yield position(usig.identity(), usig.lastCounter());
            }
            case "create" ->
                String.valueOf(Workbench.create(usig, 1).get(0).ui().counter());
            case "verify" -> {
                UsigIdentity identity = UsigIdentity.decode(Bytes.fromHex(words[2]));
                UniqueIdentifier ui = new UniqueIdentifier(identity.epoch(), number, Bytes.fromHex(words[3]));
                yield String.valueOf(provider.verifier(context, identity).verify(Workbench.message(number), ui));
            }
            case "close" -> {
                usig.close();
                yield DONE;
            }
            default -> throw new IllegalArgumentException("no command " + words[0]);
        };
    }
}
