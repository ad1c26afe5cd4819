package dev.quorate.core.minbft;

import dev.quorate.core.Epoch;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.minbft.StreamStarts.Starts;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Verified;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;

/** After a restart, handles all stored messages again, including this replica's own: rule 12 of docs/internals/minbft.md. */
record Restart(ReplicaParts parts, Streams streams, ViewChangeHandler viewChanges, StoreGaps gaps) {
    void replay(Epoch epoch, Event.Recovered memory) {
        List<Verified<? extends Message>> records = memory.records();
        viewChanges.recall(records, gaps);
        if (!memory.states().isEmpty() || parts.window.low().equals(SequenceNumber.ZERO)) {
            replicated().at(parts.window.low()).ifPresent(starts -> startStreams(epoch, starts));
        }
        // A replica votes only in an active view, so this keeps it silent during the replay.
        parts.synchronizer.resume(View.ZERO, false);
        // Sort by counter, because rewritten messages follow newer ones in the store.
        List<Verified<ReplicaMessage>> certified = records.stream()
                .filter(record -> MinMessages.isOfStream(record.message()))
                .map(record -> record.as(ReplicaMessage.class))
                .sorted(Comparator.comparingLong(record -> record.ui().place()))
                .toList();
        certified.forEach(streams::recover);
        streams.endRecovery();
        // A replica without the state handles its own messages later, but they bind it now.
        View view = certified.stream()
                .map(Verified::message)
                .filter(message -> message.replica().equals(parts.self))
                .map(MinMessages::viewOf)
                .reduce(streams.own().sender.view(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        parts.synchronizer.resume(view, view.equals(View.ZERO));
    }

    private StreamStarts replicated() {
        return (StreamStarts) parts.execution.protocolState();
    }

    private void startStreams(Epoch epoch, Starts starts) {
        boolean areFirst = starts.after().equals(epoch.begin());
        streams.startFrom(starts, areFirst);
        if (areFirst && gaps.lacksMessagesAfter(starts.positions())) {
            streams.startFrom(replicated().with(parts.checkpoints.certificate()), false);
        }
    }
}
