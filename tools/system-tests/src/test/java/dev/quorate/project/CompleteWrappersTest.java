package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Wrappers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A wrapper that inherits a default method silently switches off a feature of what it wraps. */
class CompleteWrappersTest {
    /** The first has a test of this name itself, and the others no classes of Quorate. */
    private static final Set<String> OTHER_MODULES =
            Set.of("benchmark", "bft-bom", "bft-parent", "system-tests", "starter");

    /** Patterns of the defaults that are inherited on purpose. */
    private static final List<String> INTENDED = List.of(
            // These defaults call the wrapper's other methods, and passing them on would bypass the wrapper.
            " StateMap.withPrefix",
            "SplitMap inherits StateMap.descending",
            " Trust.withUsig(Of)?",
            " WatchRule.onlyFor",
            " Codec.(encode|decode|readBack)",
            // These defaults pass the call on.
            " Wrapper.(isConstant|write|shape|sample)",
            // Each subclass decides on receipts, and is checked itself.
            "ClientView inherits BftClient.(invoke|read)WithReceipt",
            // These use another instance for a part of their work, and do not stand in for it.
            "IsolatedUsigProvider inherits UsigProvider.(initAll|changeableSettings|enrolment|remove)",
            "StoredIndex inherits Selectable.*",
            "OfflineUsigs inherits UsigProvider.*",
            "BadRelay.* inherits Behaviour.*",
            "OldUsig inherits Behaviour.(delayNanos|hear)");

    @Test
    void noWrapperInheritsADefaultMethod() throws Exception {
        List<String> inherited = new ArrayList<>();
        for (Map.Entry<String, Path> module : Sources.modules().entrySet()) {
            if (!OTHER_MODULES.contains(module.getKey())) {
                inherited.addAll(Wrappers.inheritedDefaults(module.getValue()));
            }
        }
        for (String pattern : INTENDED) {
            assertThat(inherited.removeIf(line -> line.matches(".*" + pattern)))
                    .as("%s is still needed", pattern)
                    .isTrue();
        }

        assertThat(inherited)
                .as("Pass these calls on, or say in INTENDED why not")
                .isEmpty();
    }
}
