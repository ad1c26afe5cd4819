package dev.quorate.core.check;

import java.util.List;

/** What a value may refer to. Other objects that a call creates are known only by their classes. */
sealed interface Referent permits Held, Referent.Closure, Referent.Text {
    /** A lambda. Its parameters are those of the interface's method, without the captured values. */
    record Closure(String method, List<Flow> parameters, Flow result) implements Referent {}

    /** A string. Its constant is null if it is known only at run time. */
    record Text(String constant) implements Referent {
        static final Text UNKNOWN = new Text(null);
    }
}
