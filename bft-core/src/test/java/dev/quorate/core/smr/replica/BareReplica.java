package dev.quorate.core.smr.replica;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.policy.periodic.Retransmission;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import java.util.Optional;
import java.util.function.Consumer;

/** A replica whose protocol does nothing. Its steps leave their effects in {@link ReplicaParts#effects}. */
public final class BareReplica extends BaseReplica {
    private final Consumer<View> onLeft;
    private final Retransmission retransmission = parts.newRetransmission(new Retransmission.Progress() {
        @Override
        public Verified<Status> status() {
            return parts.sealer.seal(new Status(parts.self, parts.view(), false, parts.window.low(), ordered()));
        }

        @Override
        public long position() {
            return 0;
        }

        @Override
        public boolean reachesBeyond(SequenceNumber executed) {
            return false;
        }
    });

    public BareReplica(ClusterConfig config, ReplicaId self, Sealer sealer, CommonParts made, Consumer<View> onLeft) {
        super(config, self, sealer, made);
        this.onLeft = onLeft;
    }

    public ReplicaParts parts() {
        return parts;
    }

    public void enter() {
        onEntered();
    }

    public void passInterval(boolean moves) {
        onTick(moves);
    }

    public void complete(Event.Executed executed) {
        onExecuted(executed);
    }

    public void inherit(Carryover carryover) {
        parts.carryovers.inherit(carryover);
    }

    @Override
    protected Proposer proposer() {
        return new Proposer(parts, false, new ProposedBytes(parts.limits), (at, batch) -> {});
    }

    @Override
    protected Retransmission retransmission() {
        return retransmission;
    }

    @Override
    protected void leftFor(View view) {
        onLeft.accept(view);
    }

    @Override
    protected void receive(Verified<? extends Message> message) {}

    @Override
    protected void onJudged(Event.Judged event) {}

    @Override
    protected void proceed() {}

    @Override
    protected Optional<Batch> committed(SequenceNumber at) {
        return Optional.empty();
    }

    @Override
    protected SequenceNumber ordered() {
        return parts.execution.executed();
    }

    @Override
    protected int logSize() {
        return 0;
    }

    @Override
    protected long logBytes() {
        return 0;
    }

    @Override
    protected void replay(Event.Recovered memory) {}

    @Override
    protected void persistAgain() {}

    @Override
    protected void tick() {}

    @Override
    protected void endTick() {}
}
