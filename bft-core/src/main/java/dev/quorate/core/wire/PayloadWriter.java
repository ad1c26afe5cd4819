package dev.quorate.core.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.message.MessageVisitor;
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
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.wire.proto.Wire;
import dev.quorate.crypto.Digest;
import java.util.List;

/** Messages to payloads. The sender is not part of a payload: the envelope has it, and the signature covers it. */
final class PayloadWriter implements MessageVisitor<MessageLite> {
    @Override
    public MessageLite visit(Request request) {
        return Wire.Request.newBuilder()
                .setSession(request.id().session())
                .setNumber(request.id().number())
                .setOperation(MessageCodec.share(request.operation()))
                .setKind(request.kind().code())
                .build();
    }

    @Override
    public MessageLite visit(PrePrepare prePrepare) {
        return vote(prePrepare.view(), prePrepare.sequenceNumber(), prePrepare.digest());
    }

    @Override
    public MessageLite visit(Prepare prepare) {
        return vote(prepare.view(), prepare.sequenceNumber(), prepare.digest());
    }

    @Override
    public MessageLite visit(Commit commit) {
        return vote(commit.view(), commit.sequenceNumber(), commit.digest());
    }

    private static MessageLite vote(View view, SequenceNumber sequenceNumber, Digest digest) {
        return Wire.Vote.newBuilder()
                .setView(view.number())
                .setSequenceNumber(sequenceNumber.value())
                .setDigest(MessageCodec.share(digest))
                .build();
    }

    @Override
    public MessageLite visit(FetchProof fetch) {
        return ProofCodec.write(fetch);
    }

    @Override
    public MessageLite visit(FetchBackup fetch) {
        return BackupCodec.write(fetch);
    }

    @Override
    public MessageLite visit(BackupPart part) {
        return BackupCodec.write(part);
    }

    @Override
    public MessageLite visit(ProofReply reply) {
        return ProofCodec.write(reply);
    }

    @Override
    public MessageLite visit(Watch watch) {
        return WatchCodec.write(watch);
    }

    @Override
    public MessageLite visit(WatchReply reply) {
        return WatchCodec.write(reply);
    }

    @Override
    public MessageLite visit(Checkpoint checkpoint) {
        return CertificateCodec.write(checkpoint);
    }

    @Override
    public MessageLite visit(Stable stable) {
        return CertificateCodec.write(stable.certificate());
    }

    @Override
    public MessageLite visit(Handover handover) {
        return CertificateCodec.write(handover);
    }

    @Override
    public MessageLite visit(MinPrepare prepare) {
        return MinCodec.write(prepare);
    }

    @Override
    public MessageLite visit(MinCommit commit) {
        return MinCodec.write(commit);
    }

    @Override
    public MessageLite visit(MinViewChange viewChange) {
        return MinCodec.write(viewChange);
    }

    @Override
    public MessageLite visit(MinNewView newView) {
        return MinCodec.write(newView);
    }

    @Override
    public MessageLite visit(MinAccept accept) {
        return MinCodec.write(accept);
    }

    @Override
    public MessageLite visit(MinBegin begin) {
        return MinCodec.write(begin);
    }

    @Override
    public MessageLite visit(MinStarts starts) {
        return CertificateCodec.write(starts.certificate());
    }

    @Override
    public MessageLite visit(MinPast past) {
        return MinCodec.write(past);
    }

    @Override
    public MessageLite visit(MinStatus status) {
        return MinCodec.write(status);
    }

    @Override
    public MessageLite visit(FetchLog fetchLog) {
        return MinCodec.write(fetchLog);
    }

    @Override
    public MessageLite visit(Status status) {
        return Wire.Status.newBuilder()
                .setView(status.view().number())
                .setWaiting(status.waiting())
                .setStable(status.stable().value())
                .setExecuted(status.executed().value())
                .build();
    }

    @Override
    public MessageLite visit(ReqViewChange reqViewChange) {
        return Wire.ReqViewChange.newBuilder()
                .setView(reqViewChange.view().number())
                .build();
    }

    @Override
    public MessageLite visit(Rejoin rejoin) {
        return Wire.Rejoin.newBuilder()
                .setIncarnation(rejoin.incarnation())
                .setReplaces(rejoin.replaces())
                .setNonce(MessageCodec.share(rejoin.nonce()))
                .setUsig(MessageCodec.share(rejoin.usig()))
                .build();
    }

    @Override
    public MessageLite visit(ViewChange viewChange) {
        return CertificateCodec.write(viewChange);
    }

