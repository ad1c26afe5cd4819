package dev.quorate.objects.call;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallRules;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.MethodShape;
import dev.quorate.objects.codec.NormalForm;
import dev.quorate.objects.codec.ObjectFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * A call that a replica has received, and how its client wants the reply.
 *
 * <p>A call is {@link ObjectFormat#DESCRIBED}, the {@linkplain Signature#description description} of the client's method, and the arguments.
 * Its reply is whether the method threw, a shape, and the value. The shape is empty for a result that is as the client described it.
 *
 * <p>Calls of the first format stay valid, because stored logs contain them. They begin with the method's {@linkplain Signature#id
 * id}. Their reply is 0 and the result, or the number of the exception and its parts.
 */
public final class Call {
    /** The reply of a method that returns nothing. */
    public static final Bytes NO_RESULT = Bytes.wrap(new byte[2]);

    /** In characters. Parsing takes the service's thread. */
    private static final int MAX_NORMALIZED_DESCRIPTION = 32 << 10;

    private final Signature signature;
    private final Object[] arguments;
    /** The shape to send with a result; empty in the first format. */
    private final Optional<String> resultShape;

    Call(Signature signature, Object[] arguments, Optional<String> resultShape) {
        this.signature = signature;
        this.arguments = arguments;
        this.resultShape = resultShape;
    }

    public Signature signature() {
        return signature;
    }

    public Object[] arguments() {
        return arguments;
    }

    public boolean hasFirstFormat() {
        return resultShape.isEmpty();
    }

    /** The reply if the method has returned. From level 3 on, one that no client can get is not written to its end. */
    public byte[] returned(Object value, CallRules rules) {
        return Codec.bytesOf(
                out -> {
                    out.writeUInt32NoTag(0);
                    if (resultShape.isPresent()) {
                        out.writeStringNoTag(resultShape.get());
                    }
                    if (signature.result().isPresent()) {
                        signature.result().get().write(value, out);
                    }
                },
                rules.has(Versions.Feature.CONTAINED_CALLS) ? rules.maxResultBytes() : Integer.MAX_VALUE - 1);
    }

    /** The reply if the method has thrown; empty if the exception is not declared. */
    public Optional<byte[]> thrown(Throwable exception, CallRules rules) {
        List<Thrown> declared = signature.exceptions();
        return declared.stream()
                .filter(each -> each.is(exception))
                .findFirst()
                .map(thrown -> Codec.bytesOf(out -> {
                    out.writeUInt32NoTag(resultShape.isPresent() ? 1 : declared.indexOf(thrown) + 1);
                    if (resultShape.isPresent()) {
                        out.writeStringNoTag(thrown.shape());
                    }
                    thrown.write(exception, out);
                    boolean hasSubclass = resultShape.isPresent()
                            && rules.has(Versions.Feature.THROWN_SUBCLASSES)
                            && signature.subclasses().write(exception, thrown, out);
                    if (!hasSubclass && resultShape.isPresent() && rules.has(Versions.Feature.CONTAINED_CALLS)) {
                        thrown.writeLostMessage(exception, out);
                    }
                }));
    }

    /** A call in the one form that all calls with equal arguments share; any other bytes as they are. Stored outcomes depend on this form. */
    public static Bytes normalForm(Bytes call) {
        CodedInputStream in = CodedInputStream.newInstance(call.unsafeArray());
        try {
            String description = in.readFixed64() == ObjectFormat.DESCRIBED ? in.readString() : "";
            return description.contains("<") && description.length() <= MAX_NORMALIZED_DESCRIPTION
                    ? NormalForm.of(MethodShape.parse(description).parameters(), call.unsafeArray(), in)
                    : call;
        } catch (IOException | RuntimeException e) {
            return call;
        }
    }

    /** A reply to this call, as a client with the present description of the method could get it. */
    public byte[] describedReply(byte[] reply) {
        if (!hasFirstFormat()) {
            return reply;
        }
        return Codec.bytesOf(out -> {
            CodedInputStream in = CodedInputStream.newInstance(reply);
            int thrown = in.readUInt32();
            out.writeBoolNoTag(thrown > 0);
            out.writeStringNoTag(
                    thrown > 0 ? signature.exceptions().get(thrown - 1).shape() : "");
            out.writeRawBytes(reply, in.getTotalBytesRead(), reply.length - in.getTotalBytesRead());
        });
    }

    /** In the words of its user: {@code deposit(ann, 5)}. */
    @Override
    public String toString() {
        StringJoiner words = new StringJoiner(", ", signature.method().getName() + "(", ")");
        for (Object argument : arguments) {
            words.add(String.valueOf(argument));
        }
        return words.toString();
    }
}
