package dev.quorate.objects.call;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.MethodShape;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * A call in the journal or in a receipt, read in today's types. Its values are converted like stored data, so a component that today's
 * types lack is an error unless they declare it as dropped.
 */
public final class RecordedCall {
    private final Codec.Source in;
    private final MethodShape written;

    /** @param operation may be hostile, because the bytes of a refused call are its client's */
    public RecordedCall(Bytes operation) {
        this.in = new Codec.Source(CodedInputStream.newInstance(operation.unsafeArray()), true, true);
        try {
            if (operation.length() < Long.BYTES || in.in().readFixed64() != ObjectFormat.DESCRIBED) {
                throw new IOException("it names no method");
            }
            this.written = MethodShape.parse(in.in().readString());
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
    }

    /** Returns the reply, or throws what the caller got in its place. */
    public static byte[] replyOf(CallKey.Outcome outcome) {
        try {
            return outcome.result();
        } catch (InvocationException e) {
            throw outcome.kind() == CallKey.Outcome.Kind.FAILED ? e.withFate(InvocationException.Fate.NO_EFFECT) : e;
        }
    }

    public List<Object> arguments(Class<?> type) {
        return read(signatureIn(type).parameters());
    }

    public Object timerKey(Type keyType) {
        return read(List.of(Codecs.of(keyType))).get(0);
    }

    public Object result(Class<?> type, byte[] reply) throws Exception {
        Signature signature = signatureIn(type);
        if (Signature.isThrown(reply) || signature.result().isEmpty()) {
            return signature.answer(reply);
        }
        Codec.Source value = new Codec.Source(CodedInputStream.newInstance(reply), false);
        value.in().readBool();
        // A reply names its type only if that differs from the one in the call.
        String named = value.in().readString();
        Shape shape = named.isEmpty()
                ? written.result()
                        .orElseThrow(() -> new UnfitException(
                                written.name() + " returned nothing then: read this call with DecodedCall"))
                : Shape.parse(named);
        return Evolution.STRICT.decoder(shape, signature.result().orElseThrow()).read(value);
    }

    private List<Object> read(List<Codec<Object>> parameters) {
        List<Decoder<Object>> decoders = decoders(parameters);
        try {
            Object[] values = Decoder.readAll(decoders, in);
            if (!in.in().isAtEnd()) {
                throw new IOException("bytes follow the arguments");
            }
            return Collections.unmodifiableList(Arrays.asList(values));
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
    }

    /** Chooses among overloads as the replicas do: the one with exactly these types, or else the only one that they convert to. */
    private Signature signatureIn(Class<?> type) {
        List<Signature> fitting = new ArrayList<>();
        String reason = type.getSimpleName() + " has no such method";
        for (Signature signature : Signature.of(type)) {
            if (!signature.name().equals(written.name())) {
                continue;
            } else if (signature.forms().anyMatch(this::hasSameParameters)) {
                return signature;
            }
            try {
                var _ = decoders(signature.parameters());
                fitting.add(signature);
            } catch (UnfitException e) {
                reason = e.getMessage();
            }
        }
        if (fitting.size() != 1) {
            throw new UnfitException("cannot read a call of " + written.name() + ": "
                    + (fitting.isEmpty() ? reason : "several overloads fit")
                    + ". Use the service's current interface, or DecodedCall");
        }
        return fitting.get(0);
    }

    private boolean hasSameParameters(Signature form) {
        return form.shape().withoutConstants().parameters().equals(written.parameters());
    }

    private List<Decoder<Object>> decoders(List<Codec<Object>> parameters) {
        if (parameters.size() != written.parameters().size()) {
            throw new UnfitException("the call had " + written.parameters().size() + " arguments");
        }
        List<Decoder<Object>> decoders = new ArrayList<>();
        for (Codec<Object> parameter : parameters) {
            decoders.add(Evolution.STRICT.decoder(written.parameters().get(decoders.size()), parameter));
        }
        return decoders;
    }

    private static UnfitException unreadable(Exception why) {
        return new UnfitException(
                "cannot read the call in these types (" + why.getMessage() + "): read it with DecodedCall");
    }
}