    @Override
    public MessageLite visit(NewView newView) {
        return CertificateCodec.write(newView);
    }

    @Override
    public MessageLite visit(Committed committed) {
        Wire.Committed.Builder wire =
                Wire.Committed.newBuilder().setFrom(committed.from().value());
        committed.digests().forEach(digest -> wire.addDigests(MessageCodec.share(digest)));
        return wire.build();
    }

    @Override
    public MessageLite visit(FetchCommitted fetchCommitted) {
        return Wire.FetchCommitted.newBuilder()
                .setAfter(fetchCommitted.after().value())
                .build();
    }

    @Override
    public MessageLite visit(Results results) {
        return Wire.Results.newBuilder()
                .setSequenceNumber(results.sequenceNumber().value())
                .setDigest(MessageCodec.share(results.digest()))
                .build();
    }

    @Override
    public MessageLite visit(ReqCheckpoint reqCheckpoint) {
        return Wire.ReqCheckpoint.newBuilder()
                .setSequenceNumber(reqCheckpoint.sequenceNumber().value())
                .build();
    }

    @Override
    public MessageLite visit(FetchBatch fetchBatch) {
        return Wire.FetchBatch.newBuilder()
                .setSequenceNumber(fetchBatch.sequenceNumber().value())
                .setDigest(MessageCodec.share(fetchBatch.digest()))
                .build();
    }

    @Override
    public MessageLite visit(FetchState fetchState) {
        return Wire.FetchState.newBuilder()
                .setSequenceNumber(fetchState.sequenceNumber().value())
                .setPart(fetchState.part())
                .setNodes(MessageCodec.share(NodeId.join(fetchState.nodes())))
                .build();
    }

    @Override
    public MessageLite visit(StatePart statePart) {
        return Wire.StatePart.newBuilder()
                .setSequenceNumber(statePart.sequenceNumber().value())
                .setPart(statePart.part())
                .setContent(MessageCodec.share(statePart.content()))
                .setNodes(MessageCodec.share(NodeId.join(statePart.nodes())))
                .build();
    }

    @Override
    public MessageLite visit(BatchBody batchBody) {
        return Wire.BatchBody.newBuilder()
                .setSequenceNumber(batchBody.sequenceNumber().value())
                .setDigest(MessageCodec.share(batchBody.batch().digest()))
                .build();
    }

    @Override
    public MessageLite visit(Reply reply) {
        return Wire.Reply.newBuilder()
                .setView(reply.view().number())
                .setClient(reply.request().client().value())
                .setSession(reply.request().session())
                .setNumber(reply.request().number())
                .setOutcome(outcome(reply.answer()))
                .setValue(MessageCodec.share(reply.answer().value()))
                .setDigest(digest(reply.answer()))
                .build();
    }

    @Override
    public MessageLite visit(Read read) {
        return Wire.Read.newBuilder()
                .setSession(read.id().session())
                .setNumber(read.id().number())
                .setOperation(MessageCodec.share(read.operation()))
                .build();
    }

    @Override
    public MessageLite visit(ReadReply reply) {
        return Wire.ReadReply.newBuilder()
                .setClient(reply.read().client().value())
                .setSession(reply.read().session())
                .setNumber(reply.read().number())
                .setStamp(reply.stamp().value())
                .setOutcome(outcome(reply.answer()))
                .setValue(MessageCodec.share(reply.answer().value()))
                .setDigest(digest(reply.answer()))
                .build();
    }

    @Override
    public MessageLite visit(Complaint complaint) {
        return Wire.Complaint.newBuilder()
                .setLateMillis(complaint.lateMillis())
                .setBytes(complaint.bytes())
                .setCallMillis(complaint.callMillis())
                .setEarlierMillis(complaint.earlierMillis())
                .build();
    }

    @Override
    public MessageLite visit(CrossCheck check) {
        return Wire.CrossCheck.newBuilder()
                .addAllDeclarations(check.declarations())
                .setFirst(check.first().value())
                .addAllBatches(check.batches())
                .setDiffering(check.differing().value())
                .addAllCalls(check.calls())
                .addAllWrites(check.writes())
                .build();
    }

    @Override
    public MessageLite visit(Inspect inspect) {
        return Wire.Inspect.newBuilder()
                .setNonce(inspect.nonce())
                .setFigures(inspect.figures())
                .build();
    }

    @Override
    public MessageLite visit(Inspection inspection) {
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
