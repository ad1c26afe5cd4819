package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigEnrolment;
import dev.quorate.usig.tpm.Tpm.Auth;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Reads a TPM's EK certificate, and uses its endorsement key (EK). Changes nothing in the TPM's non-volatile memory.
 *
 * @param directory the USIG's. Certificates in its {@link #FILE} take the place of those in the TPM
 */
record Endorsement(Tpm tpm, Path directory) {
    /** The magic number is "QTPE". It holds the evidence. */
    static final CheckedFile FILE = new CheckedFile(
            "tpm-evidence",
            0x51545045,
            "Restore this file from any backup, or create a new card with --ek-certificate");
    /** The TCG EK Credential Profile puts intermediate certificates into the indices from here on, one after the other. */
    static final int FIRST_CHAIN_INDEX = 0x01C00100;

    private static final int CHAIN_INDICES = 256;
    /** A TPM limits how much one TPM2_NV_Read returns, often to less than a certificate. */
    private static final int CHUNK_BYTES = 512;

    private static final Command ACTIVATE_CREDENTIAL = new Command("ActivateCredential", 0x147, false);
    private static final Command POLICY_SECRET = new Command("PolicySecret", 0x151, false);
    private static final List<Auth> PASSWORD = List.of(Auth.PASSWORD);

    /** The EK certificate and the intermediates; empty if the TPM has no EK certificate that is supported. */
    Bytes evidence() throws IOException {
        Optional<Bytes> given = FILE.read(directory, in -> Bytes.wrap(in.rest()));
        return given.isPresent() ? given.get() : stored();
    }

    /** Keeps evidence from the maker's server, if it certifies this TPM's EK. */
    void use(Bytes evidence) throws IOException {
        if (load(EkCertificate.of(evidence).leaf().getPublicKey()).isEmpty()) {
            throw new IllegalArgumentException(
                    "this certificate is not that of the endorsement key of the TPM at " + tpm.device()
                            + ". Fetch it on this machine with 'tpm2_getekcertificate', and put it first in its file");
        }
        FILE.write(directory, new Out().bytes(evidence.toArray()));
    }

    private Bytes stored() throws IOException {
        Optional<Bytes> certificate = certificate();
        if (certificate.isEmpty()) {
            return Bytes.EMPTY;
        }
        Bytes evidence = certificate.get();
        for (Bytes intermediate : EkCertificate.split(chain())) {
            Bytes longer = Bytes.wrap(new Out()
                    .bytes(evidence.toArray())
                    .bytes(intermediate.toArray())
                    .toArray());
            evidence = isUsable(longer) ? longer : evidence;
        }
        return evidence;
    }

    private byte[] chain() throws IOException {
        Out chain = new Out();
        for (int i = 0, total = 0; i < CHAIN_INDICES && total < UsigEnrolment.MAX_BYTES; i++) {
            byte[] part = read(FIRST_CHAIN_INDEX + i);
            if (part.length == 0) {
                break;
            }
            chain.bytes(part);
            total += part.length;
        }
        return chain.toArray();
    }

    private Optional<Bytes> certificate() throws IOException {
        for (EkType type : EkType.values()) {
            List<Bytes> found = EkCertificate.split(read(type.certificateIndex()));
            if (!found.isEmpty() && isUsable(found.get(0))) {
                return Optional.of(found.get(0));
            }
        }
        return Optional.empty();
    }

    private static boolean isUsable(Bytes evidence) {
        try {
            EkType.of(EkCertificate.of(evidence).leaf().getPublicKey());
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Empty if the index is missing or was never written. */
    private byte[] read(int index) throws IOException {
        if (Commands.nameAt(tpm, index).isEmpty()) {
            return new byte[0];
        }
        In nvPublic = tpm.run(Command.NV_READ_PUBLIC, List.of(index), List.of(), new Out())
                .parameters();
        nvPublic.u16(); // its size
        nvPublic.u32(); // nvIndex
        nvPublic.u16(); // nameAlg
        int attributes = nvPublic.u32();
        nvPublic.sized(); // authPolicy
        int size = (attributes & Spec.TPMA_NV_WRITTEN) == 0 ? 0 : nvPublic.u16();
        int reader = (attributes & Spec.TPMA_NV_AUTHREAD) == 0 ? Spec.TPM_RH_OWNER : index;
        Out content = new Out();
        for (int offset = 0; offset < size; offset += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, size - offset);
            In in = tpm.run(
                            Command.NV_READ,
                            List.of(reader, index),
                            PASSWORD,
                            new Out().u16(length).u16(offset))
                    .parameters();
            in.require(in.u16() == length, "its size differs from the requested one");
            content.bytes(in.bytes(length));
        }
        return content.toArray();
    }

    /** Has the certified EK decrypt a {@link Credential} for the key with that handle, and returns the secret. */
    byte[] activate(int key, byte[] credential) throws IOException {
        // Making the EK can take many seconds. It comes before the session, during which a replica gets no UI.
        int ek = loadEk();
        int session = Commands.startAuthSession(tpm, Spec.TPM_SE_POLICY);
        Out unrestricted = new Out().empty().empty().empty().u32(0);
        tpm.run(POLICY_SECRET, List.of(Spec.TPM_RH_ENDORSEMENT, session), PASSWORD, unrestricted);
        List<Auth> auths = List.of(Auth.PASSWORD, Auth.policy(session));
        try {
            return tpm.run(ACTIVATE_CREDENTIAL, List.of(key, ek), auths, new Out().bytes(credential))
                    .parameters()
                    .sized();
        } catch (TpmException e) {
            if (e.isTemporary()) {
                throw e;
            }
            // One message for all codes, so that the sender does not learn how far decryption got.
            throw TpmEnrolment.cannotAnswer("the challenge was made for another TPM or key, or was altered");
        }
    }

    /** The handle of the certified EK. If it is not persistent, it lasts until the connection is closed. */
    private int loadEk() throws IOException {
        Bytes evidence = evidence();
        if (evidence.isEmpty()) {
            throw TpmEnrolment.cannotAnswer("it has no EK certificate");
        }
        return load(EkCertificate.of(evidence).leaf().getPublicKey())
                .orElseThrow(
                        () -> TpmEnrolment.cannotAnswer("its endorsement key differs from that in its certificate"));
    }

    /** Empty if the TPM's EK of that type is another key. */
    private OptionalInt load(PublicKey certified) throws IOException {
        EkType type = EkType.of(certified);
        byte[] expected = type.publicArea(certified).toArray();
        Bytes name = Bytes.wrap(new Out().bytes(expected).name());
        if (Commands.nameAt(tpm, type.usualHandle()).equals(Optional.of(name))) {
            return OptionalInt.of(type.usualHandle());
        }
        Bytes template = type.template(Bytes.wrap(read(type.nonceIndex())));
        Commands.Primary ek = Commands.createPrimary(tpm, Spec.TPM_RH_ENDORSEMENT, template.toArray());
        return Arrays.equals(ek.publicArea().rest(), expected) ? OptionalInt.of(ek.handle()) : OptionalInt.empty();
    }
}
