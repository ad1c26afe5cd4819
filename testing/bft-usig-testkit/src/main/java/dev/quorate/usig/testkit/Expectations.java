package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** What several parts of the contract expect. */
final class Expectations {
    private Expectations() {}

    /** Asserts the same counters for the same messages, and all verify. Certificates need not be the same bytes. */
    static void assertSame(UsigVerifier verifier, List<IssuedUi> again, List<IssuedUi> first) {
        assertThat(numbered(again)).isEqualTo(numbered(first));
        assertThat(again).allMatch(issued -> verifier.verify(issued.message(), issued.ui()));
    }

    private static List<String> numbered(List<IssuedUi> issued) {
        return issued.stream()
                .map(one -> "generation " + one.ui().epoch() + ", counter "
                        + one.ui().counter() + " for " + one.message().toHex())
                .toList();
    }

    static void assertInUse(ThrowingCallable attempt) {
        assertThatThrownBy(attempt, "a USIG that is open must be refused with the reason IN_USE")
                .isInstanceOfSatisfying(
                        UsigStateException.class,
                        e -> assertThat(e.reason()).isEqualTo(UsigStateException.Reason.IN_USE));
    }

    /** Asks several times, because a USIG that reconnects may fail once more first. */
    static void assertIssuesNoMore(Usig usig) {
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(
                            () -> usig.createUi(Workbench.message(0)),
                            "after a failed createUi, the USIG must issue nothing until it is opened again")
                    .isInstanceOfAny(IOException.class, IllegalStateException.class);
        }
    }

    static boolean needsNewEpoch(IOException failure) {
        return failure instanceof UsigStateException state && state.needsNewEpoch();
    }

    static <T> T onANewThread(Callable<T> task) throws Exception {
        return together(List.of(task)).get(0);
    }

    /** Waits for a task of another thread. Whatever it throws fails the test. */
    static <T> T resultOf(Future<T> task) throws InterruptedException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new AssertionError("on another thread: " + e.getCause(), e.getCause());
        }
    }

    /** Runs tasks at the same time, each in a thread of its own, and returns what they return. */
    static <T> List<T> together(List<Callable<T>> tasks) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(tasks)) {
                results.add(resultOf(result));
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }
}
