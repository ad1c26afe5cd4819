package example.readers;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.Job;
import dev.quorate.core.driver.Network;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.driver.ServiceSteps;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.RemoteMethod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/** A service under production's steps, whose reads run when the test says so. Everything else runs at once. */
final class SteppedService implements Host {
    final ServiceRunner runner;
    final ServiceSteps steps;

    /** The reads that have got a reader. */
    final Deque<Step> begun = new ArrayDeque<>();

    final List<Event.ReadDone> answers = new ArrayList<>();
    long now;
    private SequenceNumber position = SequenceNumber.ZERO;
    private long lastRead;

    SteppedService(ReplicatedService service) {
        runner = new ServiceRunner(service, CallRules.newest(), 0);
        steps = new ServiceSteps(runner, (_, _) -> {}, this);
    }

    static Bytes encode(Consumer<Shelf> call) {
        Method[] method = new Method[1];
        Object[][] arguments = new Object[1][];
        try {
            call.accept((Shelf) Proxy.newProxyInstance(
                    Shelf.class.getClassLoader(), new Class<?>[] {Shelf.class}, (_, called, given) -> {
                        method[0] = called;
                        arguments[0] = given == null ? new Object[0] : given;
                        throw new CancellationException();
                    }));
        } catch (CancellationException e) {
            // The call has been noted.
        }
        return Bytes.wrap(RemoteMethod.of(Shelf.class).stream()
                .filter(each -> each.method().equals(method[0]))
                .findFirst()
                .orElseThrow()
                .encode(arguments[0]));
    }

    SequenceNumber position() {
        return position;
    }

    void write(Consumer<Shelf> call) {
        position = position.next();
        AgreedValues agreed = new AgreedValues(Instant.EPOCH.plusNanos(now), Bytes.EMPTY, Bytes.EMPTY);
        Operation operation = Operation.of(new ClientId(0), position, encode(call), CallRules.newest());
        steps.carryOut(new Effect.Execute(position, List.of(operation.inBatch(agreed, 0))), _ -> {});
    }

    Effect.Read question(int client, Consumer<Shelf> call) {
        return new Effect.Read(new RequestId(new ClientId(client), 1, ++lastRead), encode(call));
    }

    void ask(Effect.Read read) {
        steps.carryOut(read, answer -> answers.add((Event.ReadDone) answer));
    }

    /** Runs the read that has waited longest at its reader. */
    Event.ReadDone finishRead() {
        perform(begun.remove());
        return answers.getLast();
    }

    Event.ReadDone read(Consumer<Shelf> call) {
        ask(question(0, call));
        return finishRead();
    }

    @Override
    public void run(Job job, Step step) {
        if (job == Job.READ) {
            begun.add(step);
        } else {
            perform(step);
        }
    }

    private static void perform(Step step) {
        try {
            step.perform().run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int readers() {
        return 3;
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long wallClockMillis() {
        return 0;
    }

    @Override
    public Bytes secret() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void wake() {}

    @Override
    public Network enter(Rounds rounds) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void report(Notice notice) {}

    @Override
    public void halted(String reason) {
        throw new AssertionError(reason);
    }

    @Override
    public void removed() {}
}
