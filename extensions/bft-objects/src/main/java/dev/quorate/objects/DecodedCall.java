package dev.quorate.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallKey;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.ExceptionShape;
import dev.quorate.objects.codec.MethodShape;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.journal.JournalEntry;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The method, arguments and outcome of a call to a replicated object, decoded without the object's classes.
 *
 * <pre>{@code
 * DecodedCall call = DecodedCall.of(receipt.check(cluster));
 * boolean isPaid = call.method().equals("Bank.pay")
 *         && call.arguments().equals(Optional.of(List.of("ann", "500")))
 *         && call.outcome() == DecodedCall.Outcome.RETURNED;
 * }</pre>
 *
 * <p>Values have the form in which the commands print them as JSON: maps, lists, strings, numbers, booleans and null. A record is a
 * map, and a {@code long} is a string. Malformed bytes cause no exception. Thread-safe, unless you modify the values.
 */
public final class DecodedCall {
    private static final Shape TEXT = Shape.parse("String");

    /** How a call ended. Only {@link #RETURNED} confirms success. */
    public enum Outcome {
        RETURNED,
        /** The method threw an exception that it declares, and the call was rolled back. */
        THREW,
        REFUSED,
        /** The method threw an exception that it does not declare. */
        FAILED,
        /** The reply exceeded {@code maxResultBytes}, and is lost. Below level 5, it may have been a declared exception. */
        TOO_LARGE,
        /** The reply is in an unknown format, and may mean success or failure. */
        ANSWERED
    }

    /** A declared exception: the stored name of its class, and the values of its fields in order. */
    public record DeclaredException(String name, List<@Nullable Object> fields) {}

    /** A decoded reply. Each part is null if the reply lacks it. */
    private record Reply(Shape shape, Object result, DeclaredException exception, String message) {}

    private final String method;
    private final Bytes operation;
    private final Bytes value;
    private final Optional<MethodShape> described;
    private final Optional<List<Object>> arguments;
    private final Optional<Reply> reply;
    private final Outcome outcome;

    /** @param head the call, or as much of its beginning as is known */
    private DecodedCall(String name, Bytes head, Bytes operation, CallKey.Outcome.Kind kind, Bytes value) {
        Codec.Source in = new Codec.Source(CodedInputStream.newInstance(head.unsafeArray()), true, true);
        this.operation = operation;
        this.value = value;
        this.described = attempt(() -> in.in().readFixed64() == ObjectFormat.DESCRIBED
                ? MethodShape.parse(in.in().readString())
                : null);
        this.method = described.map(MethodShape::name).orElse(name);
        this.arguments =
                described.flatMap(shape -> attempt(() -> ifAtEnd(Untyped.readAll(shape.parameters(), in), in)));
        boolean hasReply = kind == CallKey.Outcome.Kind.RETURNED && !method.isEmpty();
        this.reply = hasReply ? attempt(this::readReply) : Optional.empty();
        this.outcome = switch (kind) {
            case RETURNED -> {
                if (hasReply && Signature.isThrown(value.unsafeArray())) {
                    yield Outcome.THREW;
                }
                yield reply.isPresent() ? Outcome.RETURNED : Outcome.ANSWERED;
            }
            case REFUSED -> Outcome.REFUSED;
            case FAILED -> Outcome.FAILED;
            case TOO_LARGE -> Outcome.TOO_LARGE;
        };
    }

    /** Decodes the call that a receipt proves. */
    public static DecodedCall of(ExecutedCall call) {
        return new DecodedCall("", call.operation(), call.operation(), call.outcome(), call.value());
    }

    /** Decodes a call or a timer in the journal. */
    public static DecodedCall of(JournalEntry entry) {
        Bytes sent = entry.operation().isEmpty() ? entry.unread() : entry.operation();
        return new DecodedCall(entry.method(), entry.operation(), sent, entry.outcome(), entry.value());
    }

    /**
     * Decodes the stored outcome of a call with an idempotency key. The replicas store neither the arguments nor the result's
     * type with it.
     *
     * @param type the interface through which the call was made. Unless it has exactly one method of that name, a result stays {@link Outcome#ANSWERED}
     */
    public static DecodedCall of(Class<?> type, CallKey.Outcome outcome) {
        List<Bytes> heads = Signature.of(type).stream()
                .filter(signature -> signature.name().equals(outcome.method()))
                .map(signature -> signature.in(0).head())
                .distinct()
                .toList();
        return new DecodedCall(
                outcome.method(),
                heads.size() == 1 ? heads.get(0) : Bytes.EMPTY,
                Bytes.EMPTY,
                outcome.kind(),
                outcome.value());
    }

