package dev.quorate.core.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.quorate.core.ConfigException;
import dev.quorate.core.wire.proto.Wire;

/** The protobuf library present at run time, which may differ from the one that Quorate was built with. */
public final class ProtobufRuntime {
    private ProtobufRuntime() {}

    /**
     * Encodes and decodes a message. Code that protobuf generated does not work with an older library, such as one that the
     * application pins, and would fail at the first message.
     *
     * @throws ConfigException that names the library, if it does not work
     */
    public static void require() {
        try {
            ByteString encoded = Wire.Envelope.newBuilder().setType(1).build().toByteString();
            if (Wire.Envelope.parseFrom(encoded).getType() != 1) {
                throw new IllegalStateException("a message is not read as it was written");
            }
        } catch (LinkageError | RuntimeException | InvalidProtocolBufferException e) {
            throw new ConfigException(
                    "the protobuf-java that this application runs with is too old for Quorate, or damaged: "
                            + MessageLite.class.getResource("MessageLite.class")
                            + ". Use the version that dev.quorate:bft-core depends on, or a newer one",
                    e);
        }
    }
}
