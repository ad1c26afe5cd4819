package dev.quorate.core.minbft;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Stable;
import dev.quorate.core.quorum.CertificateRules;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.wire.MessageRules;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigIdentity;
import java.util.List;
import java.util.Optional;

/** MinBFT's stateless checks of a single message. UIs and signatures are verified elsewhere. */
public final class MinBftRules implements MessageRules {
    private final MinBftParts parts;
    private final int n;
    private final int left;
    private final int accepting;
    private final CertificateRules certificates;

    public MinBftRules(ClusterConfig config) {
        this(config, new MinBftParts());
    }

    /** Rules with some parts replaced. */
    public MinBftRules(ClusterConfig config, MinBftParts parts) {
        QuorumSystem quorums = parts.quorums(config);
        this.parts = parts;
        this.n = config.n();
        this.left = parts.viewChangeQuorum(quorums);
        this.accepting = parts.acceptQuorum(quorums);
        this.certificates = new CertificateRules(config, quorums.certificate());
    }

    @Override
    public Optional<RejectionReason> violation(Message message) {
        if (isOfPbft(message.type())) {
            return Optional.of(RejectionReason.NOT_PERMITTED);
        }
        return switch (message) {
            case MinPrepare prepare -> violation(prepare);
            case MinCommit commit ->
                isPrimary(commit.replica(), commit.prepare().view())
                        ? Optional.of(RejectionReason.NOT_PRIMARY)
                        : violation(commit.prepare());
            case MinViewChange viewChange -> unless(!viewChange.view().equals(View.ZERO), RejectionReason.MALFORMED);
            case MinNewView newView -> violation(newView);
            case Checkpoint checkpoint -> unless(certificates.isWellFormed(checkpoint), RejectionReason.MALFORMED);
            case Stable stable -> unless(certificates.proves(stable.certificate()), RejectionReason.BAD_CERTIFICATE);
            case MinStarts starts -> unless(certificates.proves(starts.certificate()), RejectionReason.BAD_CERTIFICATE);
            case Handover handover -> unless(certificates.proves(handover), RejectionReason.BAD_CERTIFICATE);
            case MinStatus status -> unless(status.handled().size() == n, RejectionReason.MALFORMED);
            case Rejoin rejoin -> unless(isValid(rejoin), RejectionReason.MALFORMED);
            case MinBegin begin -> unless(isValid(begin), RejectionReason.BAD_CERTIFICATE);
            case FetchLog fetch -> unless(fetch.of().value() < n && fetch.from() > 0, RejectionReason.MALFORMED);
            default -> Optional.empty();
        };
    }

    @Override
    public boolean orders(MessageType type) {
        return parts.orders(type);
    }

    /** A REJOIN's incarnation must equal the epoch of its USIG. */
    private static boolean isValid(Rejoin rejoin) {
        try {
            return UsigIdentity.decode(rejoin.usig()).epoch() == rejoin.incarnation()
                    && rejoin.incarnation() <= UniqueIdentifier.MAX_EPOCH;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isOfPbft(MessageType type) {
        return switch (type) {
            case PRE_PREPARE, PREPARE, COMMIT, STATUS, VIEW_CHANGE, NEW_VIEW -> true;
            default -> false;
        };
    }

    private static Optional<RejectionReason> unless(boolean valid, RejectionReason reason) {
        return valid ? Optional.empty() : Optional.of(reason);
    }

    private boolean isPrimary(ReplicaId replica, View view) {
        return view.primary(n).equals(replica);
    }

    private Optional<RejectionReason> violation(MinPrepare prepare) {
        if (!isPrimary(prepare.replica(), prepare.view())) {
            return Optional.of(RejectionReason.NOT_PRIMARY);
        }
        return Optional.empty();
    }

    private boolean isValid(MinBegin begin) {
        return begin.accepts().size() == accepting
                && CertificateRules.haveDistinctSenders(begin.accepts())
                && begin.accepts().stream()
                        .allMatch(accept -> accept.message().replica().value() < n)
                && !begin.beginning().view().equals(View.ZERO);
    }

    private Optional<RejectionReason> violation(MinNewView newView) {
        if (newView.view().equals(View.ZERO) || !isPrimary(newView.replica(), newView.view())) {
            return Optional.of(RejectionReason.NOT_PRIMARY);
        }
        List<ReplicaId> left = newView.left();
        boolean proven = left.size() == this.left && left.contains(newView.replica());
        for (int i = 0; i < left.size(); i++) {
            proven &= left.get(i).value() < n && (i == 0 || left.get(i).compareTo(left.get(i - 1)) > 0);
        }
        return unless(proven, RejectionReason.BAD_CERTIFICATE);
    }
}
