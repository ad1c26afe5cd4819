package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One USIG whose calls may fail, and what its replica knows of it. Checks each reopening against that knowledge. */
final class Trial {
    private final Workbench bench;
    private final UsigDurability durability;
    private final List<IssuedUi> unconfirmed = new ArrayList<>();
    private UsigContext context;
    private Usig usig;
    private UsigIdentity identity;
    private long confirmed;
    private long messages;
    /** The message of the last call of {@code createUi}, if that call failed. */
    private Optional<Digest> inDoubt = Optional.empty();

    private boolean mayNeedNewEpoch;

    /** Makes and opens a USIG, and gives it one identifier. */
    Trial(Workbench bench) throws Exception {
        this.bench = bench;
        context = bench.usig();
        usig = bench.open(context);
        identity = usig.identity();
        durability = usig.durability();
        assertWorks();
    }

    UsigContext context() {
        return context;
    }

    Usig usig() {
        return usig;
    }

    /** Certifies a message that no earlier call had. Returns the failure, if there is one. */
    Optional<IOException> create() {
        Digest message = Workbench.message(++messages);
        try {
            unconfirmed.add(new IssuedUi(message, usig.createUi(message)));
            return Optional.empty();
        } catch (IOException e) {
            inDoubt = Optional.of(message);
            return Optional.of(e);
        }
    }

    /** The next identifier has the next counter, and verifies. Confirms all before it. */
    void assertWorks() throws IOException {
        assertThat(create()).as("the failure of createUi").isEmpty();
        assertThat(unconfirmed.getLast().ui().counter()).isEqualTo(last());
        UsigVerifier verifier = bench.verifier(context, identity);
        assertThat(unconfirmed).allMatch(issued -> verifier.verify(issued.message(), issued.ui()));
        confirmAllButTheLast();
    }

    /** A USIG that allows only one unconfirmed identifier needs the last one confirmed, too. */
    void confirmAllButTheLast() throws IOException {
        while (unconfirmed.size() > Math.min(1, usig.maxUnconfirmed() - 1)) {
            unconfirmed.remove(0);
            confirmed++;
        }
        usig.confirm(confirmed);
    }

    /** Closes the USIG, which may have failed. */
    void close() {
        Workbench.closeQuietly(usig);
    }

    void kill() throws Exception {
        context = bench.crash(context);
    }

    void losePower() throws Exception {
        context = bench.losePower(context);
        mayNeedNewEpoch = !bench.survivesPowerLoss();
    }

    /** Does what a replica does when it starts. Returns the failure, if there is one. */
    Optional<IOException> tryToRecover() {
        try {
            usig = bench.open(context, known());
            if (durability == UsigDurability.DURABLE) {
                usig.certificatesAfter(confirmed);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    /** Whether the failure asks for a new generation, which only a declared loss of the counter may do. */
    boolean isFinal(IOException failure) {
        boolean needsNewEpoch = Expectations.needsNewEpoch(failure);
        assertThat(needsNewEpoch && !mayNeedNewEpoch)
                .as("a new generation is requested, although the counter is intact: %s", failure.getMessage())
                .isFalse();
        return needsNewEpoch;
    }

    /**
     * Opens the USIG, and checks that no counter is lost, and that none has changed its message.
     *
     * @param when what has happened, for the report of a failure
     * @return whether the failed call of {@code createUi} has moved the counter
     */
    boolean recover(String when) throws Exception {
        Optional<Digest> message = inDoubt;
        inDoubt = Optional.empty();
        try {
            if (open() || durability == UsigDurability.VOLATILE) {
                assertNewEpoch();
                return false;
            }
            boolean moved = assertSameEpoch(message);
            if (Workbench.isFull(usig)) {
                confirmAllButTheLast();
            }
            return moved;
        } catch (IOException | IllegalArgumentException | AssertionError e) {
            throw new AssertionError("after " + when + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether the USIG had to be renewed. */
    private boolean open() throws Exception {
        try {
            usig = bench.open(context, known());
            return false;
        } catch (UsigStateException e) {
            if (!isFinal(e)) {
                throw e;
            }
            bench.provider().renew(context, identity.epoch() + 1);
            usig = bench.open(context, known());
            return true;
        }
    }

    private void assertNewEpoch() {
        assertThat(usig.identity().epoch()).as("the generation").isGreaterThan(identity.epoch());
        assertThat(usig.lastCounter()).as("the last counter").isZero();
        identity = usig.identity();
        unconfirmed.clear();
        confirmed = 0;
    }

    private boolean assertSameEpoch(Optional<Digest> inDoubt) throws IOException {
        assertThat(usig.identity()).isEqualTo(identity);
        boolean moved = durability == UsigDurability.DURABLE && inDoubt.isPresent() && usig.lastCounter() > last();
        assertThat(usig.lastCounter()).as("the last counter").isEqualTo(last() + (moved ? 1 : 0));
        if (durability == UsigDurability.DURABLE) {
            List<IssuedUi> again = usig.certificatesAfter(confirmed);
            assertThat(again).as("the unconfirmed identifiers").hasSize(unconfirmed.size() + (moved ? 1 : 0));
            if (moved) {
                unconfirmed.add(new IssuedUi(inDoubt.get(), again.getLast().ui()));
                assertThat(again.getLast().ui().counter()).isEqualTo(last());
            }
            Expectations.assertSame(bench.verifier(context, identity), again, unconfirmed);
        }
        return moved;
    }

    private long last() {
        return confirmed + unconfirmed.size();
    }

    private Optional<KnownCounter> known() {
        return Optional.of(new KnownCounter(identity.epoch(), last()));
    }
}
