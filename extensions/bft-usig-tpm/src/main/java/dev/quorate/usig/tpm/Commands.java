package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.tpm.Tpm.Auth;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands that a USIG needs, with typed parameters. Indices authorize their own reads and writes. */
final class Commands {
    private static final List<Auth> PASSWORD = List.of(Auth.PASSWORD);

    /** A transient object, with its TPMT_PUBLIC. */
    record Primary(int handle, In publicArea) {}

    private Commands() {}

    /** Starts an unbound, unsalted session of a TPM_SE type. */
    static int startAuthSession(Tpm tpm, int type) throws IOException {
        Out parameters = new Out()
                .sized(new byte[Tpm.NONCE_BYTES])
                .empty() // encryptedSalt
                .u8(type)
                .u16(Spec.TPM_ALG_NULL) // symmetric
                .u16(Spec.TPM_ALG_SHA256);
        return tpm.run(Command.START_AUTH_SESSION, List.of(Spec.TPM_RH_NULL, Spec.TPM_RH_NULL), List.of(), parameters)
                .handle();
    }

    static Primary createPrimary(Tpm tpm, int hierarchy, byte[] template) throws IOException {
        Out parameters = new Out()
                .sized(new Out().empty().empty().toArray()) // inSensitive: no password, no data
                .sized(template)
                .empty() // outsideInfo
                .u32(0); // creationPCR
        Tpm.Answer answer = tpm.run(Command.CREATE_PRIMARY, List.of(hierarchy), PASSWORD, parameters);
        return new Primary(
                answer.handle(), new In(answer.parameters().sized(), "the new key of the TPM at " + tpm.device()));
    }

    /** Makes a transient object persistent, or deletes a persistent one if both handles are the same. */
    static void evictControl(Tpm tpm, int object, int persistent) throws IOException {
        tpm.run(Command.EVICT_CONTROL, List.of(Spec.TPM_RH_OWNER, object), PASSWORD, new Out().u32(persistent))
                .parameters()
                .end();
    }

    /** The name of the object or index at a handle, from TPM2_ReadPublic or TPM2_NV_ReadPublic; empty if there is none. */
    static Optional<Bytes> nameAt(Tpm tpm, int handle) throws IOException {
        Command command =
                handle >>> Spec.HR_SHIFT == Spec.TPM_HT_NV_INDEX ? Command.NV_READ_PUBLIC : Command.READ_PUBLIC;
        try {
            In in = tpm.run(command, List.of(handle), List.of(), new Out()).parameters();
            in.sized(); // the public area
            return Optional.of(Bytes.wrap(in.sized()));
        } catch (TpmException e) {
            if (e.code() != TpmException.TPM_RC_HANDLE) {
                throw e;
            }
            if (command.equals(Command.READ_PUBLIC) && !isOwnerEnabled(tpm)) {
                throw new IOException("the TPM at " + tpm.device() + " hides its keys. " + TpmException.DISABLED, e);
            }
            return Optional.empty();
        }
    }

    /** While the owner hierarchy is disabled, the TPM answers as if its keys did not exist. */
    private static boolean isOwnerEnabled(Tpm tpm) throws IOException {
        Out query = new Out()
                .u32(Spec.TPM_CAP_TPM_PROPERTIES)
                .u32(Spec.TPM_PT_STARTUP_CLEAR)
                .u32(1);
        In in = tpm.run(Command.GET_CAPABILITY, List.of(), List.of(), query).parameters();
        in.u8(); // moreData
        in.expect(new Out()
                .u32(Spec.TPM_CAP_TPM_PROPERTIES)
                .u32(1)
                .u32(Spec.TPM_PT_STARTUP_CLEAR)
                .toArray());
        return (in.u32() & Spec.TPMA_STARTUP_CLEAR_SHENABLE) != 0;
    }

    static void nvDefineSpace(Tpm tpm, byte[] nvPublic) throws IOException {
        tpm.run(
                        Command.NV_DEFINE_SPACE,
                        List.of(Spec.TPM_RH_OWNER),
                        PASSWORD,
                        new Out().empty().sized(nvPublic))
                .parameters()
                .end();
    }

    static void nvUndefineSpace(Tpm tpm, int index) throws IOException {
        tpm.run(Command.NV_UNDEFINE_SPACE, List.of(Spec.TPM_RH_OWNER, index), PASSWORD, new Out())
                .parameters()
                .end();
    }

    static void nvIncrement(Tpm tpm, int index) throws IOException {
        tpm.run(Command.NV_INCREMENT, List.of(index, index), PASSWORD, new Out())
                .parameters()
                .end();
    }

    static void nvWrite(Tpm tpm, int index, Auth auth, byte[] data) throws IOException {
        tpm.run(
                        Command.NV_WRITE,
                        List.of(index, index),
                        List.of(auth),
                        new Out().sized(data).u16(0))
                .parameters()
                .end();
    }

    /** Reads the first {@code size} bytes of an index, in an audit session if one is given. */
    static byte[] nvRead(Tpm tpm, int index, int size, Auth... audit) throws IOException {
        List<Auth> auths = Stream.concat(PASSWORD.stream(), Stream.of(audit)).toList();
        In in = tpm.run(
                        Command.NV_READ,
                        List.of(index, index),
                        auths,
                        new Out().u16(size).u16(0))
                .parameters();
        byte[] data = in.sized();
        in.require(data.length == size, "its size differs from the requested one");
        in.end();
        return data;
    }

    /** Reads a counter index. */
    static long nvReadCounter(Tpm tpm, int index, Auth... audit) throws IOException {
        return ByteBuffer.wrap(nvRead(tpm, index, Long.BYTES, audit)).getLong();
    }

    /** Has a policy session compare the bytes at an offset of an index with an operand, by a TPM_EO operation. */
    static void policyNv(Tpm tpm, int index, int session, byte[] operand, int offset, int operation)
            throws IOException {
        Out parameters = new Out().sized(operand).u16(offset).u16(operation);
        tpm.run(Command.POLICY_NV, List.of(index, index, session), PASSWORD, parameters)
                .parameters()
                .end();
    }

    /** The TPMS_ATTEST of an audit session, followed by r and s of its ECDSA signature. */
    static byte[] getSessionAuditDigest(Tpm tpm, int key, int session) throws IOException {
        In in = tpm.run(
                        Command.GET_SESSION_AUDIT_DIGEST,
                        List.of(Spec.TPM_RH_ENDORSEMENT, key, session),
                        List.of(Auth.PASSWORD, Auth.PASSWORD),
                        new Out().empty().u16(Spec.TPM_ALG_NULL)) // no qualifyingData, the key's own scheme
                .parameters();
        Out signed = new Out().bytes(in.sized());
        in.expect(new Out().u16(Spec.TPM_ALG_ECDSA).u16(Spec.TPM_ALG_SHA256).toArray());
        signed.bytes(in.number(SigningKey.NUMBER_BYTES)).bytes(in.number(SigningKey.NUMBER_BYTES));
        in.end();
        return signed.toArray();
    }
}
