package dev.quorate.simulator.check.local;

import dev.quorate.core.message.Message;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import java.util.List;

/**
 * Some steps of an argument, as one correct replica has to uphold them. An invariant follows its replica through all restarts and
 * epochs. It sees each event, and then that event's effects, as far as they are carried out.
 */
abstract class LocalInvariant {
    /** Null before the first start. */
    ReplicaRun run;

    /** A new {@link #run} has begun. The statements in its records follow. */
    void began(Event.Recovered memory) {}

    /** The replica handles an event other than a message. */
    void handles(Event event) {}

    /** The replica's validator has accepted a message with these statements. */
    void receives(Verified<? extends Message> message, List<Statement> statements) {}

    /** The replica has received, recovered or made a statement. */
    void learns(Statement statement) {}

    /** A record is written. */
    void stores(Verified<? extends Message> record) {}

    /**
     * The replica sends a message in its own name to other replicas.
     *
     * @param isNew whether it is a broadcast: everything else may be a repetition for one peer
     */
    void sends(Verified<? extends Message> own, boolean isNew) {}

    /** The replica reports a step. The run still has the view and the checkpoint from before. */
    void reports(Notice notice) {}

    /** The replica has an effect other than those above. */
    void applies(Effect effect) {}
}
