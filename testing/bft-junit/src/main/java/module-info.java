/** A JUnit extension that runs a cluster of real replicas in the test's process. */
open module dev.quorate.junit {
    requires transitive dev.quorate.core;
    requires transitive org.junit.jupiter.api;

    exports dev.quorate.junit;
}
