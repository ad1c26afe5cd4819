package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.CertifiedBytes;
import java.util.Arrays;
import java.util.List;

/**
 * A USIG's objects in its TPM: a key, a counter, and two slots for {@link CertifiedBytes} at the handles after the counter's.
 *
 * <p>The slot for a value of the counter is chosen by the value's parity. Only a <i>permit</i> can write it: a policy session in
 * which TPM2_PolicyNV found that the counter had the other parity. So an increment freezes the slot that was just written.
 *
 * <p>The counter's policy is a hash of the key's name, and the slots' policies cover the counter's name. So no two USIGs have
 * indices of the same name, and each can recognize its own. No session can satisfy the counter's policy.
 *
 * @param counter the handle of the counter
 */
record Layout(SigningKey key, Mode mode, int counter) {
    static final int INDICES = 3;
    /** The offset of the counter's lowest byte. */
    static final int PARITY_OFFSET = Long.BYTES - 1;

    /** Throws {@link IllegalArgumentException} unless all handles are those of ordinary indices. */
    Layout {
        if (counter >>> Spec.HR_SHIFT != Spec.TPM_HT_NV_INDEX
                || (counter + INDICES - 1) >>> Spec.HR_SHIFT != Spec.TPM_HT_NV_INDEX) {
            throw new IllegalArgumentException("0x%08x is not the first of three NV indices".formatted(counter));
        }
    }

    List<Integer> indices() {
        return List.of(counter, slot(0), slot(1));
    }

    /** The handle of the slot that is frozen while the counter has this value. */
    int slot(long value) {
        return counter + 1 + (int) (value & 1);
    }

    static byte[] parityMask() {
        return new byte[] {1};
    }

    /** The comparison with {@link #parityMask} that permits writing the slot of this value. */
    static int permitOperation(long value) {
        return (value & 1) == 0 ? Spec.TPM_EO_BITSET : Spec.TPM_EO_BITCLEAR;
    }

    /** The TPMS_NV_PUBLIC that defines one of the {@link #indices}. */
    byte[] definition(int index) {
        return nvPublic(index, 0).toArray();
    }

    /** The name of an index after its first write. It covers handle, attributes and policy. */
    byte[] name(int index) {
        return nvPublic(index, Spec.TPMA_NV_WRITTEN).name();
    }

    /** Whether this is the name of the index, written or not. */
    boolean isNameOf(int index, Bytes name) {
        return Arrays.equals(name.toArray(), name(index))
                || Arrays.equals(name.toArray(), nvPublic(index, 0).name());
    }

    private Out nvPublic(int index, int written) {
        int common = Spec.TPMA_NV_AUTHREAD
                | Spec.TPMA_NV_NO_DA
                | written
                | (mode == Mode.ORDERLY ? Spec.TPMA_NV_ORDERLY : 0);
        Out out = new Out().u32(index).u16(Spec.TPM_ALG_SHA256);
        if (index == counter) {
            return out.u32(common | Spec.TPMA_NV_AUTHWRITE | Spec.TPMA_NV_COUNTER)
                    .sized(new Out().bytes(key.name()).sha256())
                    .u16(Long.BYTES);
        }
        return out.u32(common | Spec.TPMA_NV_POLICYWRITE | Spec.TPMA_NV_WRITEALL)
                .sized(permitPolicy(index - slot(0)))
                .u16(CertifiedBytes.LENGTH);
    }

    /** The digest of a new policy session after TPM2_PolicyNV. */
    private byte[] permitPolicy(long value) {
        byte[] arguments = new Out()
                .bytes(parityMask())
                .u16(PARITY_OFFSET)
                .u16(permitOperation(value))
                .sha256();
        return new Out()
                .bytes(new byte[Digest.LENGTH])
                .u32(Command.POLICY_NV.code())
                .bytes(arguments)
                .bytes(name(counter))
                .sha256();
    }
}
