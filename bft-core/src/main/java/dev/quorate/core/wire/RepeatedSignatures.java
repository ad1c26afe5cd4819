package dev.quorate.core.wire;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.ViewChange;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The short form of a NEW-VIEW. For each position, its {@code q} VIEW-CHANGEs quote {@code q} signatures each, but correct replicas have
 * made only {@code n}. So a prepared certificate omits a signature that equals the last one of that replica, view and position. The reader
 * puts it back, and validation sees the whole message.
 */
final class RepeatedSignatures {
    private record Vote(SequenceNumber at, View view, ReplicaId voter) {}

    /** Not hashed, because the sender chooses the keys. */
    private static final Comparator<Vote> ORDER =
            Comparator.comparing(Vote::at).thenComparing(Vote::view).thenComparing(Vote::voter);

    private RepeatedSignatures() {}

    static NewView omit(NewView whole) {
        Map<Vote, Bytes> last = new TreeMap<>(ORDER);
        return replace(
                whole, (vote, signature) -> signature.equals(last.put(vote, signature)) ? Bytes.EMPTY : signature);
    }

    /**
     * Reverses {@link #omit}, and copies no signature.
     *
     * @throws IllegalArgumentException unless this is the one short form of a NEW-VIEW whose signatures have at most that length
     */
    static NewView restore(NewView shortened, int signatureBytes) {
        Map<Vote, Bytes> last = new TreeMap<>(ORDER);
        return replace(shortened, (vote, signature) -> {
            Bytes before = last.getOrDefault(vote, Bytes.EMPTY);
            if (signature.length() > signatureBytes || signature.equals(before)) {
                throw new IllegalArgumentException("a signature is too long, repeated or missing");
            }
            Bytes restored = signature.isEmpty() ? before : signature;
            last.put(vote, restored);
            return restored;
        });
    }

    private static NewView replace(NewView newView, BiFunction<Vote, Bytes, Bytes> signatures) {
        List<Signed<ViewChange>> viewChanges = new ArrayList<>();
        for (Signed<ViewChange> signed : newView.viewChanges()) {
            ViewChange left = signed.message();
            List<PreparedCertificate> prepared = new ArrayList<>();
            for (PreparedCertificate certificate : left.prepared()) {
                Signed<PrePrepare> proposal = replace(certificate, certificate.proposal(), signatures);
                List<Signed<Prepare>> prepares = new ArrayList<>();
                certificate.prepares().forEach(prepare -> prepares.add(replace(certificate, prepare, signatures)));
                prepared.add(new PreparedCertificate(proposal, prepares));
            }
            viewChanges.add(new Signed<>(
                    new ViewChange(left.replica(), left.view(), left.stable(), prepared), signed.signature()));
        }
        return new NewView(newView.replica(), newView.view(), viewChanges, newView.proposals());
    }

    private static <M extends ReplicaMessage> Signed<M> replace(
            PreparedCertificate in, Signed<M> signed, BiFunction<Vote, Bytes, Bytes> signatures) {
        Vote vote = new Vote(in.sequenceNumber(), in.view(), signed.message().replica());
        return new Signed<>(signed.message(), signatures.apply(vote, signed.signature()));
    }
}
