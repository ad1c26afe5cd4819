package dev.quorate.core.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.Obstacle;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Status;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.wire.proto.Wire;
import dev.quorate.crypto.Digest;
import java.util.List;

/** Messages to payloads. The sender is not part of a payload: the envelope has it, and the signature covers it. */
final class PayloadWriter {
    private PayloadWriter() {}

    static MessageLite payloadOf(Message message) {
        return switch (message.type()) {
            case REQUEST -> write((Request) message);
            case PRE_PREPARE -> write((PrePrepare) message);
            case PREPARE -> write((Prepare) message);
            case COMMIT -> write((Commit) message);
            case FETCH_PROOF -> ProofCodec.write((FetchProof) message);
            case FETCH_ANSWER -> AnswerCodec.write((FetchAnswer) message);
            case ANSWER_PART -> AnswerCodec.write((AnswerPart) message);
            case FETCH_BACKUP -> BackupCodec.write((FetchBackup) message);
            case BACKUP_PART -> BackupCodec.write((BackupPart) message);
            case PROOF_REPLY -> ProofCodec.write((ProofReply) message);
            case WATCH -> WatchCodec.write((Watch) message);
            case WATCH_REPLY -> WatchCodec.write((WatchReply) message);
            case CHECKPOINT -> CertificateCodec.write((Checkpoint) message);
            case STABLE -> CertificateCodec.write(((Stable) message).certificate());
            case HANDOVER -> CertificateCodec.write((Handover) message);
            case MIN_PREPARE -> MinCodec.write((MinPrepare) message);
            case MIN_COMMIT -> MinCodec.write((MinCommit) message);
            case MIN_VIEW_CHANGE -> MinCodec.write((MinViewChange) message);
            case MIN_NEW_VIEW -> MinCodec.write((MinNewView) message);
            case MIN_ACCEPT -> MinCodec.write((MinAccept) message);
            case MIN_BEGIN -> MinCodec.write((MinBegin) message);
            case MIN_STARTS -> CertificateCodec.write(((MinStarts) message).certificate());
            case MIN_PAST -> MinCodec.write((MinPast) message);
            case MIN_STATUS -> MinCodec.write((MinStatus) message);
            case FETCH_LOG -> MinCodec.write((FetchLog) message);
            case STATUS -> write((Status) message);
            case REQ_VIEW_CHANGE -> write((ReqViewChange) message);
            case REJOIN -> write((Rejoin) message);
            case VIEW_CHANGE -> CertificateCodec.write((ViewChange) message);
            case NEW_VIEW -> CertificateCodec.write((NewView) message);
            case COMMITTED -> write((Committed) message);
            case FETCH_COMMITTED -> write((FetchCommitted) message);
            case RESULTS -> write((Results) message);
            case STRIPE -> StripeCodec.write((Stripe) message);
            case REQ_CHECKPOINT -> write((ReqCheckpoint) message);
            case FETCH_BATCH -> write((FetchBatch) message);
            case FETCH_STATE -> write((FetchState) message);
            case STATE_PART -> write((StatePart) message);
            case BATCH_BODY -> write((BatchBody) message);
            case REPLY -> write((Reply) message);
            case READ -> write((Read) message);
            case READ_REPLY -> write((ReadReply) message);
            case COMPLAINT -> write((Complaint) message);
            case CROSS_CHECK -> write((CrossCheck) message);
            case INSPECT -> write((Inspect) message);
            case INSPECTION -> write((Inspection) message);
        };
    }

    private static MessageLite write(Request request) {
        return Wire.Request.newBuilder()
                .setSession(request.id().session())
                .setNumber(request.id().number())
                .setOperation(MessageCodec.share(request.operation()))
                .setKind(MessageCodec.kindOf(request))
                .setSpan(request.span())
                .setDeadline(request.deadline())
                .build();
    }

    private static MessageLite write(PrePrepare prePrepare) {
        return vote(prePrepare.view(), prePrepare.sequenceNumber(), prePrepare.digest());
    }

    private static MessageLite write(Prepare prepare) {
        return vote(prepare.view(), prepare.sequenceNumber(), prepare.digest());
    }

    private static MessageLite write(Commit commit) {
        return vote(commit.view(), commit.sequenceNumber(), commit.digest());
    }

    private static MessageLite vote(View view, SequenceNumber sequenceNumber, Digest digest) {
        return Wire.Vote.newBuilder()
                .setView(view.number())
                .setSequenceNumber(sequenceNumber.value())
                .setDigest(MessageCodec.share(digest))
                .build();
    }

    private static MessageLite write(Status status) {
        return Wire.Status.newBuilder()
                .setView(status.view().number())
                .setWaiting(status.waiting())
                .setStable(status.stable().value())
                .setExecuted(status.executed().value())
                .build();
    }

    private static MessageLite write(ReqViewChange reqViewChange) {
        return Wire.ReqViewChange.newBuilder()
                .setView(reqViewChange.view().number())
                .build();
    }

    private static MessageLite write(Rejoin rejoin) {
        return Wire.Rejoin.newBuilder()
                .setIncarnation(rejoin.incarnation())
                .setReplaces(rejoin.replaces())
                .setNonce(MessageCodec.share(rejoin.nonce()))
                .setUsig(MessageCodec.share(rejoin.usig()))
                .build();
    }

    private static MessageLite write(Committed committed) {
        Wire.Committed.Builder wire =
                Wire.Committed.newBuilder().setFrom(committed.from().value());
        committed.digests().forEach(digest -> wire.addDigests(MessageCodec.share(digest)));
        return wire.build();
    }

