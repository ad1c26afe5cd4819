/** The tests that every USIG has to pass, for whoever writes one. */
open module dev.quorate.usig.testkit {
    requires transitive dev.quorate.usig;
    requires java.management;
    requires org.assertj.core;
    requires transitive org.junit.jupiter.api;
    requires org.junit.jupiter.params;

    exports dev.quorate.usig.testkit;
}
