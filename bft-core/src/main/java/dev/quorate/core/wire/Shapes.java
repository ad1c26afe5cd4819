package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireShape.Kind.BOOL;
import static dev.quorate.core.wire.WireShape.Kind.BYTES;
import static dev.quorate.core.wire.WireShape.Kind.PACKED_UINT32;
import static dev.quorate.core.wire.WireShape.Kind.PACKED_UINT64;
import static dev.quorate.core.wire.WireShape.Kind.REPEATED_BYTES;
import static dev.quorate.core.wire.WireShape.Kind.UINT32;
import static dev.quorate.core.wire.WireShape.Kind.UINT64;

import dev.quorate.core.message.MessageType;

/** The shapes of everything in {@code quorate.proto}; a test compares them with the schema. */
final class Shapes {
    static final WireShape ENVELOPE = new WireShape(BYTES, UINT32, UINT32, UINT64, BYTES, BYTES, BYTES);
    static final WireShape BATCH = new WireShape(UINT64, BYTES, BYTES, REPEATED_BYTES, UINT32);

    private static final WireShape REQUEST = new WireShape(UINT64, UINT64, BYTES, UINT32, UINT32, UINT64);
    private static final WireShape READ = new WireShape(UINT64, UINT64, BYTES, UINT64);
    private static final WireShape REPLY =
            new WireShape(UINT64, UINT32, UINT64, UINT64, UINT32, BYTES, BYTES, BYTES, UINT64);
    private static final WireShape READ_REPLY =
            new WireShape(UINT32, UINT64, UINT64, UINT64, UINT32, BYTES, BYTES, UINT32);
    private static final WireShape FETCH_PROOF = new WireShape(UINT64, UINT64, BYTES, BYTES, UINT32, UINT64, UINT64);
    private static final WireShape PROOF_REPLY = new WireShape(UINT32, UINT64, UINT64, UINT32, BYTES);
    private static final WireShape FETCH_ANSWER =
            new WireShape(UINT64, UINT64, UINT32, BYTES, UINT32, UINT32, UINT32, UINT32);
    private static final WireShape ANSWER_PART =
            new WireShape(UINT32, UINT64, UINT64, UINT32, BYTES, UINT32, UINT32, BYTES);
    private static final WireShape FETCH_BACKUP = new WireShape(UINT64, UINT64, UINT32, UINT64, UINT32, BYTES);
    private static final WireShape BACKUP_PART = new WireShape(UINT32, UINT64, UINT64, BOOL, BYTES, REPEATED_BYTES);
    private static final WireShape WATCH = new WireShape(UINT64, UINT64, UINT32, BYTES, BYTES, UINT64);
    private static final WireShape WATCH_REPLY =
            new WireShape(UINT32, UINT64, UINT64, UINT32, UINT64, UINT64, UINT64, BYTES);
    static final WireShape VOTE = new WireShape(UINT64, UINT64, BYTES);
    static final WireShape CHECKPOINT = new WireShape(UINT64, BYTES, REPEATED_BYTES, BYTES);
    static final WireShape STREAM_POSITION = new WireShape(UINT64, UINT64, BYTES);
    static final WireShape SIGNED_CHECKPOINT = new WireShape(UINT32, BYTES, BYTES);
    static final WireShape REFERENCE = new WireShape(UINT32, UINT64);
    private static final WireShape MIN_PREPARE = new WireShape(UINT64, UINT64, BYTES, UINT64);
    private static final WireShape MIN_COMMIT = new WireShape(UINT64, UINT64, BYTES, UINT64, BYTES);
    private static final WireShape MIN_VIEW_CHANGE = new WireShape(UINT64);
    private static final WireShape MIN_NEW_VIEW = new WireShape(UINT64, UINT64, REPEATED_BYTES);
    private static final WireShape MIN_ACCEPT = new WireShape(UINT64, BYTES);
    private static final WireShape MIN_BEGIN = new WireShape(UINT64, UINT64, BYTES, REPEATED_BYTES, UINT64);
    private static final WireShape MIN_PAST = new WireShape(BYTES);
    private static final WireShape MIN_STATUS = new WireShape(UINT64, BOOL, UINT64, UINT64, PACKED_UINT64);
    private static final WireShape FETCH_LOG = new WireShape(UINT32, UINT64);
    private static final WireShape STATUS = new WireShape(UINT64, BOOL, UINT64, UINT64);
    private static final WireShape INSPECT = new WireShape(UINT64, BOOL);
    private static final WireShape INSPECTION = new WireShape(
            UINT64,
            UINT64,
            UINT32,
            UINT64,
            UINT64,
            UINT64,
            UINT32,
            PACKED_UINT32,
            UINT32,
            UINT64,
            UINT64,
            UINT64,
            UINT32,
            PACKED_UINT32,
            PACKED_UINT64);

