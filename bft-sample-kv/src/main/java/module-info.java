/** The sample: a replicated key-value store and its client. */
open module dev.quorate.sample.kv {
    requires transitive dev.quorate.core;

    exports dev.quorate.sample.kv;
}
