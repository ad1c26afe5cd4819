package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CLUSTER;
import static dev.quorate.core.wire.WireFixture.MAX_OPERATION;
import static dev.quorate.core.wire.WireFixture.MAX_RESULT;
import static dev.quorate.core.wire.WireFixture.REQUEST_ID;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.proposal;
import static dev.quorate.core.wire.WireFixture.rejected;
import static dev.quorate.core.wire.WireFixture.replica;
import static dev.quorate.core.wire.WireFixture.seal;
import static dev.quorate.core.wire.WireFixture.senderOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What validation accepts of the requests and replies that level 9 adds. */
class WritesOnTheWireTest {
    private static Validation validatedAt(int level, Message message) {
        return WireFixture.validator(CLUSTER.atLevel(level).config())
                .validate(seal(message).frame(), senderOf(message));
    }

    @ParameterizedTest
    @EnumSource(names = {"OPERATION", "RECEIPT"})
    void aCallMayAskForWritesFromLevel9(Request.Kind kind) {
        byte[] operation = new byte[MAX_OPERATION];
        Arrays.fill(operation, (byte) 1);
        Request request =
                new Request(REQUEST_ID, Bytes.wrap(operation), kind, 3, 1L << 55).askingForWrites(new Versions(9, 0));
        PrePrepare proposal = proposal(0, 0, 1, WireFixture.batch(seal(request)));

        assertThat(accepted(validatedAt(9, request))).isEqualTo(request);
        assertThat(seal(proposal).message().batch().orElseThrow().requests()).containsExactly(request);
        assertThat(accepted(validatedAt(9, proposal))).isNotNull();
        assertThat(rejected(validatedAt(8, request))).isEqualTo(RejectionReason.MALFORMED);
        assertThat(rejected(validatedAt(8, proposal))).isEqualTo(RejectionReason.FORGED_REQUEST);
    }

    @Test
    void noOtherRequestMay() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Request(REQUEST_ID, Bytes.EMPTY, Request.Kind.CLOSE, 0, 0, true));
    }

    @Test
    void aReplyCarriesThemInBothForms() {
        Answer whole = Answer.whole(Result.ok(Bytes.wrap(new byte[MAX_RESULT])).withWrites(-1));

        for (Answer answer : List.of(whole, whole.digestOnly())) {
            Reply reply = new Reply(replica(1), View.ZERO, REQUEST_ID, answer);
            assertThat(accepted(validatedAt(9, reply))).isEqualTo(reply);
        }
    }
}
