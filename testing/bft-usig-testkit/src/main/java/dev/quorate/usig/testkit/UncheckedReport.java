package dev.quorate.usig.testkit;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** Prints what a test class could not check, since build tools show only the number of skipped tests. One instance per class. */
final class UncheckedReport implements AfterEachCallback, TestWatcher, AfterAllCallback {
    private final Set<String> unchecked = new ConcurrentSkipListSet<>();

    @Override
    public void afterEach(ExtensionContext test) {
        Workbench bench = ((UsigContract) test.getRequiredTestInstance()).bench();
        if (bench != null) {
            unchecked.addAll(bench.unchecked());
        }
    }

    @Override
    public void testDisabled(ExtensionContext test, Optional<String> reason) {
        unchecked.add(test.getDisplayName() + ", which is disabled");
    }

    @Override
    public void afterAll(ExtensionContext tests) {
        unchecked.forEach(what -> System.out.println(tests.getDisplayName() + ": NOT CHECKED: " + what + "."));
    }
}
