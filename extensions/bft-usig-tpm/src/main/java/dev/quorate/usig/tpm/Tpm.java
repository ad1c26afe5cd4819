package dev.quorate.usig.tpm;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Runs commands on one connection. Closing it flushes the sessions and transient objects that it has made. All passwords are
 * empty, because nothing relies on a secret of the host.
 */
final class Tpm implements Closeable {
    /** The shortest nonce that a TPM accepts. No session has a key, so nonces need not be fresh. */
    static final int NONCE_BYTES = 16;

    private static final int HEADER_BYTES = 10;
    private static final int MAX_LISTED_HANDLES = 64;

    /** An entry of a command's authorization area, with an empty password or HMAC. */
    record Auth(int session, int attributes) {
        static final Auth PASSWORD = new Auth(Spec.TPM_RS_PW, 0);

        /** A policy session, which ends if the command succeeds. */
        static Auth policy(int session) {
            return new Auth(session, 0);
        }

        /** Adds the command and its answer to the session's audit digest. */
        static Auth audit(int session) {
            return new Auth(session, Spec.TPMA_SESSION_AUDIT | Spec.TPMA_SESSION_CONTINUESESSION);
        }
    }

    /** A successful answer. The handle is 0 unless the command returns one. */
    record Answer(int handle, In parameters) {}

    private final Path device;
    private final Connection connection;
    private final Duration patience;
    private final Set<Integer> own = new LinkedHashSet<>();

    private BooleanSupplier outlastsThrottling = () -> false;

    /** Waits up to {@code patience} for a busy TPM. */
    Tpm(Path device, Connection connection, Duration patience) {
        this.device = device;
        this.connection = connection;
        this.patience = patience;
    }

    Path device() {
        return device;
    }

    /**
     * Waits without a limit for a TPM that throttles its writes. Chips of one model do that together, and it passes by itself, so it
     * must not stop their replicas.
     */
    void outlastThrottlingWhile(BooleanSupplier isWanted) {
        outlastsThrottling = isWanted;
    }

    Backoff backoff() {
        return new Backoff(patience);
    }

    /**
     * Runs a command. Retries it only while the TPM answers that it has not executed it, never after an I/O error.
     *
     * @throws TpmException if the TPM refuses it
     */
    Answer run(Command command, List<Integer> handles, List<Auth> auths, Out parameters) throws IOException {
        byte[] request = marshal(command, handles, auths, parameters);
        Backoff backoff = backoff();
        while (true) {
            In in = new In(connection.transmit(request), "the answer to " + command + " from the TPM at " + device);
            int tag = in.u16();
            in.u32(); // The connection has checked the length.
            int code = in.u32();
            if (code == 0) {
                in.require(tag == tagFor(auths), "it has the wrong tag");
                return unmarshal(command, auths, in);
            }
            TpmException refusal = new TpmException(device, command, handles.isEmpty() ? 0 : handles.get(0), code);
            if (refusal.code() == TpmException.TPM_RC_NV_RATE && outlastsThrottling.getAsBoolean()) {
                backoff.sleep();
            } else if (!refusal.isTemporary() || !backoff.pause()) {
                throw refusal;
            }
            // The commands that flush have no handles, so this does not recurse.
            if (refusal.lacksRoom() && !handles.isEmpty()) {
                flushLeftovers();
            }
        }
    }

    private static int tagFor(List<Auth> auths) {
        return auths.isEmpty() ? Spec.TPM_ST_NO_SESSIONS : Spec.TPM_ST_SESSIONS;
    }

    private static byte[] marshal(Command command, List<Integer> handles, List<Auth> auths, Out parameters) {
        Out body = new Out();
        handles.forEach(body::u32);
        if (!auths.isEmpty()) {
            Out area = new Out();
            for (Auth auth : auths) {
                byte[] nonce = new byte[auth.session() == Spec.TPM_RS_PW ? 0 : NONCE_BYTES];
                area.u32(auth.session()).sized(nonce).u8(auth.attributes()).empty();
            }
            byte[] bytes = area.toArray();
            body.u32(bytes.length).bytes(bytes);
        }
        byte[] bytes = body.bytes(parameters.toArray()).toArray();
        return new Out()
                .u16(tagFor(auths))
                .u32(HEADER_BYTES + bytes.length)
                .u32(command.code())
                .bytes(bytes)
                .toArray();
    }

    private Answer unmarshal(Command command, List<Auth> auths, In in) throws IOException {
        int handle = 0;
        if (command.returnsHandle()) {
            handle = in.u32();
            own.add(handle);
        }
        byte[] parameters = auths.isEmpty() ? in.rest() : in.bytes(in.u32());
        for (Auth auth : auths) {
            if ((auth.attributes() & Spec.TPMA_SESSION_CONTINUESESSION) == 0) {
                own.remove(auth.session());
            }
            in.sized(); // nonce
            in.u8(); // sessionAttributes
            in.sized(); // hmac
        }
        in.end();
        return new Answer(handle, new In(parameters, "the answer to " + command + " from the TPM at " + device));
    }

    /** TPM2_FlushContext. */
    void flushContext(int handle) throws IOException {
        own.remove(handle);
        run(Command.FLUSH_CONTEXT, List.of(), List.of(), new Out().u32(handle))
                .parameters()
                .end();
    }

    /** Flushes what earlier connections to swtpm have left. Does nothing on a device, where it belongs to running programs. */
    void flushLeftovers() throws IOException {
        if (!connection.isExclusive()) {
            return;
        }
        for (int type : List.of(Spec.TPM_HT_LOADED_SESSION, Spec.TPM_HT_SAVED_SESSION, Spec.TPM_HT_TRANSIENT)) {
            for (int handle : handles(type)) {
                if (!own.contains(handle)) {
                    flushContext(handle);
                }
            }
        }
    }

    /** The first handles of a type, from TPM2_GetCapability. */
    List<Integer> handles(int type) throws IOException {
        Out query =
                new Out().u32(Spec.TPM_CAP_HANDLES).u32(type << Spec.HR_SHIFT).u32(MAX_LISTED_HANDLES);
        In in = run(Command.GET_CAPABILITY, List.of(), List.of(), query).parameters();
        in.u8(); // moreData
        in.require(in.u32() == Spec.TPM_CAP_HANDLES, "it has another capability");
        List<Integer> handles = new ArrayList<>();
        for (int left = in.u32(); left != 0; left--) {
            handles.add(in.u32());
        }
        in.end();
        return handles;
    }

    @Override
    public void close() throws IOException {
        try (connection) {
            for (int handle : List.copyOf(own)) {
                flushContext(handle);
            }
        }
    }
}
