package dev.quorate.core.smr.state;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import java.util.Collections;
import java.util.List;

/** Gives results to a {@link SessionTable}. */
public final class Completions {
    private Completions() {}

    /** Completes requests that release no earlier results. */
    public static void complete(SessionTable table, SequenceNumber at, List<RequestId> requests, List<Result> answers) {
        table.complete(at, requests, answers, Collections.nCopies(requests.size(), 0));
    }
}
