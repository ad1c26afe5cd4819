package dev.quorate.usig.tpm;

/** Constants of the TPM 2.0 Library specification, part 2. Response codes are in {@link TpmException}. */
final class Spec {
    static final int TPM_GENERATED_VALUE = 0xFF544347;

    static final int TPM_ST_NO_SESSIONS = 0x8001;
    static final int TPM_ST_SESSIONS = 0x8002;
    static final int TPM_ST_ATTEST_SESSION_AUDIT = 0x8016;

    static final int TPM_ALG_SHA256 = 0x000B;
    static final int TPM_ALG_NULL = 0x0010;
    static final int TPM_ALG_ECDSA = 0x0018;
    static final int TPM_ALG_ECC = 0x0023;
    static final int TPM_ECC_NIST_P256 = 0x0003;

    static final int TPM_RH_OWNER = 0x40000001;
    static final int TPM_RH_NULL = 0x40000007;
    static final int TPM_RS_PW = 0x40000009;
    static final int TPM_RH_ENDORSEMENT = 0x4000000B;

    // The top byte of a handle.
    static final int TPM_HT_NV_INDEX = 0x01;
    static final int TPM_HT_LOADED_SESSION = 0x02;
    static final int TPM_HT_SAVED_SESSION = 0x03;
    static final int TPM_HT_TRANSIENT = 0x80;
    static final int HR_SHIFT = 24;

    static final int TPM_SE_HMAC = 0x00;
    static final int TPM_SE_POLICY = 0x01;

    static final int TPM_CAP_HANDLES = 0x01;
    static final int TPM_CAP_TPM_PROPERTIES = 0x06;
    static final int TPM_PT_STARTUP_CLEAR = 0x201;
    static final int TPM_PT_HR_ACTIVE = 0x205;

    static final int TPMA_STARTUP_CLEAR_SHENABLE = 1 << 1;

    static final int TPM_EO_BITSET = 0x000A;
    static final int TPM_EO_BITCLEAR = 0x000B;

    static final int TPMA_SESSION_CONTINUESESSION = 0x01;
    static final int TPMA_SESSION_AUDIT = 0x80;

    static final int TPMA_OBJECT_FIXEDTPM = 1 << 1;
    static final int TPMA_OBJECT_FIXEDPARENT = 1 << 4;
    static final int TPMA_OBJECT_SENSITIVEDATAORIGIN = 1 << 5;
    static final int TPMA_OBJECT_USERWITHAUTH = 1 << 6;
    static final int TPMA_OBJECT_NODA = 1 << 10;
    static final int TPMA_OBJECT_RESTRICTED = 1 << 16;
    static final int TPMA_OBJECT_SIGN = 1 << 18;

    static final int TPMA_NV_AUTHWRITE = 1 << 2;
    static final int TPMA_NV_POLICYWRITE = 1 << 3;
    /** TPM_NT_COUNTER, at its place in TPMA_NV. */
    static final int TPMA_NV_COUNTER = 1 << 4;

    static final int TPMA_NV_WRITEALL = 1 << 12;
    static final int TPMA_NV_AUTHREAD = 1 << 18;
    static final int TPMA_NV_NO_DA = 1 << 25;
    static final int TPMA_NV_ORDERLY = 1 << 26;
    static final int TPMA_NV_WRITTEN = 1 << 29;

    private Spec() {}
}
