package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;

/** A message sent by a replica. */
public sealed interface ReplicaMessage extends Message
        permits PrePrepare,
                Prepare,
                Commit,
                Checkpoint,
                Status,
                ReqViewChange,
                ViewChange,
                NewView,
                Committed,
                FetchCommitted,
                FetchBatch,
                BatchBody,
                Results,
                ReqCheckpoint,
                FetchState,
                StatePart,
                Reply,
                ReadReply,
                ProofReply,
                BackupPart,
                AnswerPart,
                WatchReply,
                Stable,
                MinPrepare,
                MinCommit,
                MinViewChange,
                MinNewView,
                MinStatus,
                MinAccept,
                MinBegin,
                MinPast,
                MinStarts,
                FetchLog,
                Rejoin,
                Handover,
                CrossCheck,
                Stripe,
                Inspection {
    /** The sender: {@code i} in the papers. */
    ReplicaId replica();
}
