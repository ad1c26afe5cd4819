package dev.quorate.simulator.check;

import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.List;

/** How reports put what clients ask a service for, and what they are told. */
public interface ServiceWords {
    /** For services that have no words: how many bytes, and the first of them. */
    ServiceWords BYTES = new ServiceWords() {
        @Override
        public String operation(Bytes operation) {
            return operation.toString();
        }

        @Override
        public String result(Bytes operation, Bytes result) {
            return result.toString();
        }
    };

    /** An operation, such as {@code deposit(ann, 5)}. */
    String operation(Bytes operation);

    /** A run's first ordered operation, with anything that the service does just before it. */
    default String firstOperation(Bytes operation) {
        return operation(operation);
    }

    /** The result of an operation. */
    String result(Bytes operation, Bytes result);

    /** What the runs so far have left untested, for a reader of the test's output. */
    default List<String> remarks() {
        return List.of();
    }

    /** What to write to run a seed again. */
    default String repeat(long seed) {
        return "run(" + seed + ") of the same Simulation";
    }

    /** The end of an operation, whether it has a result or not. */
    default String end(Bytes operation, Result result) {
        return result.outcome() == Result.Outcome.OK
                ? result(operation, result.value())
                : result.outcome().toString();
    }
}
