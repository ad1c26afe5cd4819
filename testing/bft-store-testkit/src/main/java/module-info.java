/** The tests that every store has to pass, for whoever writes one. */
open module dev.quorate.store.testkit {
    requires transitive dev.quorate.core;
    requires org.assertj.core;
    requires transitive org.junit.jupiter.api;
    requires org.junit.jupiter.params;

    exports dev.quorate.store.testkit;
}
