package dev.quorate.core.wire;

import static dev.quorate.core.wire.MessageCodec.number;
import static dev.quorate.core.wire.MessageCodec.own;
import static dev.quorate.core.wire.MessageCodec.share;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.proto.Wire;

/** FETCH-BACKUP and BACKUP-PART, to payloads and back. */
final class BackupCodec {
    private BackupCodec() {}

    static FetchBackup fetch(int sender, Wire.FetchBackup wire) {
        return new FetchBackup(
                new RequestId(new ClientId(sender), number(wire.getSession()), number(wire.getNumber())),
                FetchBackup.Kind.ofCode(wire.getKind()),
                new SequenceNumber(number(wire.getSequenceNumber())),
                wire.getPart(),
                MessageCodec.nodes(wire.getNodes()));
    }

    static BackupPart part(int sender, Wire.BackupPart wire) {
        return new BackupPart(
                new ReplicaId(sender),
                new RequestId(new ClientId(wire.getClient()), number(wire.getSession()), number(wire.getNumber())),
                wire.getBusy(),
                own(wire.getContent()),
                wire.getHandoversList().stream().map(MessageCodec::own).toList());
    }

    static Wire.FetchBackup write(FetchBackup fetch) {
        return Wire.FetchBackup.newBuilder()
                .setSession(fetch.id().session())
                .setNumber(fetch.id().number())
                .setKind(fetch.kind().code())
                .setSequenceNumber(fetch.sequenceNumber().value())
                .setPart(fetch.part())
                .setNodes(share(NodeId.join(fetch.nodes())))
                .build();
    }

    static Wire.BackupPart write(BackupPart part) {
        Wire.BackupPart.Builder wire = Wire.BackupPart.newBuilder()
                .setClient(part.fetch().client().value())
                .setSession(part.fetch().session())
                .setNumber(part.fetch().number())
                .setBusy(part.isBusy())
                .setContent(share(part.content()));
        part.handovers().forEach(frame -> wire.addHandovers(share(frame)));
        return wire.build();
    }
}
