package dev.quorate.usig.tpm;

/**
 * A command of the TPM 2.0 Library specification, part 3.
 *
 * @param name without the prefix {@code TPM2_}
 * @param code its TPM_CC
 * @param returnsHandle whether its answer has the handle of a new session or transient object
 */
record Command(String name, int code, boolean returnsHandle) {
    static final Command EVICT_CONTROL = new Command("EvictControl", 0x120, false);
    static final Command NV_UNDEFINE_SPACE = new Command("NV_UndefineSpace", 0x122, false);
    static final Command NV_DEFINE_SPACE = new Command("NV_DefineSpace", 0x12A, false);
    static final Command CREATE_PRIMARY = new Command("CreatePrimary", 0x131, true);
    static final Command NV_INCREMENT = new Command("NV_Increment", 0x134, false);
    static final Command NV_WRITE = new Command("NV_Write", 0x137, false);
    static final Command POLICY_NV = new Command("PolicyNV", 0x149, false);
    static final Command GET_SESSION_AUDIT_DIGEST = new Command("GetSessionAuditDigest", 0x14D, false);
    static final Command NV_READ = new Command("NV_Read", 0x14E, false);
    static final Command FLUSH_CONTEXT = new Command("FlushContext", 0x165, false);
    static final Command NV_READ_PUBLIC = new Command("NV_ReadPublic", 0x169, false);
    static final Command READ_PUBLIC = new Command("ReadPublic", 0x173, false);
    static final Command START_AUTH_SESSION = new Command("StartAuthSession", 0x176, true);
    static final Command GET_CAPABILITY = new Command("GetCapability", 0x17A, false);

    @Override
    public String toString() {
        return "TPM2_" + name;
    }
}
