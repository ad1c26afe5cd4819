package dev.quorate.simulator.byzantine;

import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.message.WatchReply.Report;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import java.util.List;
import java.util.Optional;

/** Answers watches falsely: hides, invents and alters changes, claims gaps and positions, and refuses. */
public record WatchLies(Randomness random) implements Behaviour {
    private static final Bytes LIE = Bytes.wrap(new byte[] {'l'});

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        return List.of(original.as(WatchReply.class)
                .map(reply -> original.saying(adversary.seal(
                        new WatchReply(adversary.self(), reply.watch(), wrong(reply.content(), random)))))
                .orElse(original));
    }

    private static WatchReply.Content wrong(WatchReply.Content content, Randomness random) {
        if (!(content instanceof Report truth)) {
            return new Report(SequenceNumber.ZERO, List.of(), SequenceNumber.ZERO, SequenceNumber.ZERO);
        }
        SequenceNumber since = truth.since();
        SequenceNumber later = truth.position().plus(random.between(1, 1000));
        List<Change> all = truth.changes();
        List<Change> altered = all.stream()
                .map(change -> new Change(change.position(), change.key(), Optional.of(LIE)))
                .toList();
        return switch (random.below(8)) {
            case 0 -> new Report(since, List.of(), later, later);
            case 1 ->
                new Report(
                        since,
                        all.stream().filter(change -> random.chance(0.5)).toList(),
                        truth.position(),
                        truth.executed());
            case 2 -> new Report(since, altered, truth.position(), truth.executed());
            case 3 -> new Report(since, List.of(new Change(since.next(), LIE, Optional.empty())), later, later);
            case 4 -> new Report(later, List.of(), later, later);
            case 5 -> new Report(since, List.of(), since, SequenceNumber.ZERO);
            case 6 -> new WatchReply.Refusal(LIE);
            default -> new WatchReply.Overloaded();
        };
    }
}
