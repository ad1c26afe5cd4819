package dev.quorate.core.client.call;

import dev.quorate.core.InvocationException;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** The open calls of a client. Each begins here, and ends here exactly once. */
public final class Calls {
    private final CallTimes times;
    private final Map<Long, Call> byNumber = new TreeMap<>();
    private final Map<Long, Call> byTicket = new TreeMap<>();
    /** The numbers of the reads that hold up the session's writes. */
    private final Set<Long> ahead = new TreeSet<>();

    private long lastNumber;

    public Calls(CallTimes times) {
        this.times = times;
    }

    /** Opens a call that times out after {@code timeout} nanoseconds, once its {@linkplain #startTimer timer} is started. */
    public Call open(ClientEvent.Invoke invoke, long timeout) {
        return add(new Call(++lastNumber, invoke, false, times.now() + timeout));
    }

    public Call open(ClientEvent.Read read) {
        ClientEvent.Invoke invoke =
                new ClientEvent.Invoke(read.ticket(), read.operation(), Request.Kind.OPERATION, true);
        return add(new Call(++lastNumber, invoke, true, times.now() + times.timeout()));
    }

    private Call add(Call call) {
        call.enter(Call.State.QUEUED);
        byNumber.put(call.number, call);
        byTicket.put(call.ticket(), call);
        return call;
    }

    /** A call that was refused at once needs no timer. */
    public void startTimer(Call call, List<ClientEffect> effects) {
        if (!call.hasEnded()) {
            call.hasTimer = true;
            effects.add(new ClientEffect.StartTimer(timer(call), Duration.ofNanos(call.timesOutAt() - times.now())));
        }
    }

    /** No write may start until this read has ended or is {@linkplain #releaseWritesBehind released}. */
    public void holdWritesBehind(Call read) {
        ahead.add(read.number);
    }

    public void releaseWritesBehind(Call call) {
        ahead.remove(call.number);
    }

    public boolean holdsWrites() {
        return !ahead.isEmpty();
    }

    public Optional<Call> withTicket(long ticket) {
        return Optional.ofNullable(byTicket.get(ticket));
    }

    /** A call's timer has fired. */
    public void onTimeout(long number, Function<Call, ClientEffect.Fail> failure, List<ClientEffect> effects) {
        Call call = byNumber.get(number);
        if (call != null) {
            call.hasTimer = false;
            end(call, Optional.of(failure.apply(call)), effects);
        }
    }

    public void fail(Call call, InvocationException.Reason reason, List<ClientEffect> effects) {
        end(call, Optional.of(new ClientEffect.Fail(call.ticket(), reason)), effects);
    }

    public void complete(Call call, Result result, List<ClientEffect> effects) {
        end(call, Optional.of(new ClientEffect.Complete(call.ticket(), result)), effects);
    }

    /**
     * Ends a call, unless it has ended: frees what it holds, stops its timer and tells its caller.
     *
     * @param outcome empty if the caller has cancelled the call
     */
    public void end(Call call, Optional<ClientEffect> outcome, List<ClientEffect> effects) {
        if (call.hasEnded()) {
            return;
        }
        call.end(effects);
        releaseWritesBehind(call);
        byNumber.remove(call.number);
        byTicket.remove(call.ticket());
        if (call.hasTimer) {
            effects.add(new ClientEffect.StopTimer(timer(call)));
        }
        outcome.ifPresent(effects::add);
    }

    private static ClientTimer timer(Call call) {
        return new ClientTimer(ClientTimer.Kind.DEADLINE, call.number);
    }
}
