package dev.quorate.core.client.call;

import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Request;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.function.Consumer;

/**
 * One call of the application, from its start until its caller knows the outcome.
 *
 * <pre>
 *   start ─► QUEUED ◄─► ORDERED
 *     │       ▲ │
 *     │       │ ▼                              any state ─► ENDED
 *     └────► READING
 * </pre>
 *
 * <p>A call returns to the queue if its fast read fails, or its request has to be repeated. It keeps its place and its
 * timeout. Only {@link Calls#end} ends it. Its request or read may outlive it, but then concerns no caller.
 */
public final class Call {
    public enum State {
        /** It waits in the {@link CallQueue}. */
        QUEUED,
        /** It runs as a fast or local read. */
        READING,
        /** Its request has a number, and no result yet. */
        ORDERED,
        ENDED
    }

    /** Stands in for the call of a request that the client makes for itself. */
    public static final Call NONE = new Call(0, new ClientEvent.Invoke(0, Bytes.EMPTY), false, 0);

    /** Calls are numbered from 1, in the order in which they are made. */
    public final long number;

    /** Whether it was made as a read. Any other call counts as a write for the session's order. */
    public final boolean isRead;

    private final ClientEvent.Invoke invoke;
    private final long timesOutAt;

    private State state = State.ENDED;
    private Consumer<List<ClientEffect>> release = effects -> {};
    private boolean wasOrdered;
    private boolean followsNoWrite;
    boolean hasTimer;

    Call(long number, ClientEvent.Invoke invoke, boolean isRead, long timesOutAt) {
        this.number = number;
        this.invoke = invoke;
        this.isRead = isRead;
        this.timesOutAt = timesOutAt;
    }

    public long ticket() {
        return invoke.ticket();
    }

    public Bytes operation() {
        return invoke.operation();
    }

    /** The bytes of its operation. */
    public int size() {
        return operation().length();
    }

    public Request.Kind kind() {
        return invoke.kind();
    }

    /** Whether it is harmless to execute twice. */
    public boolean onlyReads() {
        return invoke.onlyReads();
    }

    /** It is a read, and all earlier writes of its session have ended. */
    public void onEarlierWritesEnded() {
        followsNoWrite = true;
    }

    /** Whether its request needs a deadline. A read needs one only behind an unfinished write, so that it cannot run without that write. */
    public boolean needsDeadline() {
        return this != NONE && kind().isCall() && !followsNoWrite;
    }

    /** When it times out, in nanoseconds. */
    public long timesOutAt() {
        return timesOutAt;
    }

    public boolean hasEnded() {
        return state == State.ENDED;
    }

    /** Whether it has ever been a request, so that it must not be refused as if it had never been sent. */
    public boolean wasOrdered() {
        return wasOrdered;
    }

    public void enter(State next) {
        enter(next, effects -> {});
    }

    /** Enters a state in which the call holds something. If it ends there, {@code release} frees that. */
    public void enter(State next, Consumer<List<ClientEffect>> release) {
        this.state = next;
        this.release = release;
        wasOrdered |= next == State.ORDERED;
    }

    void end(List<ClientEffect> effects) {
        release.accept(effects);
        enter(State.ENDED);
    }
}
