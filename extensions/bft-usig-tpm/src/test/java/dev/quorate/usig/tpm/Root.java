package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.testing.Swtpm;
import dev.quorate.usig.CertifiedBytes;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigVerifier;
import dev.quorate.usig.tpm.Tpm.Auth;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The root user of a replica's machine, who sends any command to a software TPM of its own, and collects certificates. */
final class Root implements AutoCloseable {
    static final Digest A = Digest.sha256(new byte[] {1});
    static final Digest B = Digest.sha256(new byte[] {2});

    static final int PLATFORM = 0x4000000C;
    static final int AUDIT_RESET = 0x04;
    static final int ENCRYPT = 0x40;

    private static final Command CLEAR = new Command("Clear", 0x126, false);
    private static final Command SHUTDOWN = new Command("Shutdown", 0x145, false);
    private static final Command CONTEXT_LOAD = new Command("ContextLoad", 0x161, true);
    private static final Command CONTEXT_SAVE = new Command("ContextSave", 0x162, false);
    private static final int TPM_ALG_XOR = 0x000A;

    interface Act {
        void run() throws IOException;
    }

    final Path folder;
    final Swtpm swtpm;
    /** What the audits cover: the reads that the verifier under test expects. */
    final List<AuditedRead> reads;

    final List<byte[]> certificates = new ArrayList<>();
    Tpm tpm;
    TpmIdentity identity;
    int key;
    int audit;

    private Connection connection;

    /** Starts a TPM, and has the provider's own code make a USIG in it. */
    Root(Path folder, Mode mode, List<AuditedRead> reads) throws IOException {
        this.folder = folder;
        this.reads = reads;
        swtpm = Swtpm.start(folder);
        try {
            connect();
            State state = new Installer(tpm, folder).begin(Optional.empty(), mode, 0);
            identity = state.identity();
            key = state.keyHandle();
            startOver();
        } catch (IOException | RuntimeException e) {
            swtpm.close();
            throw e;
        }
    }

    private void connect() throws IOException {
        connection = ChannelConnection.open(swtpm.socket());
        tpm = new Tpm(swtpm.socket(), connection, Duration.ofSeconds(60));
    }

    /** Whether the TPM executes this. */
    static boolean may(Act act) throws IOException {
        try {
            act.run();
            return true;
        } catch (TpmException e) {
            return false;
        }
    }

    /** The messages for which a verifier accepts counter 1, by any of the certificates. */
    List<Digest> acceptedBy(UsigVerifier verifier) {
        return Stream.of(A, B)
                .filter(message -> certificates.stream()
                        .anyMatch(each -> verifier.verify(message, new UniqueIdentifier(0, 1, Bytes.wrap(each)))))
                .toList();
    }

    /** The real verifier, except that it expects {@link #reads}. */
    TpmVerifier verifier() {
        return new TpmVerifier(identity, reads, layout()::name);
    }

    Layout layout() {
        return identity.layout();
    }

    int slot(long counter) {
        return layout().slot(identity.value(counter));
    }

    long counter() throws IOException {
        return Commands.nvReadCounter(tpm, layout().counter()) - identity.base();
    }

    void increment() throws IOException {
        Commands.nvIncrement(tpm, layout().counter());
    }

    /** A permit for the slot of a counter. */
    int permit(long counter) throws IOException {
        int permit = Commands.startAuthSession(tpm, Spec.TPM_SE_POLICY);
        int operation = Layout.permitOperation(identity.value(counter));
        try {
            Commands.policyNv(tpm, layout().counter(), permit, Layout.parityMask(), Layout.PARITY_OFFSET, operation);
        } catch (TpmException e) {
            tpm.flushContext(permit);
            throw e;
        }
        return permit;
    }

    /** Writes the slot of a counter. The permit is gone afterwards, also if the TPM refuses. */
    void write(int permit, long counter, Digest message) throws IOException {
        try {
            Commands.nvWrite(tpm, slot(counter), Auth.policy(permit), CertifiedBytes.of(0, counter, message));
        } catch (TpmException e) {
            tpm.flushContext(permit);
            throw e;
        }
    }

    void write(long counter, Digest message) throws IOException {
        write(permit(counter), counter, message);
    }

