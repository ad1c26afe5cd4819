package dev.quorate.objects.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallKey;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.MethodShape;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Untyped;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Shows a call and its outcome as {@link Untyped} values. What cannot be read to its end as an object's call stays bytes. */
public final class Calls {
    private static final Shape TEXT = Shape.parse("String");

    private Calls() {}

    /** The members that tell of a call. {@code value} is the reply, or the reason of a refusal. */
    public static Map<String, Object> show(Bytes operation, CallKey.Outcome.Kind outcome, Bytes value) {
        Map<String, Object> ending =
                switch (outcome) {
                    case RETURNED -> Untyped.object("outcome", "answered", "resultBytes", value);
                    case REFUSED ->
                        Untyped.object("outcome", "refused", "reason", new String(value.unsafeArray(), UTF_8));
                    case FAILED -> Untyped.object("outcome", "failed");
                    case TOO_LARGE -> Untyped.object("outcome", "too-large");
                };
        Map<String, Object> shown;
        try {
            CodedInputStream in = CodedInputStream.newInstance(operation.unsafeArray());
            require(in.readFixed64() == ObjectFormat.DESCRIBED);
            MethodShape method = MethodShape.parse(in.readString());
            shown = Untyped.object(
                    "method",
                    method.name(),
                    "arguments",
                    Untyped.readAll(method.parameters(), new Codec.Source(in, true, true)));
            require(in.isAtEnd());
            if (outcome == CallKey.Outcome.Kind.RETURNED) {
                ending = reply(method, source(value.unsafeArray()));
            }
        } catch (IOException | RuntimeException e) {
            shown = Untyped.object("callBytes", operation);
        }
        shown.putAll(ending);
        return shown;
    }

    private static Map<String, Object> reply(MethodShape method, Codec.Source in) throws IOException {
        boolean isThrown = in.in().readBool();
        String shape = in.in().readString();
        Map<String, Object> shown;
        if (isThrown) {
            shown = thrown(shape, in);
        } else {
            Optional<Shape> result = shape.isEmpty() ? method.result() : Optional.of(Shape.parse(shape));
            shown = Untyped.object(
                    "outcome", "returned", "result", result.isEmpty() ? null : Untyped.read(result.get(), in));
        }
        require(in.in().isAtEnd());
        return shown;
    }

    /** The shape is {@code Denied(message, long)} or {@code Denied(, long)}. In the second case, a message may follow the fields. */
    private static Map<String, Object> thrown(String shape, Codec.Source in) throws IOException {
        String[] parts = shape.split("\\(", 2);
        Object message = parts[1].startsWith("message") ? Untyped.read(TEXT, in) : null;
        MethodShape constructor = MethodShape.parse(parts[0] + ".new(" + parts[1].replaceFirst("^(message)?(, )?", ""));
        List<Object> fields = Untyped.readAll(constructor.parameters(), in);
        return Untyped.object(
                "outcome",
                "threw",
                "exception",
                Map.of(parts[0], fields),
                "reason",
                in.in().isAtEnd() ? message : Untyped.read(TEXT, in));
    }

    /** For bytes that the replicas have written. */
    static Codec.Source source(byte[] bytes) {
        return new Codec.Source(CodedInputStream.newInstance(bytes), false);
    }

    static void require(boolean fits) throws IOException {
        if (!fits) {
            throw new IOException("replicated objects do not write these bytes");
        }
    }
}
