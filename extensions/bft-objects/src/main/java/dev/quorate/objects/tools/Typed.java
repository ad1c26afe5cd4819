package dev.quorate.objects.tools;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.BftClient;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Losses;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.tools.Refusal.Why;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Value;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A client's type for the values of a map or a queue. Each value is stored with the shape of its writer, and read by that shape. The
 * client may write and take if it can read the type with which the object was created. Thread-safe.
 */
final class Typed<T> {
    private final BftClient client;
    private final ObjectId id;
    private final Codec<T> codec;
    /** The object's type, if it was found to be another one that this client can read. */
    private volatile String accepted = "";

    Typed(BftClient client, ObjectId id, Codec<T> codec) {
        this.client = client;
        this.id = id;
        this.codec = codec;
    }

    Use use() {
        return new Use(id, 1, codec.shape(), accepted);
    }

    /** Makes a call that depends on the object's type. */
    <R> CompletableFuture<R> send(Function<Use, CompletableFuture<R>> call) {
        return Caller.recover(
                call.apply(use()),
                failure -> Caller.refusal(failure, Why.TYPE)
                        .map(refusal -> call.apply(accept(refusal.text())))
                        .orElseGet(() -> CompletableFuture.failedFuture(failure)));
    }

    private Use accept(String type) {
        try {
            decoder(type, Evolution.LENIENT);
        } catch (UnfitException e) {
            throw new IllegalArgumentException("The " + id + " holds " + type + ", which cannot be read as "
                    + codec.shape() + ": use that type, or another name. " + e.getMessage());
        }
        accepted = type;
        return new Use(id, 1, codec.shape(), type);
    }

    byte[] encode(T value) {
        return Losses.through(client, () -> {
            Losses.requireNoneIn(List.of(codec));
            return codec.encode(value);
        });
    }

    /** The value and its shape may come from a hostile client. Throws an {@link IllegalArgumentException} if it cannot be read. */
    T decode(Value value) {
        return Losses.through(client, () -> decode(value, Evolution.LENIENT));
    }

    /** Decodes a value that is about to be replaced. Also throws if it has a component that this client lacks, and so would erase. */
    T decodeWhole(Value value) {
        T known = decode(value, Evolution.LENIENT);
        try {
            decode(value, Evolution.LOSSLESS);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "A value of the " + id + " was written as " + value.type() + ", and " + codec.shape()
                            + " would erase a part of it: upgrade this client, or name a removed component in @Dropped",
                    e.getCause());
        }
        return known;
    }

    private T decode(Value value, Evolution evolution) {
        if (value.type().isEmpty() || value.type().equals(codec.shape())) {
            return codec.decode(value.bytes(), Codec.Source::ofOtherClient);
        }
        try {
            CodedInputStream in = CodedInputStream.newInstance(value.bytes());
            T read = decoder(value.type(), evolution).read(Codec.Source.ofOtherClient(in));
            if (!in.isAtEnd()) {
                throw new IOException("bytes follow the value");
            }
            return read;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "A value of the " + id + " was written as " + value.type() + ", and cannot be read as "
                            + codec.shape(),
                    e);
        }
    }

    private Decoder<T> decoder(String type, Evolution evolution) {
        return evolution.decoder(Shape.parse(type), codec);
    }
}
