package dev.quorate.operator.usig;

import dev.quorate.core.Card;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Party;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A USIG in a device, which a party has made in its own directory with {@code card} or {@code keys usig}. */
record OwnUsig(UsigClaim claim, UsigDirectory directory) {
    /** Those whose directories are still there. */
    static List<OwnUsig> in(Path path) throws IOException {
        Party party = new Party(path);
        ClusterFolder folder = new ClusterFolder(path);
        Optional<UsigClaim> onCard = party.hasCard() ? UsigClaim.of(party.card()) : Optional.empty();
        List<OwnUsig> found = new ArrayList<>();
        for (UsigDirectory directory : UsigDirectory.in(path)) {
            Path evidence = UsigClaim.ownEvidence(directory.path());
            boolean isOfCard = directory.number().isEmpty()
                    || folder.numbersOfKeys(Card.Role.REPLICA)
                            .contains(directory.number().getAsInt());
            Optional<UsigClaim> claim =
                    PrivateFiles.exists(evidence) ? UsigClaim.load(evidence) : onCard.filter(its -> isOfCard);
            claim.ifPresent(its -> found.add(new OwnUsig(its, directory)));
        }
        return found;
    }

    UsigContext context() throws IOException {
        return directory.context(directory.choice().map(UsigChoice::settings).orElse(Map.of()));
    }
}
