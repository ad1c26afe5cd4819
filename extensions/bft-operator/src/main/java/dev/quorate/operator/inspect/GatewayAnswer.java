package dev.quorate.operator.inspect;

import static dev.quorate.operator.inspect.Verdict.CONTRADICTED;
import static dev.quorate.operator.inspect.Verdict.UNVERIFIED;
import static dev.quorate.operator.inspect.Verdict.VERIFIED;
import static dev.quorate.operator.inspect.Verdict.unverifiedIf;
import static dev.quorate.operator.inspect.Verdict.verifiedIf;
import static dev.quorate.operator.inspect.Verdict.worstOf;

import dev.quorate.core.ProvenEntries;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.DecodedCall;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.inspect.States;
import dev.quorate.operator.cli.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Compares the readable members of a gateway's answer with its receipt or proof, by the rules in docs/internals/call-format.md. */
record GatewayAnswer(Map<String, Object> members) {
    private static final String SIGNED_AS = "signedAs";

    /** A gateway may shorten a detail, but not below this length. */
    private static final int MIN_SHORTENED = 1000;

    /** @param current the declarations of the stored collections, if the command has the service's classes */
    Verdict compare(String member, ProvenEntries proven, States state, List<String> current) {
        Object shown = members.get(member);
        if (member.equals("entries")
                && shown instanceof List<?> entries
                && entries.size() == proven.entries().size()) {
            List<?> all = (List<?>) state.proven(proven).get("entries");
            ValueComparison values = new ValueComparison(Optional.empty(), Optional.empty(), true);
            return worstOf(all.size(), i -> {
                Map<?, ?> signed = (Map<?, ?>) all.get(i);
                if (!signed.containsKey("key")) {
                    return UNVERIFIED; // The service has a format of its own.
                }
                Bytes value = proven.entries().get(i).value();
                return values.entry(
                        state.entryTypes(value), signed, entries.get(i), () -> state.isOutdated(value, current));
            });
        } else if (member.equals("proof")) {
            return members.containsKey("entries") ? VERIFIED : UNVERIFIED;
        }
        return verifiedIf(
                switch (member) {
                    case "position" -> Long.toString(proven.position().value()).equals(shown);
                    case "complete" ->
                        shown instanceof Boolean isComplete
                                && (!isComplete || proven.rest().isEmpty());
                    default -> false;
                });
    }

    Verdict compare(String member, DecodedCall call) {
        Object shown = members.get(member);
        return switch (member) {
            case "receipt" -> showsOutcome(call) ? VERIFIED : UNVERIFIED;
            case SIGNED_AS -> VERIFIED;
            case "result" -> result(shown, call);
            case "exception" ->
                call.exception().isPresent()
                        ? exception(shown, call)
                        : unverifiedIf(call.outcome() == DecodedCall.Outcome.THREW);
            case "type" -> problem(shown, call, ProblemKind::type);
            case "title" -> problem(shown, call, ProblemKind::title);
            case "status" -> problem(shown, call, ProblemKind::status);
            case "outcome" ->
                call.outcome() == DecodedCall.Outcome.TOO_LARGE && "unknown".equals(shown)
                        ? VERIFIED
                        : problem(shown, call, ProblemKind::outcome);
            case "detail" ->
                members.containsKey("title") && shown instanceof String detail ? detail(detail, call) : CONTRADICTED;
            default -> CONTRADICTED;
        };
    }

    /** Tools read a missing result as null, and an answer without a problem as a success. */
    private boolean showsOutcome(DecodedCall call) {
        return switch (call.outcome()) {
            case RETURNED -> members.containsKey("result") || call.result() == null;
            case ANSWERED -> members.containsKey("result");
            case THREW, REFUSED, FAILED, TOO_LARGE -> members.containsKey("title");
        };
    }

    private static Verdict problem(Object shown, DecodedCall call, Function<ProblemKind, Object> member) {
        Stream<ProblemKind> possible = switch (call.outcome()) {
            case RETURNED, TOO_LARGE -> Stream.of(ProblemKind.NO_RESULT);
            case THREW -> Stream.of(ProblemKind.EXCEPTION, ProblemKind.REFUSED);
            case REFUSED -> Stream.of(ProblemKind.REFUSED);
            case FAILED -> Stream.of(ProblemKind.SERVICE_FAILED);
            case ANSWERED -> Stream.of(ProblemKind.NO_RESULT, ProblemKind.REFUSED);
        };
        return verifiedIf(possible.map(member).anyMatch(value -> JsonText.shows(shown, value)));
    }

    private Verdict detail(String detail, DecodedCall call) {
        boolean isQuoted = call.outcome() == DecodedCall.Outcome.REFUSED || members.containsKey("exception");
        if (!isQuoted || call.reason().isEmpty()) {
            return UNVERIFIED;
        }
        String reason = call.reason().get();
        return verifiedIf(detail.equals(reason)
                || (detail.length() > MIN_SHORTENED
                        && detail.endsWith("...")
                        && reason.startsWith(detail.substring(0, detail.length() - 3))));
    }

    private Verdict result(Object shown, DecodedCall call) {
        if (call.outcome() != DecodedCall.Outcome.RETURNED) {
            return verifiedIf(call.outcome() == DecodedCall.Outcome.ANSWERED); // Left to the service's own command.
        }
        return call.expectedShape().isEmpty()
                ? verifiedIf(shown == null)
                : new ValueComparison(signedAs(), call.expectedShape(), false)
                        .compare(call.replyShape().get(), call.result(), shown);
    }

    /** The names of fields are not signed, and a gateway omits a field that a subclass hides. */
    private Verdict exception(Object shown, DecodedCall call) {
        if (!(shown instanceof Map<?, ?> choice)
                || choice.size() != 1
                || !(choice.values().iterator().next() instanceof Map<?, ?> fields)) {
            return CONTRADICTED;
        }
        Shape type = call.replyShape().orElseThrow();
        ValueComparison comparison = new ValueComparison(signedAs(), Optional.empty(), false);
        List<?> values = new ArrayList<>(fields.values());
        List<Object> signed = call.exception().orElseThrow().fields();
        int found = 0;
        for (int i = 0; i < signed.size() && found < values.size(); i++) {
            found += comparison.compare(type.parts().get(i), signed.get(i), values.get(found)) == CONTRADICTED ? 0 : 1;
        }
        return comparison
                .name("", List.of(), type.name(), choice.keySet().iterator().next())
                .and(signed.isEmpty() ? verifiedIf(values.isEmpty()) : unverifiedIf(found == values.size()));
    }

    private Optional<Map<?, ?>> signedAs() {
        return members.get(SIGNED_AS) instanceof Map<?, ?> names ? Optional.of(names) : Optional.empty();
    }
}
