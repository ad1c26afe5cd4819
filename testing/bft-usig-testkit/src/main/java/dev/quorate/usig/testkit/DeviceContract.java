package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Tests what a replica expects of a USIG that may be slow, wear out, or go missing. */
public interface DeviceContract extends HasWorkbench {
    /** A replica opens its USIG on one thread, certifies on another, and may close it on a third. */
    @Test
    default void eachCallMayComeFromAnotherThread() throws Exception {
        Trial trial = Expectations.onANewThread(() -> new Trial(bench()));
        for (int i = 0; i < 3; i++) {
            Expectations.onANewThread(() -> {
                trial.assertWorks();
                return null;
            });
        }
        Expectations.onANewThread(() -> {
            trial.usig().close();
            return null;
        });
        trial.recover("closing on another thread");
        trial.assertWorks();
    }

    /** An interrupted call may finish or throw an {@link IOException}. The USIG can then be closed and opened again. */
    @Test
    default void anInterruptLeavesNoGap() throws Exception {
        Trial trial = new Trial(bench());
        for (boolean beforeTheCall : new boolean[] {true, false, false, false}) {
            if (createInterrupted(trial, beforeTheCall).isPresent()) {
                Expectations.assertIssuesNoMore(trial.usig());
            }
            trial.close();
            trial.recover("an interrupt");
            trial.assertWorks();
        }
    }

    private static Optional<IOException> createInterrupted(Trial trial, boolean beforeTheCall) throws Exception {
        CountDownLatch calling = new CountDownLatch(1);
        Callable<Optional<IOException>> call = () -> {
            if (beforeTheCall) {
                Thread.currentThread().interrupt();
            }
            calling.countDown();
            return trial.create();
        };
        FutureTask<Optional<IOException>> task = new FutureTask<>(call);
        Thread caller = new Thread(task, "interrupted-caller");
        caller.start();
        calling.await();
        if (!beforeTheCall) {
            caller.interrupt();
        }
        return Expectations.resultOf(task);
    }

    /** Only {@code createUi} moves the counter. Any other identifier would have no message, and block the stream. */
    @Test
    default void openingConfirmingAndClosingCostNoIdentifier() throws Exception {
        Trial trial = new Trial(bench());
        trial.assertWorks();
        assertThat(trial.usig().lastCounter()).isEqualTo(2);
        for (int i = 0; i < 3; i++) {
            trial.usig().close();
            trial.recover("closing");
        }
        trial.assertWorks();
    }

    @Test
    default void writesNeverFallAndStandStillWhileIdle() throws Exception {
        Trial trial = new Trial(bench());
        Usig usig = trial.usig();
        assumeTrue(usig.writes().isPresent(), "the USIG counts no writes");
        long before = 0;
        for (int i = 0; i < 4; i++) {
            long writes = writes(usig);
            assertThat(writes).as("writes").isGreaterThanOrEqualTo(before);
            // An idle replica makes only these calls.
            assertThat(usig.lastConfirmed()).isLessThanOrEqualTo(usig.lastCounter());
            assertThat(usig.identity()).isNotNull();
            assertThat(writes(usig)).as("writes of an idle USIG").isEqualTo(writes);
            before = writes;
            trial.assertWorks();
        }
    }

    private static long writes(Usig usig) {
        return usig.writes().orElseThrow(() -> new AssertionError("the USIG has stopped counting its writes"));
    }

    @Test
    default void theExpectedTimeIsStableAndNotNegative() throws Exception {
        Usig usig = bench().open(bench().usig());
        Duration expected = usig.expectedUiTime();
        assertThat(expected).isGreaterThanOrEqualTo(Duration.ZERO);
        Workbench.create(usig, 2);
        usig.confirm(2);
        assertThat(usig.expectedUiTime()).isEqualTo(expected);
    }

    /**
     * If a USIG claims never to block, the replica calls it on the replica's own thread, and handles no message meanwhile. A
     * durable counter has to wait for a disk or a device. Override this test only if your counter is durable without waiting, for
     * example in battery-backed memory. Claiming to block is always safe: it costs two thread switches for each identifier.
     */
    @Test
    default void aDurableOrSlowUsigSaysThatItMayBlock() throws Exception {
        Usig usig = bench().open(bench().usig());
        assumeTrue(
                usig.durability() == UsigDurability.DURABLE
                        || usig.expectedUiTime().toMillis() > 0,
                "the USIG is neither durable nor slow");
        assertThat(usig.mayBlock()).as("mayBlock()").isTrue();
    }

    /** The counter is intact, so the failure must not ask for a new generation. */
    @Test
    default void aMissingDeviceIsReportedAndGoesOnWhenItIsBack() throws Exception {
        Trial trial = new Trial(bench());
        trial.usig().inspect();
        bench().removeDevice(trial.context());
        if (catchThrowable(trial.usig()::inspect) == null) {
            bench().notChecked(
                            "that an idle replica notices a missing device. It stays 'ready' unless inspect() throws");
        }
        assertExplained(trial.create(), "createUi without the device");
        trial.close();
        IOException refusal = assertExplained(trial.tryToRecover(), "opening without the device");
        assertThat(Expectations.needsNewEpoch(refusal))
                .as("needsNewEpoch() of: %s", refusal.getMessage())
                .isFalse();
        bench().start(trial.context());
        trial.recover("the device's return");
        trial.assertWorks();
    }

    /** The failed call may have moved the counter, so another one could leave a gap. */
    @Test
    default void aFailedUsigStaysFailedWhenItsDeviceIsBack() throws Exception {
        Trial trial = new Trial(bench());
        bench().removeDevice(trial.context());
        assertExplained(trial.create(), "createUi without the device");
        bench().start(trial.context());
        Expectations.assertIssuesNoMore(trial.usig());
    }

    /** Makes a call fail without any hook, if the USIG opens a file for each identifier. */
    @Test
    default void aFailedUsigStaysFailedWhenItsDirectoryIsBack() throws Exception {
        Trial trial = new Trial(bench());
        Path directory = trial.context().directory();
        Path away = bench().nowhere().directory();
        assumeTrue(directory.toFile().renameTo(away.toFile()), "the directory of the open USIG cannot be moved");
        Throwable failure = catchThrowable(() -> trial.usig().createUi(Workbench.message(-1)));
        boolean isBack = away.toFile().renameTo(directory.toFile());
        assumeTrue(isBack && failure != null, "createUi does not need the directory");
        Expectations.assertIssuesNoMore(trial.usig());
    }

    /** Silently starting over would give the old counters to new messages, or change the identity unannounced. */
    @Test
    default void aClearedDeviceIsReportedAndNeverStartsOver() throws Exception {
        Trial trial = new Trial(bench());
        assumeTrue(trial.usig().durability() != UsigDurability.VOLATILE, "a volatile USIG starts over at each opening");
        Optional<KnownCounter> known = Workbench.known(trial.usig());
        trial.usig().close();
        bench().clearDevice(trial.context());
        for (Optional<KnownCounter> log : List.of(known, Optional.<KnownCounter>empty(), known)) {
            assertExplained(failureToOpen(trial.context(), log), "opening a cleared device");
        }
    }

    private Optional<IOException> failureToOpen(UsigContext context, Optional<KnownCounter> known) {
        try {
            bench().open(context, known);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    private static IOException assertExplained(Optional<IOException> failure, String call) {
        assertThat(failure).as("the failure of %s", call).isPresent();
        assertThat(failure.get().getMessage()).as("the message of %s", call).isNotBlank();
        return failure.get();
    }
}