    static final WireShape SIGNATURE = new WireShape(UINT32, BYTES);
    static final WireShape STABLE_CERTIFICATE = new WireShape(REPEATED_BYTES);
    private static final WireShape HANDOVER = new WireShape(BYTES, BYTES);
    static final WireShape PREPARED_CERTIFICATE = new WireShape(BYTES, BYTES, REPEATED_BYTES);
    static final WireShape VIEW_CHANGE = new WireShape(UINT64, BYTES, REPEATED_BYTES);
    static final WireShape SIGNED_VIEW_CHANGE = new WireShape(UINT32, BYTES, BYTES);
    static final WireShape PROPOSAL = new WireShape(BYTES, BYTES);

    private static final WireShape COMPLAINT = new WireShape(UINT64, UINT64, UINT64, UINT64);
    private static final WireShape CROSS_CHECK = new WireShape(
            PACKED_UINT32, UINT64, PACKED_UINT32, UINT64, PACKED_UINT32, PACKED_UINT32, PACKED_UINT32, UINT64, UINT64);
    private static final WireShape ONE_NUMBER = new WireShape(UINT64);
    private static final WireShape REJOIN = new WireShape(UINT64, UINT64, BYTES, BYTES);
    private static final WireShape NEW_VIEW = new WireShape(UINT64, REPEATED_BYTES, UINT64, REPEATED_BYTES);
    private static final WireShape FETCH_COMMITTED = new WireShape(UINT64);
    private static final WireShape COMMITTED = new WireShape(UINT64, REPEATED_BYTES);
    private static final WireShape FETCH_STATE = new WireShape(UINT64, UINT32, BYTES);
    private static final WireShape STATE_PART = new WireShape(UINT64, UINT32, BYTES, BYTES);
    private static final WireShape BATCH_REFERENCE = new WireShape(UINT64, BYTES);

    private static final WireShape STRIPE = new WireShape(UINT64, UINT64, UINT32, UINT32, BYTES);

    private Shapes() {}

    /** The shape of the payload of that type of message. */
    static WireShape payload(MessageType type) {
        return switch (type) {
            case REQUEST -> REQUEST;
            case READ -> READ;
            case REPLY -> REPLY;
            case READ_REPLY -> READ_REPLY;
            case FETCH_PROOF -> FETCH_PROOF;
            case PROOF_REPLY -> PROOF_REPLY;
            case FETCH_ANSWER -> FETCH_ANSWER;
            case ANSWER_PART -> ANSWER_PART;
            case FETCH_BACKUP -> FETCH_BACKUP;
            case BACKUP_PART -> BACKUP_PART;
            case WATCH -> WATCH;
            case WATCH_REPLY -> WATCH_REPLY;
            case PRE_PREPARE, PREPARE, COMMIT -> VOTE;
            case CHECKPOINT -> CHECKPOINT;
            case STATUS -> STATUS;
            case COMPLAINT -> COMPLAINT;
            case CROSS_CHECK -> CROSS_CHECK;
            case INSPECT -> INSPECT;
            case INSPECTION -> INSPECTION;
            case REQ_VIEW_CHANGE, REQ_CHECKPOINT -> ONE_NUMBER;
            case VIEW_CHANGE -> VIEW_CHANGE;
            case NEW_VIEW -> NEW_VIEW;
            case FETCH_COMMITTED -> FETCH_COMMITTED;
            case COMMITTED -> COMMITTED;
            case FETCH_STATE -> FETCH_STATE;
            case STATE_PART -> STATE_PART;
            case FETCH_BATCH, BATCH_BODY, RESULTS -> BATCH_REFERENCE;
            case STABLE, MIN_STARTS -> STABLE_CERTIFICATE;
            case HANDOVER -> HANDOVER;
            case MIN_PREPARE -> MIN_PREPARE;
            case MIN_COMMIT -> MIN_COMMIT;
            case MIN_VIEW_CHANGE -> MIN_VIEW_CHANGE;
            case MIN_NEW_VIEW -> MIN_NEW_VIEW;
            case MIN_ACCEPT -> MIN_ACCEPT;
            case MIN_BEGIN -> MIN_BEGIN;
            case MIN_PAST -> MIN_PAST;
            case MIN_STATUS -> MIN_STATUS;
            case FETCH_LOG -> FETCH_LOG;
            case REJOIN -> REJOIN;
            case STRIPE -> STRIPE;
        };
    }
}