    private static MessageLite write(FetchCommitted fetchCommitted) {
        return Wire.FetchCommitted.newBuilder()
                .setAfter(fetchCommitted.after().value())
                .build();
    }

    private static MessageLite write(Results results) {
        return Wire.Results.newBuilder()
                .setSequenceNumber(results.sequenceNumber().value())
                .setDigest(MessageCodec.share(results.digest()))
                .build();
    }

    private static MessageLite write(ReqCheckpoint reqCheckpoint) {
        return Wire.ReqCheckpoint.newBuilder()
                .setSequenceNumber(reqCheckpoint.sequenceNumber().value())
                .build();
    }

    private static MessageLite write(FetchBatch fetchBatch) {
        return Wire.FetchBatch.newBuilder()
                .setSequenceNumber(fetchBatch.sequenceNumber().value())
                .setDigest(MessageCodec.share(fetchBatch.digest()))
                .build();
    }

    private static MessageLite write(FetchState fetchState) {
        return Wire.FetchState.newBuilder()
                .setSequenceNumber(fetchState.sequenceNumber().value())
                .setPart(fetchState.part())
                .setNodes(MessageCodec.share(NodeId.join(fetchState.nodes())))
                .build();
    }

    private static MessageLite write(StatePart statePart) {
        return Wire.StatePart.newBuilder()
                .setSequenceNumber(statePart.sequenceNumber().value())
                .setPart(statePart.part())
                .setContent(MessageCodec.share(statePart.content()))
                .setNodes(MessageCodec.share(NodeId.join(statePart.nodes())))
                .build();
    }

    private static MessageLite write(BatchBody batchBody) {
        return Wire.BatchBody.newBuilder()
                .setSequenceNumber(batchBody.sequenceNumber().value())
                .setDigest(MessageCodec.share(batchBody.batch().digest()))
                .build();
    }

    private static MessageLite write(Reply reply) {
        return Wire.Reply.newBuilder()
                .setView(reply.view().number())
                .setClient(reply.request().client().value())
                .setSession(reply.request().session())
                .setNumber(reply.request().number())
                .setOutcome(outcome(reply.answer()))
                .setValue(MessageCodec.share(reply.answer().value()))
                .setDigest(digest(reply.answer()))
                .setSignature(MessageCodec.share(reply.signature()))
                .setWrites(reply.answer().writes())
                .build();
    }

    private static MessageLite write(Read read) {
        return Wire.Read.newBuilder()
                .setSession(read.id().session())
                .setNumber(read.id().number())
                .setOperation(MessageCodec.share(read.operation()))
                .setAfter(read.after())
                .build();
    }

    private static MessageLite write(ReadReply reply) {
        return Wire.ReadReply.newBuilder()
                .setClient(reply.read().client().value())
                .setSession(reply.read().session())
                .setNumber(reply.read().number())
                .setStamp(reply.stamp().value())
                .setObstacle(reply.obstacle().map(Obstacle::code).orElse(0))
                .setOutcome(outcome(reply.answer()))
                .setValue(MessageCodec.share(reply.answer().value()))
                .setDigest(digest(reply.answer()))
                .build();
    }

    private static MessageLite write(Complaint complaint) {
        return Wire.Complaint.newBuilder()
                .setLateMillis(complaint.lateMillis())
                .setBytes(complaint.bytes())
                .setCallMillis(complaint.callMillis())
                .setEarlierMillis(complaint.earlierMillis())
                .build();
    }

    private static MessageLite write(CrossCheck check) {
        return Wire.CrossCheck.newBuilder()
                .addAllDeclarations(check.declarations())
                .setFirst(check.first().value())
                .addAllBatches(check.batches())
                .setDiffering(check.differing().value())
                .addAllCalls(check.calls())
                .addAllWrites(check.writes())
                .addAllUnheard(check.unheard())
                .setClockMillis(check.clock().millis())
                .setBehindMillis(check.clock().behindMillis())
                .build();
    }

    private static MessageLite write(Inspect inspect) {
        return Wire.Inspect.newBuilder()
                .setNonce(inspect.nonce())
                .setFigures(inspect.figures())
                .build();
    }

    private static MessageLite write(Inspection inspection) {
        ReplicaStatus status = inspection.status();
        Wire.Inspection.Builder wire = Wire.Inspection.newBuilder()
                .setNonce(inspection.nonce())
                .setView(status.view().number())
                .setPrimary(status.primary().value())
                .setOrdered(status.ordered().value())
                .setExecuted(status.executed().value())
                .setStable(status.stable().value())
                .setPendingRequests(status.pendingRequests())
                .setConnectedClients(status.connectedClients())
                .setRejectedMessages(status.rejectedMessages())
                .addAllFigures(inspection.figures() ? StatusFigures.encode(status) : List.of())
                .setSurplusMessages(status.surplusMessages())
                .setRejoining(status.rejoining().map(at -> at.value() + 1).orElse(0L))
                .setDurability(status.durability().map(PayloadWriter::code).orElse(0));
        for (ReplicaId connected : status.connectedReplicas()) {
            wire.addConnectedReplicas(connected.value());
        }
        for (ReplicaId faulty : status.faulty()) {
            wire.addFaulty(faulty.value());
        }
        return wire.build();
    }

    private static int outcome(Answer answer) {
        return answer.whole().map(result -> result.outcome().code()).orElse(0);
    }

    private static ByteString digest(Answer answer) {
        return answer.whole().isPresent() ? ByteString.EMPTY : MessageCodec.share(answer.digest());
    }

    private static int code(Durability durability) {
        return switch (durability) {
            case MEMORY -> 1;
            case ASYNC -> 2;
            case SYNC -> 3;
        };
    }
}
