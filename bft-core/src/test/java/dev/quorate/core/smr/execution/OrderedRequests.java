package dev.quorate.core.smr.execution;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Window;
import dev.quorate.crypto.Bytes;

/** Executes requests for checkpoints, for tests in other packages. */
public record OrderedRequests(CheckpointRequests requests) {
    public OrderedRequests(Window window, ClusterConfig config) {
        this(new CheckpointRequests(window, config));
    }

    /** Executes a batch with an operation for the service, and then this request. */
    public Result afterAnOperation(RequestId id, Bytes operation, SequenceNumber at) {
        requests.onOperation(at);
        return requests.execute(new Request(id, operation, Request.Kind.CHECKPOINT), at);
    }
}
