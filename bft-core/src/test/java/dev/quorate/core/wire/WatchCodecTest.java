package dev.quorate.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.wire.proto.Wire;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The changes in a WATCH-REPLY are hostile bytes. Each report here covers the positions 2 and 3. */
class WatchCodecTest {
    private static WatchReply read(byte[] changes) {
        return WatchCodec.reply(
                0,
                Wire.WatchReply.newBuilder()
                        .setSession(1)
                        .setNumber(1)
                        .setOutcome(1)
                        .setSince(1)
                        .setPosition(3)
                        .setValue(ByteString.copyFrom(changes))
                        .build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00000000000002",
                "0000000000000002 7fffffff",
                "0000000000000002 ffffffff ffffffff",
                "0000000000000002 00000000 fffffffe",
                "0000000000000002 00000000 00000002 61",
                "0000000000000001 00000000 ffffffff",
                "0000000000000004 00000000 ffffffff",
                "0000000000000002 00000000 ffffffff 0000000000000002 00000000 ffffffff",
                "0000000000000003 00000000 ffffffff 0000000000000002 00000000 ffffffff"
            })
    void changesThatAreCutShortOrOutOfOrderAreRefused(String hex) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(HexFormat.of().parseHex(hex.replace(" ", ""))));
    }

    @Test
    void manySmallChangesCountWithWhatTheyTakeOnTheHeap() {
        assertThat(((WatchReply.Report) read(deletions(8_000)).content()).changes())
                .hasSize(8_000);
        assertThatIllegalArgumentException().isThrownBy(() -> read(deletions(9_000)));
    }

    private static byte[] deletions(int count) {
        ByteBuffer out = ByteBuffer.allocate(20 * count);
        for (int key = 0; key < count; key++) {
            out.putLong(2).putInt(Integer.BYTES).putInt(key).putInt(-1);
        }
        return out.array();
    }
}