    /** Writes and freezes, as the provider does. */
    void advance(long counter, Digest message) throws IOException {
        write(counter, message);
        increment();
    }

    /** One audited read, with further attributes of the session. Returns the data of an index as the TPM sent them. */
    byte[] read(AuditedRead read, long counter, int attributes) throws IOException {
        Auth auth = new Auth(audit, Auth.audit(audit).attributes() | attributes);
        return switch (read) {
            case COUNTER -> Commands.nvRead(tpm, layout().counter(), Long.BYTES, auth);
            case SLOT -> Commands.nvRead(tpm, slot(counter), CertifiedBytes.LENGTH, auth);
            case SESSIONS ->
                tpm.run(Command.GET_CAPABILITY, List.of(), List.of(auth), AuditedRead.sessionsQuery())
                        .parameters()
                        .rest();
        };
    }

    /** Runs a range of {@link #reads} for counter 1. The first read begins a new digest. */
    void audit(int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            read(reads.get(i), 1, i == 0 ? AUDIT_RESET : 0);
        }
    }

    byte[] sign() throws IOException {
        return Commands.getSessionAuditDigest(tpm, key, audit);
    }

    /** Runs the remaining reads, and keeps the certificate. */
    void finish(int from) throws IOException {
        audit(from, reads.size());
        certificates.add(sign());
    }

    void certify() throws IOException {
        finish(0);
    }

    /** Gives counter 1 to {@link #A}. */
    void beHonest() throws IOException {
        advance(1, A);
        certify();
    }

    /** Tries the plain way to give counter 1 to {@link #B}. */
    void tryToOverwrite() throws IOException {
        may(() -> write(1, B));
        may(this::certify);
    }

    /** Flushes all sessions and transient objects, and starts a new audit session. */
    void startOver() throws IOException {
        connection.close();
        connect();
        tpm.flushLeftovers();
        startAudit();
    }

    /** Starts an audit session that can also encrypt. */
    void startAudit() throws IOException {
        Out parameters = new Out()
                .sized(new byte[Tpm.NONCE_BYTES])
                .empty()
                .u8(Spec.TPM_SE_HMAC)
                .u16(TPM_ALG_XOR)
                .u16(Spec.TPM_ALG_SHA256)
                .u16(Spec.TPM_ALG_SHA256);
        audit = tpm.run(Command.START_AUTH_SESSION, List.of(Spec.TPM_RH_NULL, Spec.TPM_RH_NULL), List.of(), parameters)
                .handle();
    }

    byte[] save(int session) throws IOException {
        return tpm.run(CONTEXT_SAVE, List.of(session), List.of(), new Out())
                .parameters()
                .rest();
    }

    int load(byte[] saved) throws IOException {
        return tpm.run(CONTEXT_LOAD, List.of(), List.of(), new Out().bytes(saved))
                .handle();
    }

    /** Deletes an index, and defines one from a TPMS_NV_PUBLIC. */
    void redefine(int index, byte[] definition) throws IOException {
        Commands.nvUndefineSpace(tpm, index);
        Commands.nvDefineSpace(tpm, definition);
    }

    void defineIndices() throws IOException {
        for (int index : layout().indices()) {
            Commands.nvDefineSpace(tpm, layout().definition(index));
        }
    }

    void clear() throws IOException {
        tpm.run(CLEAR, List.of(PLATFORM), List.of(Auth.PASSWORD), new Out());
    }

    /** TPM2_Shutdown. The TPM goes on executing commands. */
    void shutdown(boolean keepsState) throws IOException {
        tpm.run(SHUTDOWN, List.of(), List.of(), new Out().u16(keepsState ? 1 : 0));
    }

    /** Cuts the power, and resumes if the TPM allows it. Returns whether it did: only then do saved sessions survive. */
    boolean resume() throws IOException {
        connection.close();
        boolean resumed = swtpm.resume();
        connect();
        return resumed;
    }

    void powerCycle() throws IOException {
        swtpm.powerCycle();
        startOver();
    }

    /** Where swtpm keeps the TPM's non-volatile memory. */
    Path stateFile() {
        return folder.resolve("tpm2-00.permall");
    }

    @Override
    public void close() throws IOException {
        try (swtpm) {
            connection.close();
        }
    }
}
