package dev.quorate.core.client;

import dev.quorate.core.Versions;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Request;
import dev.quorate.core.quorum.QuorumSystem;

/** A client's rules for counting replies and for keeping its calls in order. Tests substitute wrong ones to check that the fault is detected. */
public class ClientParts {
    /** {@code w}: how many replicas have to send the same result of a request. */
    public int requestQuorum(QuorumSystem quorums) {
        return quorums.certificate();
    }

    /** Makes a request ask for the digest of its writes, if these versions allow that. */
    public Request askingForWrites(Request request, Versions versions) {
        return request.askingForWrites(versions);
    }

    /** {@code r}: how many replicas have to agree about a read. */
    public int readQuorum(QuorumSystem quorums) {
        return quorums.fastRead();
    }

    /** How many replicas have to report the same changes to a watch. */
    public int watchQuorum(QuorumSystem quorums) {
        return quorums.weak();
    }

    /** Whether a fetch asks for a slot. This is a heuristic, so simulations also try arbitrary answers. */
    public boolean asksForSlot(boolean isSlow) {
        return isSlow;
    }

    /** Whether a read has to be ordered, so that it sees the session's earlier writes. */
    public boolean ordersRead(boolean followsOpenWrite) {
        return followsOpenWrite;
    }

    /** Whether a write has to wait, so that the session's earlier reads do not see it. */
    public boolean delaysWrite(boolean followsFastRead) {
        return followsFastRead;
    }

    /** Whether two replicas agree about a read. Equal results alone are not enough: a value may change and then change back. */
    public boolean agree(ReadReply one, ReadReply other) {
        return one.stamp().equals(other.stamp())
                && one.answer().digest().equals(other.answer().digest());
    }
}
