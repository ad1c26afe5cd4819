package dev.quorate.usig.tpm;

import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.usig.UsigStateException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A connection to a character device, or to swtpm's Unix socket. */
final class ChannelConnection implements Connection {
    /** A chip may take a minute to derive an RSA endorsement key. */
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private static final ScheduledExecutorService DEADLINES = Schedulers.named("quorate-tpm-deadline");
    private static final int HEADER_BYTES = 10;
    /** The size of Linux's buffer for a TPM. */
    private static final int MAX_ANSWER_BYTES = 4096;

    // File types of stat(2).
    private static final int S_IFMT = 0xF000;
    private static final int S_IFCHR = 0x2000;
    private static final int S_IFSOCK = 0xC000;

    private interface Exchange<T> {
        T run() throws IOException;
    }

    private final Path device;
    private final ByteChannel channel;
    private final Duration deadline;

    private ChannelConnection(Path device, ByteChannel channel, Duration deadline) {
        this.device = device;
        this.channel = channel;
        this.deadline = deadline;
    }

    static Connection open(Path device) throws IOException {
        return open(device, DEADLINE);
    }

    static Connection open(Path device, Duration deadline) throws IOException {
        SocketChannel socket;
        try {
            int type = typeOf(device);
            if (type == S_IFCHR) {
                ByteChannel channel = FileChannel.open(device, StandardOpenOption.READ, StandardOpenOption.WRITE);
                return new ChannelConnection(device, channel, deadline);
            }
            if (type != S_IFSOCK) {
                throw new IOException("it is neither a character device nor a Unix socket");
            }
            socket = SocketChannel.open(StandardProtocolFamily.UNIX);
        } catch (IOException e) {
            throw unreachable(device, e);
        }
        ChannelConnection connection = new ChannelConnection(device, socket, deadline);
        connection.inTime(() -> socket.connect(UnixDomainSocketAddress.of(device)));
        return connection;
    }

    private static int typeOf(Path device) throws IOException {
        if (!device.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            throw new IOException("this operating system has no TPM devices; run the replica on Linux");
        }
        return (Integer) Files.getAttribute(device, "unix:mode") & S_IFMT;
    }

    @Override
    public byte[] transmit(byte[] command) throws IOException {
        return inTime(() -> {
            ByteBuffer out = ByteBuffer.wrap(command);
            while (out.hasRemaining()) {
                channel.write(out);
            }
            return readAnswer();
        });
    }

    /** Offers the whole buffer to the first read, because older kernels drop what that read leaves. */
    private byte[] readAnswer() throws IOException {
        ByteBuffer in = ByteBuffer.allocate(MAX_ANSWER_BYTES);
        int length = HEADER_BYTES;
        while (in.position() < length) {
            if (channel.read(in) <= 0) {
                throw new EOFException("it closed the connection");
            }
            if (in.position() >= HEADER_BYTES) {
                length = in.getInt(Short.BYTES);
                if (length < in.position() || length > MAX_ANSWER_BYTES) {
                    throw new IOException("its answer is not that of a TPM 2.0");
                }
            }
        }
        return Arrays.copyOf(in.array(), length);
    }

    /** Closes the channel at the deadline, and after any failure: a late answer must not pass for the next one. */
    private <T> T inTime(Exchange<T> exchange) throws IOException {
        ScheduledFuture<Boolean> timeout = DEADLINES.schedule(this::abandon, deadline.toNanos(), TimeUnit.NANOSECONDS);
        try {
            return exchange.run();
        } catch (IOException e) {
            abandon();
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while waiting for the TPM at " + device);
            }
            boolean isLate = timeout.getDelay(TimeUnit.NANOSECONDS) <= 0;
            throw unreachable(
                    device, isLate ? new IOException("it did not answer within " + deadline.toMillis() + " ms") : e);
        } finally {
            timeout.cancel(false);
        }
    }

    /** Returns whether the channel closed cleanly. */
    private boolean abandon() {
        try {
            channel.close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    static UsigStateException unreachable(Path device, IOException cause) {
        String choose = "name the right TPM in the file '" + DeviceFile.NAME
                + "' in the USIG's directory (for a new USIG, in " + DeviceFile.VARIABLE + ")";
        String problem;
        if (cause instanceof NoSuchFileException) {
            problem = "there is no TPM at " + device + ". Enable the TPM 2.0 in the machine's firmware, pass the device"
                    + " into the container, start swtpm, or " + choose;
        } else if (cause instanceof AccessDeniedException) {
            String user = System.getProperty("user.name");
            problem = "the user " + user + " may not use the TPM at " + device + ". Add the user to the device's group,"
                    + " usually with 'usermod -aG tss " + user + "', and log in again";
        } else {
            problem = "the TPM at " + device + " cannot be reached: " + PrivateFiles.explain(cause)
                    + ". Check that it is running, that this user may use it and that no other program holds it, or "
                    + choose;
        }
        UsigStateException failure = new UsigStateException(UsigStateException.Reason.UNREACHABLE, problem);
        failure.initCause(cause);
        return failure;
    }

    @Override
    public boolean isExclusive() {
        return channel instanceof SocketChannel;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
