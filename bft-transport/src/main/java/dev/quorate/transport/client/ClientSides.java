package dev.quorate.transport.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Handover;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.transport.channel.Dialers;

/** The parts that a client rebuilds for each epoch. */
interface ClientSides {
    /** See {@link NextEpoch#of}. */
    NextEpoch nextEpoch(ClusterConfig ended, Handover handover, Limits patience);

    /**
     * Its state machine, validator and sealer.
     *
     * @throws dev.quorate.core.ConfigException if the cluster admits none of its keys
     */
    ClientCore core(NextEpoch next);

    /** Connects to the replicas, and keeps those connections from the epoch before that lead to one of them. */
    Dialers dialers(ClusterConfig config, Dialers former);
}
