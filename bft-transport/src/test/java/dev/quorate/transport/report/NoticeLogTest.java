package dev.quorate.transport.report;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.runtime.Membership;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.transport.channel.Rejections;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("The replicas of other tests write to the same logger")
class NoticeLogTest {
    @Test
    void g2RepeatedDivergenceIsThrottledAndHidesNoOtherNotice() throws IOException {
        NoticeLog notices = new NoticeLog(
                Membership.of(ClusterKeys.of(4, 1).config(), new ReplicaId(0)),
                new Rejections("replica 0"),
                new FaultyPeers(() -> 0));
        Digest own = Digest.sha256(Bytes.fromHex("01"));
        Digest stable = Digest.sha256(Bytes.fromHex("02"));
        List<String> lines = logged(NoticeLog.class, () -> {
            for (int at = 1; at <= 100; at++) {
                notices.accept(new Notice.Diverged(new SequenceNumber(at), own, stable));
            }
            notices.accept(new Notice.FellBehind(new SequenceNumber(100), new SequenceNumber(200)));
        });

        assertThat(lines)
                .anyMatch(line -> line.contains("fell behind"))
                .filteredOn(line -> line.contains("diverged at"))
                .hasSizeBetween(1, 10);
    }

    @Test
    void stripesOfAnInvalidProposalAreAWarningThatNamesThePrimary() throws IOException {
        ClusterKeys keys = ClusterKeys.of(4, 1);
        NoticeLog notices = new NoticeLog(
                Membership.of(keys.config(), new ReplicaId(1)), new Rejections("replica 1"), new FaultyPeers(() -> 0));
        Verified<Stripe> stripe = keys.replicaSealer(0)
                .seal(new Stripe(new ReplicaId(0), View.ZERO, new SequenceNumber(1), 2, 0, Bytes.fromHex("01")));
        List<String> lines = logged(Rejections.class, () -> {
            notices.accept(new Notice.Rejected(RejectionReason.WRONG_VIEW, stripe));
            notices.accept(new Notice.Rejected(RejectionReason.WRONG_DIGEST, stripe));
        });

        assertThat(lines)
                .filteredOn(line -> line.contains("rejects"))
                .containsExactly(
                        "replica 1 rejects something from replica 0: stripes of an invalid proposal (WRONG_DIGEST)");
    }

    @Test
    void replicasAreNamedByNumberOnceTheirIdsDiffer() throws IOException {
        ClusterConfig config = ClusterChange.of(ClusterKeys.of(5, 1).config())
                .removeReplica(new ReplicaId(1))
                .next();
        ReplicaId self = new ReplicaId(1);
        Peer peer = new Peer.OfReplica(new ReplicaId(3));
        Rejections rejections = new Rejections("replica 2");
        rejections.enter(config, new Peer.OfReplica(self));
        NoticeLog notices = new NoticeLog(Membership.of(config, self), rejections, new FaultyPeers(() -> 0));

        assertThat(logged(
                        NoticeLog.class,
                        () -> notices.accept(new Notice.ClientComplains(new ClientId(0), new ReplicaId(2)))))
                .singleElement()
                .asString()
                .startsWith("replica 2 (id 1) ")
                .contains("replica 3 (id 2)");
        assertThat(logged(
                        Rejections.class,
                        () -> rejections.log(
                                LoggerFactory.getLogger(Rejections.class).atWarn(),
                                peer,
                                "misses {} and {}",
                                new ReplicaId(0),
                                peer)))
                .containsExactly("replica 2 (id 1) misses replica 0 and replica 4 (id 3)");
    }

    @Test
    void aRotationIsAWarningThatSaysWhatToDo() throws IOException {
        NoticeLog notices = new NoticeLog(
                Membership.of(ClusterKeys.of(4, 1).config(), new ReplicaId(0)),
                new Rejections("replica 0"),
                new FaultyPeers(() -> 0));

        assertThat(logged(NoticeLog.class, Level.WARN, () -> notices.accept(new Notice.PrimariesRotate())))
                .singleElement()
                .asString()
                .contains("complaints under every primary", "raise clientRetryMillis");
    }

    private static List<String> logged(Class<?> source, Runnable action) {
        return logged(source, Level.INFO, action);
    }

    private static List<String> logged(Class<?> source, Level least, Runnable action) {
        Logger logger = (Logger) LoggerFactory.getLogger(source);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(least);
        try {
            action.run();
        } finally {
            logger.setLevel(before);
            logger.detachAppender(lines);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
