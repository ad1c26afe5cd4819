package dev.quorate.usig.testkit;

import static dev.quorate.usig.testkit.Workbench.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how the counter advances while the USIG is open. */
public interface CounterContract extends HasWorkbench {
    @Test
    default void countersStartAtOneAndAreConsecutive() throws Exception {
        Usig usig = bench().open(bench().usig());
        assertThat(usig.lastCounter()).isZero();
        for (long counter = 1; counter <= bench().loop(100); counter++) {
            UniqueIdentifier ui = usig.createUi(message(counter));
            assertThat(ui.counter()).isEqualTo(counter);
            assertThat(ui.epoch()).isEqualTo(usig.identity().epoch());
            assertThat(usig.lastCounter()).isEqualTo(counter);
            usig.confirm(counter);
        }
    }

    @Test
    default void theSameMessageGetsANewCounter() throws Exception {
        UsigContext context = bench().usig();
        Usig usig = bench().open(context);
        UsigVerifier verifier = bench().verifier(context, usig.identity());
        UniqueIdentifier first = usig.createUi(message(7));
        usig.confirm(1);
        UniqueIdentifier second = usig.createUi(message(7));
        assertThat(List.of(first.counter(), second.counter())).containsExactly(1L, 2L);
        assertThat(verifier.verify(message(7), first)).isTrue();
        assertThat(verifier.verify(message(7), second)).isTrue();
    }

    @Test
    default void theIdentityStaysTheSameWhileOpen() throws Exception {
        Usig usig = bench().open(bench().usig());
        var before = usig.identity();
        assertThat(before.provider()).isEqualTo(bench().provider().name());
        Workbench.create(usig, 10);
        assertThat(usig.identity()).isEqualTo(before);
    }

    @Test
    default void whatIsNotConfirmedIsGivenOutAgain() throws Exception {
        UsigContext context = bench().usig();
        Usig usig = bench().open(context);
        int last = Math.min(10, usig.maxUnconfirmed());
        List<IssuedUi> created = Workbench.create(usig, last);

        for (int after : new int[] {0, last * 2 / 3, last}) {
            assertSame(context, usig, usig.certificatesAfter(after), created.subList(after, last));
        }

        usig.confirm(last / 2);
        assertSame(context, usig, usig.certificatesAfter(last / 2), created.subList(last / 2, last));
        assertThat(usig.lastCounter()).isEqualTo(last);
    }

    @Test
    default void whatWasConfirmedMayNotBeAskedFor() throws Exception {
        Usig usig = bench().open(bench().usig());
        int last = Math.min(10, usig.maxUnconfirmed());
        int confirmed = (last + 1) / 2;
        Workbench.create(usig, last);
        assertThat(usig.lastConfirmed()).isZero();

        usig.confirm(confirmed);
        usig.confirm(confirmed - 1);

        assertThat(usig.lastConfirmed()).isEqualTo(confirmed);
        assertThat(usig.certificatesAfter(confirmed)).hasSize(last - confirmed);
        assertThatThrownBy(
                        () -> usig.certificatesAfter(confirmed - 1),
                        "certificatesAfter must refuse a counter below lastConfirmed()")
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(Workbench.create(usig, 1).get(0).ui().counter()).isEqualTo(last + 1);
    }

    @Test
    default void aCounterThatIsYetToComeIsRefused() throws Exception {
        Usig usig = bench().open(bench().usig());
        int last = Math.min(3, usig.maxUnconfirmed());
        Workbench.create(usig, last);

        assertThatThrownBy(() -> usig.confirm(last + 1), "confirm must refuse a counter above lastCounter()")
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(
                        () -> usig.certificatesAfter(last + 1),
                        "certificatesAfter must refuse a counter above lastCounter()")
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> usig.certificatesAfter(-1), "certificatesAfter must refuse a negative counter")
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(usig.certificatesAfter(0)).hasSize(last);
        assertThat(Workbench.create(usig, 1).get(0).ui().counter()).isEqualTo(last + 1);
    }

    @Test
    default void tooManyUnconfirmedAreRefusedWithoutMovingTheCounter() throws Exception {
        UsigContext context = bench().usig();
        Usig usig = bench().open(context);
        int max = usig.maxUnconfirmed();
        assertThat(max).isPositive();
        bench().skipUnless(
                        max <= bench().loop(10_000),
                        "that createUi refuses to exceed maxUnconfirmed(), which is more than a loop may create");
        List<IssuedUi> created = Workbench.create(usig, max);
        assertThatThrownBy(() -> usig.createUi(message(0)), "createUi must refuse to exceed maxUnconfirmed()")
                .isInstanceOf(IllegalStateException.class);
        assertThat(usig.lastCounter()).isEqualTo(max);
        assertSame(context, usig, usig.certificatesAfter(0), created);
        usig.confirm(1);
        assertThat(Workbench.create(usig, 1).get(0).ui().counter()).isEqualTo(max + 1L);
    }

    @Test
    default void aClosedUsigGivesOutNothing() throws Exception {
        Usig usig = bench().open(bench().usig());
        Workbench.create(usig, 1);
        usig.confirm(1);
        usig.close();
        usig.close();
        assertThatThrownBy(() -> usig.createUi(message(2)), "createUi must fail after close()")
                .isInstanceOf(IOException.class);
    }

    /**
     * The contract allows one caller at a time. A concurrent caller may be refused or made to wait, but nothing worse.
     */
    @Test
    default void callersAtTheSameTimeNeitherRepeatNorSkipACounter() throws Exception {
        UsigContext context = bench().usig();
        Usig usig = bench().open(context);
        int each = Math.min(bench().loop(400), usig.maxUnconfirmed()) / 4;
        bench().skipUnless(
                        each > 0,
                        "that concurrent callers get different counters. The test needs a maxUnconfirmed() of at least 4");
        List<Callable<List<IssuedUi>>> tasks = new ArrayList<>();
        CyclicBarrier together = new CyclicBarrier(4);
        for (int thread = 0; thread < 4; thread++) {
            long own = thread * 1000L;
            tasks.add(() -> {
                List<IssuedUi> got = new ArrayList<>();
                together.await();
                for (int i = 0; i < each; i++) {
                    got.add(new IssuedUi(message(own + i), createAmongOthers(usig, message(own + i))));
                }
                return got;
            });
        }
        List<IssuedUi> all =
                Expectations.together(tasks).stream().flatMap(List::stream).toList();
        assertThat(all).isNotEmpty();
        assertThat(all.stream().map(issued -> issued.ui().counter()))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, all.size()).boxed().toList());
        assertThat(usig.lastCounter()).isEqualTo(all.size());
        UsigVerifier verifier = bench().verifier(context, usig.identity());
        assertThat(all).allMatch(issued -> verifier.verify(issued.message(), issued.ui()));
    }

    /** Retries while the call is refused, which lasts only as long as another call is in progress. */
    private static UniqueIdentifier createAmongOthers(Usig usig, Digest message) throws IOException {
        for (int refused = 0; ; refused++) {
            try {
                return usig.createUi(message);
            } catch (IllegalStateException e) {
                assertThat(refused).as("consecutive refusals").isLessThan(100_000_000);
                Thread.onSpinWait();
            }
        }
    }

    private void assertSame(UsigContext context, Usig usig, List<IssuedUi> again, List<IssuedUi> first)
            throws IOException {
        Expectations.assertSame(bench().verifier(context, usig.identity()), again, first);
    }
}
