package dev.quorate.usig.software;

import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** The file that holds a software USIG's generation and counter: a header, then a {@link RecordRing}. */
final class StateFile implements Closeable {
    static final String NAME = "usig.state";
    static final String ADVICE =
            "Its counter must not be guessed: move the replica's store away and restart it, and it rejoins with a new USIG";

    private final StateHeader header;
    private final RecordRing ring;
    private final List<RecordRing.Entry> recovered;
    private final Storage storage;

    private StateFile(StateHeader header, RecordRing ring, List<RecordRing.Entry> recovered, Storage storage) {
        this.header = header;
        this.ring = ring;
        this.recovered = recovered;
        this.storage = storage;
    }

    static boolean exists(Path directory) throws IOException {
        return PrivateFiles.exists(directory.resolve(NAME));
    }

    /** Begins a generation, in the place of any before. */
    static void create(Path directory, StateHeader header) throws IOException {
        create(directory, header, List.of());
    }

    private static void create(Path directory, StateHeader header, List<RecordRing.Entry> entries) throws IOException {
        byte[] records = ring(null, header).image(entries);
        byte[] whole = Arrays.copyOf(header.encode(), StateHeader.BYTES + records.length);
        System.arraycopy(records, 0, whole, StateHeader.BYTES, records.length);
        PrivateFiles.replace(directory.resolve(NAME), whole);
    }

    private static RecordRing ring(Storage storage, StateHeader header) {
        return new RecordRing(storage, StateHeader.BYTES, header.slots(), header.places(), header.salt());
    }

    /** Reads the header alone. */
    static StateHeader readHeader(Path directory) throws IOException {
        Path file = existing(directory);
        byte[] whole = new byte[StateHeader.BYTES];
        try (var in = Files.newInputStream(file)) {
            int read = in.readNBytes(whole, 0, whole.length);
            if (read < whole.length) {
                throw wrongSize(file, read);
            }
        }
        return StateHeader.decode(whole, file.toString());
    }

    static StateFile open(Path directory) throws IOException {
        StateHeader header = readHeader(directory);
        if (header.places() != RecordPlaces.CROSSED) {
            try (StateFile old = open(directory, header)) {
                header = StateHeader.of(header.mode(), header.opened(), header.identity());
                create(directory, header, old.recovered);
            }
        }
        return open(directory, header);
    }

    private static StateFile open(Path directory, StateHeader header) throws IOException {
        Path file = existing(directory);
        long size = Files.size(file);
        if (size != StateHeader.BYTES + (long) RecordRing.bytes(header.slots(), header.places())) {
            throw wrongSize(file, size);
        }
        Storage storage = new FileStorage(file);
        try {
            return open(header, storage, file.toString());
        } catch (IOException | RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    /** For storage that is not a file, in tests. */
    static StateFile open(StateHeader header, Storage storage, String where) throws IOException {
        RecordRing ring = ring(storage, header);
        return new StateFile(header, ring, ring.recover(where), storage);
    }

    private static Path existing(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!PrivateFiles.exists(file)) {
            throw new UsigStateException(
                    Reason.NOT_INITIALISED,
                    "there is no USIG in " + directory
                            + ": initialise one, in a new generation if there was one before");
        }
        return file;
    }

    private static UsigStateException wrongSize(Path file, long size) {
        return new UsigStateException(
                Reason.CORRUPT, file + " has " + size + " bytes, which is not the expected size. " + ADVICE);
    }

    StateHeader header() {
        return header;
    }

    /** What was there when it was opened, oldest first. */
    List<RecordRing.Entry> recovered() {
        return recovered;
    }

    void append(RecordRing.Entry entry) throws IOException {
        ring.append(entry);
    }

    @Override
    public void close() throws IOException {
        storage.close();
    }
}
