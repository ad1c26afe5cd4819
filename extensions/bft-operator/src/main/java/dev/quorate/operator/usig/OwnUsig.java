package dev.quorate.operator.usig;

import dev.quorate.core.Card;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Party;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.usig.UsigContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A USIG in a device, which a party has made in its own directory with {@code card} or {@code keys usig}. */
record OwnUsig(UsigClaim claim, Path directory) {
    private static final Pattern NUMBERED = Pattern.compile("usig-(0|[1-9][0-9]{0,8})");

    /** Those whose directories are still there. */
    static List<OwnUsig> in(Path path) throws IOException {
        Party party = new Party(path);
        ClusterFolder folder = new ClusterFolder(path);
        Optional<UsigClaim> onCard = party.hasCard() ? UsigClaim.of(party.card()) : Optional.empty();
        List<OwnUsig> found = new ArrayList<>();
        if (onCard.isPresent() && PrivateFiles.exists(party.unnumberedUsig())) {
            found.add(new OwnUsig(onCard.get(), party.unnumberedUsig()));
        }
        for (int number : numbers(path)) {
            Path evidence = UsigClaim.ownEvidence(folder.usigDirectory(number));
            Optional<UsigClaim> claim = PrivateFiles.exists(evidence)
                    ? UsigClaim.load(evidence)
                    : folder.numbersOfKeys(Card.Role.REPLICA).contains(number) ? onCard : Optional.empty();
            claim.ifPresent(its -> found.add(new OwnUsig(its, folder.usigDirectory(number))));
        }
        return found;
    }

    private static List<Integer> numbers(Path path) throws IOException {
        if (!PrivateFiles.exists(path)) {
            return List.of();
        }
        return PrivateFiles.list(path).stream()
                .map(file -> NUMBERED.matcher(file.getFileName().toString()))
                .filter(Matcher::matches)
                .map(match -> Integer.valueOf(match.group(1)))
                .sorted()
                .toList();
    }

    UsigContext context() {
        return new UsigContext(directory);
    }
}
