package dev.quorate.simulator.node.service;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.io.IOException;
import java.util.Optional;

/** Adds {@link Alarms} to any service, and writes them into its snapshots. */
public final class AlarmClock extends ServiceWrapper {
    private final OwnMap own = new OwnMap();

    private static final class OwnMap extends MapService {
        private final Alarms alarms = new Alarms(this);

        /** An idempotency key is for the wrapped service. */
        @Override
        public byte[] execute(Operation operation) throws Exception {
            return serviceMap().transact(operation, state -> execute(operation, state));
        }

        @Override
        protected byte[] execute(Operation operation, StateMap state) throws OperationRefusedException {
            alarms.change(operation, state);
            return new byte[0];
        }
    }

    public AlarmClock(ReplicatedService service) {
        super(service);
    }

    @Override
    public Optional<TimerSource> timerSource() {
        return Optional.of(own.alarms);
    }

    @Override
    public boolean mayWatch(ClientId client, KeyRange range) {
        return true;
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        // Without a budget, because the checkers expect the results of the service alone.
        own.execute(operation.withRules(new CallRules(operation.rules().level(), Limits.defaults())));
        return wrapped().execute(operation);
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        own.snapshot(out);
        wrapped().snapshot(out);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        own.restore(in);
        wrapped().restore(in);
    }
}
