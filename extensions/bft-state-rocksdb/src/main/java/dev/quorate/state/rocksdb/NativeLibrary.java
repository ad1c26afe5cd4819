package dev.quorate.state.rocksdb;

import dev.quorate.crypto.files.Scratch;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Unpacks and loads RocksDB's native library, once for each class loader. Thread-safe. */
final class NativeLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);
    private static final String PREFIX = "quorate-rocksdb";

    private static final Pattern UNFIT =
            Pattern.compile("not found|cannot open shared object|needed by|undefined symbol|ELF|architecture");

    private static boolean isLoaded;

    private NativeLibrary() {}

    /** @param spare where to unpack the library if Java's temporary directory is full, or forbids execution */
    static synchronized void load(Optional<Path> spare) throws IOException {
        if (isLoaded) {
            return;
        }
        try {
            loadBelow(Path.of(System.getProperty("java.io.tmpdir")));
        } catch (IOException first) {
            try {
                loadBelow(spare.orElseThrow(() -> new IOException("no other directory"))
                        .toAbsolutePath());
            } catch (IOException second) {
                first.addSuppressed(second);
                throw first;
            }
            LOG.info(
                    "RocksDB was unpacked into {}, because java.io.tmpdir is unusable: {}",
                    spare.get(),
                    first.getCause().toString());
        }
        isLoaded = true;
    }

    /** By itself, RocksDB deletes the unpacked library only at a clean exit, so each killed process would leave a copy. */
    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    private static void loadBelow(Path parent) throws IOException {
        try {
            Scratch scratch = Scratch.in(parent, PREFIX, ".lib");
            Path unpacked = scratch.path();
            try {
                NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
                if (RocksDB.class.getClassLoader() != ClassLoader.getSystemClassLoader()) {
                    keepLoaded(Directories.list(unpacked, "").stream()
                            .filter(file -> file.getFileName().toString().contains("rocksdbjni"))
                            .findFirst());
                }
            } finally {
                scratch.closeIfPossible(); // Windows cannot delete a library that is in use.
            }
            RocksDB.loadLibrary();
        } catch (IOException | RuntimeException | LinkageError e) {
            throw new IOException("RocksDB's native library does not load: " + e + ". " + advice(e), e);
        }
    }

    /**
     * Java unloads a library with its class loader. But RocksDB's threads go on, and its copies share static data, so a later deployment
     * would crash. A lookup in the global arena holds one more reference for good. Where that fails,
     * a shutdown hook holds on to the application's class loader.
     */
    @SuppressWarnings({"ReferenceEquality", "restricted"}) // Class loaders have only their identity.
    private static void keepLoaded(Optional<Path> unpacked) {
        if (unpacked.isEmpty() && RocksDB.class.getClassLoader() != NativeLibrary.class.getClassLoader()) {
            return; // The library belongs to the server, and an earlier deployment has loaded it.
        }
        try {
            Path library = unpacked.orElseThrow(() -> new IOException("the application has loaded the library itself"));
            var _ = SymbolLookup.libraryLookup(library, Arena.global());
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "The application's class loader is retained until the JVM exits, to keep RocksDB loaded: {}",
                    e.toString());
            Thread holder = new Thread(() -> {}, PREFIX);
            holder.setContextClassLoader(RocksDB.class.getClassLoader());
            Runtime.getRuntime().addShutdownHook(holder);
        }
    }

    /** Only the linker's words tell a missing dependency from a directory that forbids execution. */
    static String advice(Throwable failure) {
        String words = failure.toString();
        if (failure instanceof IllegalCallerException) {
            return "Java denies native access: start it with --enable-native-access=ALL-UNNAMED, or on the module path with the modules that docs/operate/platforms.md lists";
        } else if (words.contains("libstdc++") || words.contains("libgcc")) {
            return "It needs the C++ runtime: install libstdc++, on Alpine with 'apk add libstdc++'";
        } else if (UNFIT.matcher(words).find()) {
            return "The rocksdbjni jar must contain a library for this system (" + System.getProperty("os.name")
                    + " on " + System.getProperty("os.arch")
                    + "), and the system needs all libraries that the linker names";
        }
        return failure instanceof IOException || words.contains("failed to map segment")
                ? "It is unpacked into the directory that -Djava.io.tmpdir names, which must have 20 MB free and allow execution"
                : "See docs/operate/platforms.md for what it needs";
    }
}
