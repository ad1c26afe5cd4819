package dev.quorate.crypto.agent;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.KeyCustodian;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Speaks the ssh-agent protocol (RFC 9987) over a Unix socket. A location is {@code SOCKET#KEY}. The socket defaults to
 * {@code SSH_AUTH_SOCK}. The key is a comment or fingerprint from {@code ssh-add -l}, and defaults to the agent's only Ed25519 key.
 *
 * <p>Each request has its own connection, so an agent may restart, and a late answer reaches nobody.
 */
public final class SshAgentCustodian implements KeyCustodian {
    private static final byte REQUEST_IDENTITIES = 11;
    private static final byte IDENTITIES_ANSWER = 12;
    private static final byte SIGN_REQUEST = 13;
    private static final byte SIGN_RESPONSE = 14;

    /** OpenSSH's own limit. */
    private static final int MAX_ANSWER_BYTES = 256 << 10;

    private static final int MAX_LISTED_KEYS = 10;
    private static final Bytes ED25519 = Bytes.wrap("ssh-ed25519".getBytes(StandardCharsets.US_ASCII));

    private record AgentKey(Bytes publicKey, String fingerprint, String comment) {
        boolean matches(String name) {
            return name.isEmpty() || name.equals(comment) || name.equals(fingerprint);
        }

        @Override
        public String toString() {
            return String.format("%s %.80s", fingerprint, comment.replaceAll("[^ -~]", "?"));
        }
    }

    @Override
    public String name() {
        return "ssh-agent";
    }

    @Override
    public Bytes publicKey(String location) throws IOException {
        String name = location.contains("#") ? location.substring(location.indexOf('#') + 1) : "";
        List<AgentKey> keys =
                ask(location, REQUEST_IDENTITIES, Bytes.EMPTY, IDENTITIES_ANSWER, SshAgentCustodian::readKeys);
        List<AgentKey> named = keys.stream().filter(key -> key.matches(name)).toList();
        if (keys.isEmpty()) {
            throw new IOException(
                    "the agent has no Ed25519 key. Add one with ssh-add, or unlock the agent with ssh-add -X");
        } else if (named.size() != 1) {
            throw new IOException(
                    "end the reference with # and the fingerprint or comment of exactly one of the agent's Ed25519 keys: "
                            + keys.stream().limit(MAX_LISTED_KEYS).toList());
        }
        return named.get(0).publicKey();
    }

    private static List<AgentKey> readKeys(ByteBuffer answer) {
        List<AgentKey> keys = new ArrayList<>();
        for (int left = answer.getInt(); left > 0; left--) {
            Bytes blob = readString(answer);
            String comment = new String(readString(answer).toArray(), StandardCharsets.UTF_8);
            String fingerprint = "SHA256:"
                    + Base64.getEncoder()
                            .withoutPadding()
                            .encodeToString(Digest.sha256(blob).toArray());
            ed25519In(blob).ifPresent(key -> keys.add(new AgentKey(key, fingerprint, comment)));
        }
        return keys;
    }

    @Override
    public byte[] sign(String location, Bytes publicKey, byte[] message) throws IOException {
        Bytes noFlags = Bytes.EMPTY; // Encodes as the number 0.
        Bytes request = strings(strings(ED25519, publicKey), Bytes.wrap(message), noFlags);
        return ask(location, SIGN_REQUEST, request, SIGN_RESPONSE, answer -> ed25519In(readString(answer)))
                .orElse(Bytes.EMPTY)
                .toArray();
    }

    private static <T> T ask(String location, byte type, Bytes request, byte answerType, Function<ByteBuffer, T> reader)
            throws IOException {
        try (SocketChannel agent = connect(location)) {
            Channels.newOutputStream(agent)
                    .write(ByteBuffer.allocate(Integer.BYTES + 1 + request.length())
                            .putInt(1 + request.length())
                            .put(type)
                            .put(request.unsafeBuffer())
                            .array());
            DataInputStream in = new DataInputStream(Channels.newInputStream(agent));
            int length = in.readInt();
            if (length > MAX_ANSWER_BYTES) {
                throw new IllegalArgumentException(length + " bytes");
            }
            ByteBuffer answer = ByteBuffer.wrap(in.readNBytes(length));
            if (answer.get() != answerType) {
                throw new IOException("the agent refused. Add the key with ssh-add, or unlock the agent or its token");
            }
            return reader.apply(answer);
        } catch (EOFException | SocketException e) {
            throw new IOException("the agent closed the connection. Check that it runs, and as the same user", e);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the answer is malformed. Check that the socket belongs to an ssh-agent", e);
        }
    }

    private static SocketChannel connect(String location) throws IOException {
        String named = location.split("#", -1)[0];
        Path socket = Path.of(named.isEmpty() ? System.getenv().getOrDefault("SSH_AUTH_SOCK", "") : named);
        if (!socket.isAbsolute()) {
            throw new IOException("give the absolute path of the agent's socket, in the reference or in SSH_AUTH_SOCK");
        }
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (SocketException e) {
            throw new IOException("no agent listens at " + socket + " (" + e.getMessage() + "). Start ssh-agent", e);
        }
    }

    /** Returns the content of a key or signature of RFC 8709, or empty for another algorithm. */
    private static Optional<Bytes> ed25519In(Bytes blob) {
        ByteBuffer in = blob.unsafeBuffer();
        return readString(in).equals(ED25519) ? Optional.of(readString(in)) : Optional.empty();
    }

    private static Bytes readString(ByteBuffer in) {
        return Bytes.read(in, in.getInt());
    }

    private static Bytes strings(Bytes... values) {
        ByteBuffer out = ByteBuffer.allocate(Stream.of(values)
                .mapToInt(value -> Integer.BYTES + value.length())
                .sum());
        for (Bytes value : values) {
            out.putInt(value.length()).put(value.unsafeBuffer());
        }
        return Bytes.wrap(out.array());
    }
}
