package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The replies of replica 1, the primary of view 1. */
class PrimaryRepliesTest extends TestParts {
    private static final Result OK = Result.ok(Bytes.EMPTY);

    PrimaryRepliesTest() {
        use(keys, new CommonParts());
    }

    private List<Reply> replies(long number, Result result) {
        RequestId request = new RequestId(new ClientId(0), 1, number);
        return step(() -> parts.replies.executed(request, result, new View(1))).of(Effect.SendToClient.class).stream()
                .map(sent -> (Reply) sent.reply().message())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void thePrimaryRepliesToEveryCall(Protocol protocol) {
        use(ConfigAndKeys.of(protocol, 4, 1, SMALL), new CommonParts());
        assertThat(replies(2, OK)).hasSize(1);
    }

    @Test
    void onlyTheReplyForAReceiptSignsAStatement() {
        Reply stated = replies(1, new Result(Result.Outcome.STATED, Bytes.wrap(new byte[1])))
                .get(0);
        assertThat(stated.signature())
                .isEqualTo(parts.sealer.signStatement(stated.answer().digest()));
        assertThat(replies(1, OK).get(0).signature()).isEqualTo(Bytes.EMPTY);
    }
}
