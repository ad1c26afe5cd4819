package dev.quorate.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Wrappers;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The project's test of this name cannot see this module, which Maven builds beside it. */
class CompleteWrappersTest {
    @Test
    void noWrapperInheritsADefaultMethod() throws Exception {
        assertThat(Wrappers.inheritedDefaults(Path.of(""))).isEmpty();
    }
}
