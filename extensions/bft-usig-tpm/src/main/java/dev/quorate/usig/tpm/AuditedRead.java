package dev.quorate.usig.tpm;

import java.util.List;

/** A command whose answer a certificate covers. */
enum AuditedRead {
    /** TPM2_NV_Read of the whole counter. */
    COUNTER,
    /** TPM2_GetCapability of the number of active sessions. If the audit session is the only one, no permit exists. */
    SESSIONS,
    /** TPM2_NV_Read of the frozen slot. */
    SLOT;

    /**
     * What a certificate covers, in order. The reads of the counter show that it stood still in between.
     *
     * <p>The first read is doubled because an audit covers an encrypted answer as ciphertext. Root could repeat a single first
     * read until its ciphertext is a value that the counter can still reach. Two equal ciphertexts take 2^64 attempts.
     */
    static final List<AuditedRead> CERTIFIED = List.of(COUNTER, COUNTER, SESSIONS, SLOT, COUNTER);

    /** The parameters of {@link #SESSIONS}. */
    static Out sessionsQuery() {
        return new Out()
                .u32(Spec.TPM_CAP_TPM_PROPERTIES)
                .u32(Spec.TPM_PT_HR_ACTIVE)
                .u32(1);
    }

    /** The answer to {@link #SESSIONS} up to the number itself: moreData, and a list of one property. */
    static Out sessionsAnswer() {
        return new Out().u8(1).u32(Spec.TPM_CAP_TPM_PROPERTIES).u32(1).u32(Spec.TPM_PT_HR_ACTIVE);
    }
}
