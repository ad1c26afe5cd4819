package dev.quorate.usig.tpm;

import java.io.IOException;
import java.nio.file.Path;

/** The TPM refused a command. The message says what to do. */
final class TpmException extends IOException {
    private static final long serialVersionUID = 1;

    static final int TPM_RC_HIERARCHY = 0x085;
    static final int TPM_RC_HANDLE = 0x08B;
    static final int TPM_RC_AUTH_FAIL = 0x08E;
    static final int TPM_RC_BAD_AUTH = 0x0A2;
    static final int TPM_RC_INITIALIZE = 0x100;
    static final int TPM_RC_FAILURE = 0x101;
    static final int TPM_RC_POLICY = 0x126;
    static final int TPM_RC_NV_UNINITIALIZED = 0x14A;
    static final int TPM_RC_NV_SPACE = 0x14B;
    static final int TPM_RC_NV_DEFINED = 0x14C;
    static final int TPM_RC_OBJECT_MEMORY = 0x902;
    static final int TPM_RC_SESSION_MEMORY = 0x903;
    static final int TPM_RC_MEMORY = 0x904;
    static final int TPM_RC_SESSION_HANDLES = 0x905;
    static final int TPM_RC_YIELDED = 0x908;
    static final int TPM_RC_TESTING = 0x90A;
    static final int TPM_RC_NV_RATE = 0x920;
    static final int TPM_RC_LOCKOUT = 0x921;
    static final int TPM_RC_RETRY = 0x922;
    static final int TPM_RC_NV_UNAVAILABLE = 0x923;

    /** Marks a code that also says which handle, session or parameter is at fault. */
    private static final int RC_FMT1 = 0x080;

    private static final int FMT1_ERROR = 0x03F;

    static final String BUSY =
            "Another program keeps sessions or objects in it. Find it with 'fuser -v /dev/tpm*' and stop it."
                    + " If none is left, one has left a saved session behind: run 'tpm2_flushcontext --saved-session', or restart the machine";

    static final String DISABLED =
            "Its owner or endorsement hierarchy is disabled. Enable both in the machine's firmware, and restart the machine";

    private final int code;

    /** The hierarchy is the command's first handle, or 0 if it has none. */
    TpmException(Path device, Command command, int hierarchy, int responseCode) {
        super("the TPM at %s refused %s with code 0x%x. %s"
                .formatted(device, command, responseCode, advice(withoutPosition(responseCode), hierarchy)));
        code = withoutPosition(responseCode);
    }

    /** The response code, without the number of the handle, session or parameter. */
    int code() {
        return code;
    }

    /** Whether the command was not executed, and may succeed later. */
    boolean isTemporary() {
        return switch (code) {
            case TPM_RC_YIELDED, TPM_RC_TESTING, TPM_RC_NV_RATE, TPM_RC_RETRY, TPM_RC_NV_UNAVAILABLE -> true;
            default -> lacksRoom();
        };
    }

    /** Whether the TPM has no space for another session or transient object. */
    boolean lacksRoom() {
        return code >= TPM_RC_OBJECT_MEMORY && code <= TPM_RC_SESSION_HANDLES;
    }

    private static int withoutPosition(int responseCode) {
        return (responseCode & RC_FMT1) == 0 ? responseCode : responseCode & (RC_FMT1 | FMT1_ERROR);
    }

    private static String advice(int code, int hierarchy) {
        return switch (code) {
            case TPM_RC_BAD_AUTH, TPM_RC_AUTH_FAIL -> passwordAdvice(hierarchy);
            case TPM_RC_HIERARCHY -> DISABLED;
            case TPM_RC_LOCKOUT ->
                "It is locked out after wrong passwords. Wait for its recovery time, or run"
                        + " 'tpm2_dictionarylockout --clear-lockout'";
            case TPM_RC_NV_SPACE ->
                "Its memory is full. Delete an unused USIG with 'kv usig remove', or list other indices and keys with"
                        + " 'tpm2_getcap handles-nv-index' and 'tpm2_getcap handles-persistent', and delete unused ones."
                        + " The counter 'orderly' also needs the TPM's scarce RAM: if that is full, use '--counter durable'";
            case TPM_RC_NV_DEFINED -> "Another program took the same handle at the same time. Try again";
            case TPM_RC_OBJECT_MEMORY, TPM_RC_SESSION_MEMORY, TPM_RC_MEMORY, TPM_RC_SESSION_HANDLES -> BUSY;
            case TPM_RC_NV_RATE ->
                "It limits its writes to prevent wear. Try again later. If it recurs, lower the rate with"
                        + " 'kv protocol DIR minbft --usig-setting maxUisPerSecond=RATE'";
            case TPM_RC_YIELDED, TPM_RC_TESTING, TPM_RC_RETRY, TPM_RC_NV_UNAVAILABLE -> "It is busy. Try again later";
            case TPM_RC_INITIALIZE ->
                "It has not been started. Run 'tpm2_startup --clear', or start swtpm with '--flags not-need-init,startup-clear'";
            case TPM_RC_FAILURE -> "It has failed. Restart the machine, and replace the TPM if that does not help";
            case TPM_RC_HANDLE, TPM_RC_POLICY ->
                "Another program may have changed the USIG's key or indices. Start the replica again, which checks them";
            default -> "Try again. If it fails again, look the code up with 'tpm2_rc_decode'";
        };
    }

    private static String passwordAdvice(int hierarchy) {
        return switch (hierarchy) {
            case Spec.TPM_RH_OWNER ->
                "Its owner hierarchy has a password. Remove it with 'tpm2_changeauth -c owner -p PASSWORD'. You can set it"
                        + " again once the USIG is created or removed";
            case Spec.TPM_RH_ENDORSEMENT ->
                "Its endorsement hierarchy has a password, and a USIG needs that hierarchy for each identifier. Remove the"
                        + " password with 'tpm2_changeauth -c endorsement -p PASSWORD'";
            default -> "A key or an index has a password. Remove it with 'tpm2_changeauth'";
        };
    }
}
