package dev.quorate.usig.testkit;

import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract of a USIG, as JUnit tests: extend this, implement {@link #provider}, and run it.
 *
 * <pre>{@code
 * class MyUsigTest extends UsigContract {
 *     @Override
 *     protected UsigProvider provider() {
 *         return new MyUsigProvider();
 *     }
 * }
 * }</pre>
 *
 * <p>A USIG that lives in the process of the tests, with its state in its directory, needs nothing else. One that has a
 * process or a device beside it overrides {@link #start}, {@link #stop} and {@link #crash}. What the tests expect after
 * a restart follows from the durability that the USIG declares.
 *
 * <p>The tests of failing devices need {@link #cutOffAfter}, {@link #losePower}, {@link #removeDevice} and {@link #clearDevice}.
 * Each is optional: without it, its tests are skipped, and a line with {@code NOT CHECKED} on standard output says what may still be
 * wrong. For a device that is slow or wears out, override {@link #maxUisInALoop}. {@link ProcessContract} starts a second JVM.
 */
@ExtendWith(UncheckedReport.class)
public abstract class UsigContract
        implements CertificateContract,
                CounterContract,
                RestartContract,
                StateContract,
                RejoinContract,
                CrashContract,
                DeviceContract,
                ProcessContract,
                HasWorkbench {
    @TempDir
    private Path folder;

    private Workbench bench;

    /** Returns the provider under test. */
    protected abstract UsigProvider provider();

    /** Returns the provider's settings. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    /** Starts whatever has to run before the USIG in this context can be opened. The USIG is already initialised. */
    protected void start(UsigContext context) throws Exception {
        // An in-process USIG needs nothing.
    }

    /**
     * Cleanly stops whatever {@link #start} started. Also called for every context after a test, so it may run
     * repeatedly.
     */
    protected void stop(UsigContext context) throws Exception {
        // An in-process USIG needs nothing.
    }

    /**
     * Crashes the USIG, giving it no chance to write or send anything more, and makes it ready to be opened again. Returns the
     * context to open: by default, a copy of the directory as it is at this instant. Instances opened earlier are not used again.
     */
    protected UsigContext crash(UsigContext context) throws Exception {
        return bench.copyOf(context);
    }

    /**
     * Lets the USIG take {@code steps} more steps, and makes all later ones fail with an {@code IOException}. You choose what a
     * step is: for example a command that reaches the device, an answer that comes back, or a write to a file. The finer the
     * steps, the more crashes are tried. The count continues in an instance that is opened later.
     *
     * <p>The test then calls {@code createUi} or {@code open}, and afterwards {@link #crash} or {@link #losePower}. Both
     * must lift the limit, and release what the old instance holds. The test repeats this with 0, 1, 2 and more steps, until
     * the call succeeds. After a failed {@code createUi}, it first calls this method again with many steps, and checks that
     * the USIG stays stopped.
     *
     * @return true; the default returns false, which skips the test
     */
    protected boolean cutOffAfter(UsigContext context, int steps) throws Exception {
        return false;
    }

    /**
     * Like {@link #crash}, but the machine loses power: the device forgets its volatile memory without a shutdown, and
     * files lose what was not synced.
     *
     * @return the context to open; the default returns empty, which skips the test
     */
    protected Optional<UsigContext> losePower(UsigContext context) throws Exception {
        return Optional.empty();
    }

    /**
     * Returns whether the counter continues after {@link #losePower}. If not, {@code open} may throw a
     * {@link dev.quorate.usig.UsigStateException} that needs a new generation, and the test renews the USIG. A silent gap still
     * fails.
     */
    protected boolean survivesPowerLoss() {
        return true;
    }

    /**
     * Makes the device unreachable while the USIG is open, and leaves its state intact. {@link #start} brings it back.
     *
     * @return true; the default returns false, which skips the test
     */
    protected boolean removeDevice(UsigContext context) throws Exception {
        return false;
    }

    /**
     * Resets the device to its factory state while the USIG is closed. The device stays reachable, and the USIG's directory
     * stays as it is.
     *
     * @return true; the default returns false, which skips the test
     */
    protected boolean clearDevice(UsigContext context) throws Exception {
        return false;
    }

    /**
     * Does what your documentation asks of an operator whose replica has lost its USIG's directory, or all files in it, before the
     * replica is started again: by default, nothing. The tests spare the files that are the same at {@code peer},
     * such as a shared secret.
     */
    protected void afterDiskLoss(UsigContext context, UsigContext peer) throws Exception {
        // A self-contained USIG needs nothing.
    }

    /**
     * Returns the maximum number of identifiers that one loop of a test creates. Values below 8 count as 8. The test that fills
     * {@code maxUnconfirmed()} is skipped if that takes more.
     */
    protected int maxUisInALoop() {
        return Integer.MAX_VALUE;
    }

    /** Returns the number of places at which each file in the USIG's directory is damaged, one at a time. */
    protected int damagedPlaces() {
        return 64;
    }

    @BeforeEach
    final void setUp() {
        bench = new Workbench(this, folder);
    }

    @AfterEach
    final void tidyUp() throws Exception {
        bench.close();
    }

    @Override
    public final Workbench bench() {
        return bench;
    }
}
