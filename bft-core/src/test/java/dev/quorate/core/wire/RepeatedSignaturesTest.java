package dev.quorate.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.Versions;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.ViewChange;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepeatedSignaturesTest {
    /** Three VIEW-CHANGEs quote the same certificate of three signatures. */
    private static final NewView WHOLE = WireFixture.newView(5);

    private static Bytes frame(int level, NewView message) {
        return WireFixture.CLUSTER.atLevel(level).replicaSealer(1).seal(message).frame();
    }

    private static Validation validate(int level, Bytes frame) {
        return WireFixture.validator(WireFixture.CONFIG.withVersions(new Versions(level, 0)))
                .validate(frame, WireFixture.fromReplica(1));
    }

    /** In the VIEW-CHANGE of one replica, the proposal has another signature. */
    private static NewView withSignature(int replica, Bytes signature) {
        List<Signed<ViewChange>> quorum = new ArrayList<>(WHOLE.viewChanges());
        ViewChange left = quorum.get(replica).message();
        PreparedCertificate good = left.prepared().get(0);
        PreparedCertificate other =
                new PreparedCertificate(new Signed<>(good.proposal().message(), signature), good.prepares());
        quorum.set(
                replica,
                WireFixture.signed(
                        replica, new ViewChange(left.replica(), left.view(), left.stable(), List.of(other))));
        return new NewView(WHOLE.replica(), WHOLE.view(), quorum, WHOLE.proposals());
    }

    @ParameterizedTest
    @CsvSource({"1, 5, BAD_SIGNATURE", "4, 5, BAD_SIGNATURE", "5, 4, MALFORMED"})
    void eachLevelHasOneEncoding(int level, int other, RejectionReason reason) {
        assertThat(WireFixture.accepted(validate(level, frame(level, WHOLE)))).isEqualTo(WHOLE);
        assertThat(WireFixture.rejected(validate(level, frame(other, WHOLE)))).isEqualTo(reason);
    }

    @Test
    void sixOfNineSignaturesAreOmitted() {
        assertThat(frame(4, WHOLE).length() - frame(5, WHOLE).length()).isBetween(6 * 64, 7 * 64);
    }

    @Test
    void anotherSignatureForTheSameVoteIsKeptAndVerified() {
        NewView two = withSignature(1, Bytes.wrap(new byte[64]));

        assertThat(RepeatedSignatures.restore(RepeatedSignatures.omit(two), 64)).isEqualTo(two);
        assertThat(WireFixture.rejected(validate(5, frame(5, two)))).isEqualTo(RejectionReason.BAD_SIGNATURE);
    }

    @ParameterizedTest
    @CsvSource({"0", "65"})
    void aFirstSignatureThatIsMissingOrTooLongIsNotExpanded(int length) {
        Bytes frame = frame(5, withSignature(0, Bytes.wrap(new byte[length])));

        assertThat(WireFixture.rejected(validate(5, frame))).isEqualTo(RejectionReason.MALFORMED);
    }
}