    /** Returns the stored name, such as {@code Accounts.transfer}; empty if it is unknown. */
    public String method() {
        return method;
    }

    /** Returns the arguments in order, or empty if they are unknown or malformed. */
    public Optional<List<@Nullable Object>> arguments() {
        return arguments;
    }

    public Outcome outcome() {
        return outcome;
    }

    /**
     * Returns the method's result, or null for a void method.
     *
     * @throws IllegalStateException unless the outcome is {@link Outcome#RETURNED}
     */
    public @Nullable Object result() {
        if (outcome != Outcome.RETURNED) {
            throw new IllegalStateException("the call has no result, because its outcome is " + outcome);
        }
        return reply.orElseThrow().result();
    }

    /** Returns the declared exception that the method threw, if it can be decoded. */
    public Optional<DeclaredException> exception() {
        return reply.map(Reply::exception);
    }

    /** Returns the reason for a refusal, or the message of a declared exception. */
    public Optional<String> reason() {
        return outcome == Outcome.REFUSED
                ? Optional.of(new String(value.unsafeArray(), UTF_8))
                : reply.map(Reply::message);
    }

    /** Returns the result type that the caller declared. This method is an API hook. */
    public Optional<Shape> expectedShape() {
        return described.flatMap(MethodShape::result);
    }

    /**
     * Returns the result type that the replicas wrote, or a shape whose parts are the exception's fields. This method is an API
     * hook.
     */
    public Optional<Shape> replyShape() {
        return reply.map(Reply::shape);
    }

    /** Returns a new map with the members that the commands print. A part that cannot be decoded appears as {@link Bytes}. */
    public Map<String, @Nullable Object> toMap() {
        Map<String, Object> members = method.isEmpty() ? Untyped.object() : Untyped.object("method", method);
        arguments.ifPresentOrElse(all -> members.put("arguments", all), () -> members.put("callBytes", operation));
        members.put("outcome", outcome.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        exception().ifPresent(thrown -> members.put("exception", Map.of(thrown.name(), thrown.fields())));
        if (outcome == Outcome.RETURNED) {
            members.put("result", result());
        } else if (outcome == Outcome.REFUSED || exception().isPresent()) {
            members.put("reason", reason().orElse(null));
        } else if (outcome == Outcome.THREW || outcome == Outcome.ANSWERED) {
            members.put("resultBytes", value);
        }
        return members;
    }

    @Override
    public String toString() {
        return toMap().toString();
    }

    private Reply readReply() throws IOException {
        Codec.Source in = new Codec.Source(CodedInputStream.newInstance(value.unsafeArray()), false);
        boolean isThrown = in.in().readBool();
        String written = in.in().readString();
        if (isThrown) {
            return readException(ExceptionShape.parse(written), in);
        }
        Shape shape = written.isEmpty() ? expectedShape().orElse(null) : Shape.parse(written);
        return ifAtEnd(new Reply(shape, shape == null ? null : Untyped.read(shape, in), null, null), in);
    }

    private static Reply readException(ExceptionShape shape, Codec.Source in) throws IOException {
        Object message = shape.beginsWithMessage() ? Untyped.read(TEXT, in) : null;
        DeclaredException exception = new DeclaredException(shape.name(), Untyped.readAll(shape.fields(), in));
        return new Reply(Shape.generic(shape.name(), shape.fields()), null, exception, (String)
                (in.in().isAtEnd() ? message : Untyped.read(TEXT, in)));
    }

    private static <T> T ifAtEnd(T value, Codec.Source in) throws IOException {
        return in.in().isAtEnd() ? value : null;
    }

    private interface Reading<T> {
        T read() throws IOException;
    }

    private static <T> Optional<T> attempt(Reading<T> reading) {
        try {
            return Optional.ofNullable(reading.read());
        } catch (IOException | RuntimeException e) {
            return Optional.empty(); // A hostile client, or another kind of service, has written these bytes.
        }
    }
}
