/** Records what replicas do, and shows it as a space-time diagram. */
open module dev.quorate.trace {
    requires transitive dev.quorate.core;
    requires tools.jackson.core;

    exports dev.quorate.trace;
}
