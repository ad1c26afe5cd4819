package dev.quorate.simulator.determinism;

import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.check.ServiceWords;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * What a replay observed at its start, or in one call or timer. It holds only what replicas must agree on, and so neither the message
 * of an unexpected exception nor any text from a {@code toString}. Bytes are in hex.
 *
 * @param call the index among the recorded calls, {@link #START} or {@link #TIMER}
 * @param timerKey empty unless a timer fired
 * @param value the result, the reason of a refusal, or the class of an error
 * @param entries a digest of each map entry that changed, by its key
 * @param fields a digest of each {@linkplain ReplaySubject#fields field} that changed, by its name
 */
record Step(
        int call,
        String timerKey,
        Ending ending,
        String value,
        SortedMap<String, String> entries,
        SortedMap<String, String> fields)
        implements Serializable {
    static final int START = -1;
    static final int TIMER = -2;

    private static final int SHOWN_CHARACTERS = 300;

    enum Ending {
        RESULT,
        REFUSAL,
        /** A result or refusal of which only a digest is kept. */
        LONG_ANSWER,
        EXCEPTION,
        ERROR
    }

    /** Names the call or timer. */
    String name(Recording recording, ReplicatedService service, ServiceWords words) {
        if (call == START) {
            return "creating the service";
        } else if (call == TIMER) {
            return "the timer " + service.describeKey(Bytes.fromHex(timerKey)).orElse("0x" + timerKey);
        }
        Operation operation = recording.calls().get(call).operation();
        boolean isFirst = recording.calls().stream().limit(call).allMatch(Recording.Call::isFastRead);
        return shortened(isFirst ? words.firstOperation(operation.bytes()) : words.operation(operation.bytes()))
                + " at position " + operation.sequenceNumber().value();
    }

    /** Says how this step differs from the same step in another JVM. */
    String contrast(Step other, Recording recording, ReplicatedService service, ServiceWords words) {
        if (call != other.call || !timerKey.equals(other.timerKey)) {
            return "Another JVM runs " + other.name(recording, service, words) + " instead.";
        }
        List<String> sentences = new ArrayList<>();
        if (ending != other.ending || !value.equals(other.value)) {
            sentences.add("It gives " + answer(recording, words) + " in one, but " + other.answer(recording, words)
                    + " in another.");
        }
        List<String> keys = differing(entries, other.entries);
        // A changed size follows from a changed entry, so it is named last.
        keys.stream()
                .flatMap(key -> service.describeKey(Bytes.fromHex(key)).stream())
                .min(Comparator.comparing(name -> name.endsWith(".size()")))
                .or(() -> differing(fields, other.fields).stream().findFirst())
                .or(() -> keys.stream().findFirst().map(key -> "the key 0x" + key))
                .ifPresent(name -> sentences.add("Afterwards, " + shortened(name) + " differs."));
        return String.join(" ", sentences);
    }

    private String answer(Recording recording, ServiceWords words) {
        return shortened(
                switch (ending) {
                    case RESULT ->
                        call < 0
                                ? "no exception"
                                : words.result(
                                        recording.calls().get(call).operation().bytes(), Bytes.fromHex(value));
                    case REFUSAL ->
                        "the refusal \"" + new String(Bytes.fromHex(value).toArray(), StandardCharsets.UTF_8) + "\"";
                    case LONG_ANSWER -> "a long answer with the digest " + value;
                    case EXCEPTION -> "an exception";
                    case ERROR -> value;
                });
    }

    /** Returns the keys whose values differ, in order. */
    static <K extends Comparable<K>> List<K> differing(Map<K, ?> one, Map<K, ?> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .distinct()
                .sorted()
                .toList();
    }

    static String shortened(String text) {
        String line = text.replace("\r", "\\r").replace("\n", "\\n");
        return line.length() > SHOWN_CHARACTERS ? line.substring(0, SHOWN_CHARACTERS) + "..." : line;
    }
}
