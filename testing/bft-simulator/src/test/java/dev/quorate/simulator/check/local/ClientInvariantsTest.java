package dev.quorate.simulator.check.local;

import static dev.quorate.simulator.check.local.Messages.at;
import static dev.quorate.simulator.check.local.Messages.handover;
import static dev.quorate.simulator.check.local.Messages.replica;
import static dev.quorate.simulator.observation.Invariant.EPOCHS;
import static dev.quorate.simulator.observation.Invariant.NO_FORGERY;
import static dev.quorate.simulator.observation.Invariant.REPLY_QUORUM;

import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Observation;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientInvariantsTest {
    private static final RequestId REQUEST = new RequestId(Script.CLIENT, 1, 1);
    private static final Result RESULT = Result.ok(Bytes.EMPTY);
    private static final ClientEffect COMPLETE = new ClientEffect.Complete(1, RESULT);

    private Script client = new Script(Protocol.PBFT);

    private void handles(ClientEvent event, ClientEffect... effects) {
        client.shows(new Observation.ClientHandled(0, Script.CLIENT, 1, client.config(), event, List.of(effects)));
    }

    private ClientEvent reply(int from, Result result) {
        return new ClientEvent.ReplyReceived(client.seal(new Reply(replica(from), View.ZERO, REQUEST, result)));
    }

    private ClientEvent readReply(int from, long stamp) {
        return new ClientEvent.ReadReplyReceived(
                client.seal(new ReadReply(replica(from), REQUEST, at(stamp), Answer.whole(RESULT))));
    }

    @Test
    void threeMatchingRepliesOfFourAreEnough() {
        handles(reply(0, RESULT));
        handles(reply(1, RESULT));
        handles(reply(2, RESULT), COMPLETE);
        client.holds();
    }

    @Test
    void repeatedAndDifferingRepliesDoNotCount() {
        handles(reply(0, RESULT));
        handles(reply(2, Result.refused(Bytes.EMPTY)));
        client.breaks(REPLY_QUORUM, "1 matching replies, and needs 3", () -> handles(reply(0, RESULT), COMPLETE));
    }

    @Test
    void repliesOfAnEarlierEpochDoNotCount() {
        handles(reply(0, RESULT));
        handles(new ClientEvent.EpochBegan(client.config(), null));
        client.breaks(REPLY_QUORUM, "1 matching replies, and needs 3", () -> handles(reply(2, RESULT), COMPLETE));
    }

    @Test
    void twoAreNot() {
        handles(reply(0, RESULT));
        client.breaks(REPLY_QUORUM, "2 matching replies, and needs 3", () -> handles(reply(2, RESULT), COMPLETE));
    }

    @Test
    void aFastReadOfMinBftNeedsEqualStampsOfAllThree() {
        client = new Script(Protocol.MINBFT, true);
        handles(readReply(0, 1));
        handles(readReply(1, 2));
        client.breaks(REPLY_QUORUM, "2 matching replies, and needs 3", () -> handles(readReply(2, 1), COMPLETE));
    }

    private void follows(int... signers) {
        Handover handover = handover(2, Bytes.EMPTY, signers);
        client.shows(new Observation.ClientFollowed(0, Script.CLIENT, client.config(), client.seal(handover)));
    }

    @Test
    void aClientFollowsOnlyASoundHandover() {
        follows(0, 2, 3);
        client.breaks(EPOCHS, "needs 3", () -> follows(0, 2));
    }

    @Test
    void aClientFollowsNoForgedHandover() {
        client.breaks(NO_FORGERY, "forged", () -> follows(0, 1, 2));
    }
}
