package dev.quorate.operator.cli;

import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.crypto.files.UserFiles;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Input that comes from pipes. A restore reads each backup twice, so an instance copies backups, and deletes the copies when it is closed. */
public final class Pipes implements Closeable {
    private static final int FILE_TYPE = 0xf000;
    private static final int FIFO = 0x1000;

    private final Path folder;
    private final List<Scratch> copies = new ArrayList<>();

    /** @param folder gets the copies. It holds the same data anyway, whereas the system's temporary directory must not */
    public Pipes(Path folder) {
        this.folder = folder;
    }

    /** Whether a file's name stands for standard input or output. */
    public static boolean isStandard(Path file) {
        return file.toString().equals("-");
    }

    public static boolean isPipe(Path file) throws IOException {
        return Files.exists(file)
                && file.getFileSystem().supportedFileAttributeViews().contains("unix")
                && ((Integer) Files.getAttribute(file, "unix:mode") & FILE_TYPE) == FIFO;
    }

    /** Opens a file, a pipe or standard input. */
    public static InputStream open(Path file) throws IOException {
        if (isStandard(file)) {
            return new FilterInputStream(System.in) {
                @Override
                public void close() {
                    // It belongs to the process.
                }
            };
        }
        return UserFiles.open(file);
    }

    /** Reads all of a file, a pipe or standard input, within the limits of {@link UserFiles#read}. */
    public static byte[] read(Path file, int maxBytes) throws IOException {
        return isStandard(file)
                ? UserFiles.read(System.in, "standard input", maxBytes)
                : UserFiles.read(file, maxBytes);
    }

    /** The given list with a copy in the place of each pipe. */
    public List<Path> asFiles(List<Path> given) throws IOException {
        if (given.stream().filter(Pipes::isStandard).count() > 1) {
            throw CliException.mistake("standard input holds one backup: name - only once");
        }
        List<Path> files = new ArrayList<>();
        for (Path file : given) {
            files.add(isStandard(file) || isPipe(file) ? copy(file) : file);
        }
        return files;
    }

    private Path copy(Path pipe) throws IOException {
        Path copy = newFile(isStandard(pipe) ? "standard-input" : "pipe-" + pipe.getFileName());
        try (InputStream in = open(pipe);
                OutputStream out = Files.newOutputStream(copy)) {
            if (in.transferTo(out) == 0) {
                throw CliException.mistake(
                        "nothing came through the pipe " + Text.quote(pipe) + ": check the command that feeds it");
            }
        }
        return copy;
    }

    /** An empty file that only its owner may read, and that is deleted with the copies. */
    public Path newFile(String name) throws IOException {
        Scratch scratch = Scratch.in(folder, name + ".", ".partial").closedAtExit();
        copies.add(scratch);
        return Files.createFile(scratch.path().resolve(name), PrivateFiles.ownerOnly(folder, "rw-------"));
    }

    @Override
    public void close() throws IOException {
        for (Scratch copy : copies) {
            copy.close();
        }
    }
}
