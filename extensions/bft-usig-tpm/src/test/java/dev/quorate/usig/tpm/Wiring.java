package dev.quorate.usig.tpm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Connects the USIGs of a test to one socket, and to nothing else. Records commands, and can cut them off. */
final class Wiring implements Connection.Factory {
    private final Path socket;
    private final List<Integer> sent = Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong stepsLeft = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong throttled = new AtomicLong();
    private volatile boolean isExclusive = true;

    Wiring(Path socket) {
        this.socket = socket;
    }

    /** A provider that never falls back to the machine's own TPM. */
    TpmUsigProvider provider(Duration patience) {
        return new TpmUsigProvider(new Tpms(this, Map.of(DeviceFile.VARIABLE, socket.toString()), patience));
    }

    TpmUsigProvider provider() {
        return provider(Duration.ofSeconds(60));
    }

    /** A connection for the test's own commands, which are neither recorded nor cut off. */
    Tpm tpm() throws IOException {
        return new Tpm(socket, ChannelConnection.open(socket), Duration.ofSeconds(60));
    }

    /** Sending a command is one step, and receiving its answer is another. */
    void cutOffAfter(long steps) {
        stepsLeft.set(steps);
    }

    /** The next increments are answered with TPM_RC_NV_RATE. */
    void throttle(int times) {
        throttled.set(times);
    }

    void mend() {
        cutOffAfter(Long.MAX_VALUE);
    }

    /** From now on, sessions of earlier connections look like those of running programs. */
    void actAsDevice() {
        isExclusive = false;
    }

    /** The codes of the commands since the last call. */
    List<Integer> takeSent() {
        List<Integer> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    @Override
    public Connection open(Path device) throws IOException {
        if (!device.equals(socket)) {
            throw ChannelConnection.unreachable(device, new NoSuchFileException(device.toString()));
        }
        Connection real = ChannelConnection.open(socket);
        return new Connection() {
            @Override
            public byte[] transmit(byte[] command) throws IOException {
                step();
                sent.add(ByteBuffer.wrap(command).getInt(6));
                if (ByteBuffer.wrap(command).getInt(6) == Command.NV_INCREMENT.code()
                        && throttled.getAndDecrement() > 0) {
                    return HexFormat.of().parseHex("80010000000a00000920");
                }
                byte[] answer = real.transmit(command);
                step();
                return answer;
            }

            @Override
            public boolean isExclusive() {
                return isExclusive;
            }

            @Override
            public void close() throws IOException {
                real.close();
            }
        };
    }

    private void step() throws IOException {
        if (stepsLeft.getAndDecrement() <= 0) {
            throw new IOException("cut off");
        }
    }
}
