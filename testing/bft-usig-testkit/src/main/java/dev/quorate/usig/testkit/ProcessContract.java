package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigDurability;
import org.junit.jupiter.api.Test;

/**
 * Tests a USIG from two processes, which share no static field. The second finds the provider by its name, as a replica does, and
 * has the class path, system properties and environment of the first. These tests are skipped if it cannot reach the device.
 *
 * @since 2.0
 */
public interface ProcessContract extends HasWorkbench {
    @Test
    default void anotherProcessIsRefusedWhileItIsOpen() throws Exception {
        TwoProcesses both = new TwoProcesses(bench());
        Usig usig = both.openHere();
        both.createHere(usig);
        assertRefusedThere(both, "A lock must hold across processes, which a static field does not");

        Expectations.assertInUse(() -> bench().open(both.context(), both.known()));
        assertRefusedThere(
                both,
                "A refused open has released the lock. Closing any channel to a file releases this process's locks on it");
        both.createHere(usig);

        usig.close();
        both.openThere();
        Expectations.assertInUse(() -> bench().open(both.context(), both.known()));
        both.createThere();
    }

    private static void assertRefusedThere(TwoProcesses both, String hint) throws InterruptedException {
        long counter = both.known().orElseThrow().counter();
        assertThat(both.other().ask("open", both.epoch(), counter))
                .as("open in another process. %s", hint)
                .startsWith("IN_USE");
        assertThat(both.other().ask("renew", both.epoch() + 1))
                .as("renew in another process. %s", hint)
                .startsWith("IN_USE");
        assertThat(both.other().ask("init", both.epoch() + 1))
                .as("init in another process")
                .matches("(IN_USE|ALREADY_INITIALISED).*");
    }

    /** The last process is killed, so that it cannot write what it has kept in memory. */
    @Test
    default void eachProcessContinuesWhereAnotherStopped() throws Exception {
        TwoProcesses both = new TwoProcesses(bench());
        both.openHere().close();
        both.renewThere();
        for (int round = 0; round < 2; round++) {
            try (Usig usig = both.openHere()) {
                both.createHere(usig);
            }
            both.openThere();
            both.createThere();
            if (round == 0) {
                both.closeThere();
            }
        }
        both.other().close();

        Usig usig = both.openHere();
        if (usig.durability() == UsigDurability.DURABLE) {
            long last = usig.lastCounter();
            assertThat(usig.lastConfirmed()).as("the last confirmed counter").isLessThan(last);
            assertThat(usig.certificatesAfter(last - 1))
                    .as("the last identifier of the killed process")
                    .singleElement()
                    .matches(issued -> issued.message().equals(Workbench.message(last)));
        }
    }
}
