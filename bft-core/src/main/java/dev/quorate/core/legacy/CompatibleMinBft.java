package dev.quorate.core.legacy;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.minbft.StoreGaps;
import dev.quorate.core.minbft.StreamStarts;
import dev.quorate.core.smr.Event;

/** MinBFT's rules, and what it takes to resume from the stores of earlier releases. All replicas in production use this. */
public final class CompatibleMinBft extends MinBftParts {
    @Override
    public boolean orders(MessageType type) {
        return type == MessageType.STABLE || super.orders(type);
    }

    @Override
    public StreamStarts protocolState(ClusterConfig config) {
        return new EarlierStarts(config, quorums(config).weak());
    }

    @Override
    public StoreGaps gaps(Epoch epoch, Event.Recovered memory) {
        return epoch.isFirst() ? new EarlierStreams(memory) : StoreGaps.NONE;
    }
}
