package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One USIG that this process and another use in turn. Checks that each continues where the other stopped. */
final class TwoProcesses {
    /** How long a device may take to notice that its client is gone. */
    private static final long RELEASE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long RELEASE_PAUSE_MILLIS = 50;

    private final Workbench bench;
    private final UsigContext context;
    private final OtherProcess other;
    private UsigIdentity identity;
    private long counter;
    private boolean isVolatile;

    /**
     * Creates a USIG. Skips the test if the other process cannot open even an unused one, because a
     * device may be simulated in the tests' JVM.
     */
    TwoProcesses(Workbench bench) throws Exception {
        this.bench = bench;
        context = bench.nowhere();
        identity = bench.provider().init(context, 0);
        bench.start(context);
        other = bench.otherProcess(context);
        String first = other.ask("open");
        bench.skipUnless(
                first.equals(Commands.position(identity, 0)),
                "that the lock and the counter hold across processes. Let a second JVM reach the device, through the provider's"
                        + " no-argument constructor. Its attempt to open a new USIG gave: "
                        + first.replace(context.directory().toString(), "DIRECTORY"));
        closeThere();
    }

    UsigContext context() {
        return context;
    }

    OtherProcess other() {
        return other;
    }

    long epoch() {
        return identity.epoch();
    }

    Optional<KnownCounter> known() {
        return Optional.of(new KnownCounter(identity.epoch(), counter));
    }

    Usig openHere() throws Exception {
        Usig usig = openOnceReleased();
        isVolatile = usig.durability() == UsigDurability.VOLATILE;
        assertContinues("this process", Commands.position(usig.identity(), usig.lastCounter()));
        return usig;
    }

    private Usig openOnceReleased() throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return bench.open(context, known());
            } catch (UsigStateException e) {
                if (e.reason() != UsigStateException.Reason.IN_USE || System.nanoTime() - start > RELEASE_NANOS) {
                    throw new AssertionError("this process cannot continue after another: " + e.getMessage(), e);
                }
                Thread.sleep(RELEASE_PAUSE_MILLIS);
            }
        }
    }

    void openThere() throws InterruptedException {
        assertContinues("another process", askOnceReleased("open", identity.epoch(), counter));
    }

    /** Begins a generation in the other process, while the USIG is closed. */
    void renewThere() throws InterruptedException {
        String renewed = askOnceReleased("renew", identity.epoch() + 1);
        assertThat(renewed).as("the identity from renew in another process").matches("\\p{XDigit}+");
        if (!isVolatile) {
            identity = UsigIdentity.decode(Bytes.fromHex(renewed));
            counter = 0;
        }
    }

    private String askOnceReleased(Object... words) throws InterruptedException {
        long start = System.nanoTime();
        String answer = other.ask(words);
        while (answer.startsWith("IN_USE") && System.nanoTime() - start < RELEASE_NANOS) {
            Thread.sleep(RELEASE_PAUSE_MILLIS);
            answer = other.ask(words);
        }
        return answer;
    }

    private void assertContinues(String who, String position) {
        String what = "what " + who + " finds on opening. Keep no state in a static field";
        if (isVolatile) {
            assertThat(position).as(what).startsWith("counter 0 of ");
            UsigIdentity now = UsigIdentity.decode(Bytes.fromHex(position.substring(position.lastIndexOf(' ') + 1)));
            assertThat(now.epoch()).as(what).isGreaterThan(identity.epoch());
            identity = now;
            counter = 0;
        }
        assertThat(position).as(what).isEqualTo(Commands.position(identity, counter));
    }

    /** Also checks that the other process can verify the identifier. */
    void createHere(Usig usig) throws IOException, InterruptedException {
        IssuedUi issued = Workbench.create(usig, 1).get(0);
        assertThat(issued.ui().counter()).isEqualTo(++counter);
        assertThat(other.ask(
                        "verify",
                        counter,
                        identity.encode().toHex(),
                        issued.ui().certificate().toHex()))
                .as("whether another process accepts the identifier")
                .isEqualTo("true");
    }

    void createThere() throws InterruptedException {
        assertThat(other.ask("create")).as("the counter in another process").isEqualTo(String.valueOf(++counter));
    }

    void closeThere() throws InterruptedException {
        assertThat(other.ask("close")).as("close in another process").isEqualTo(Commands.DONE);
    }
}
