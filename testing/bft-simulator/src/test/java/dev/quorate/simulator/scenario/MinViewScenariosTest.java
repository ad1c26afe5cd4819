package dev.quorate.simulator.scenario;

import dev.quorate.simulator.node.CoreFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is committed survives view changes of MinBFT, whatever a faulty replica says of it. */
final class MinViewScenariosTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("H1 a replica votes in a view that it has left")
    void h1VotingAfterLeaving(boolean goesBack) {
        MinViewScripts.h1VotingAfterLeaving(goesBack, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V5 a view that does not begin with what is committed")
    void v5ABeginningThatLeavesOutWhatIsCommitted() {
        MinViewScripts.v5ABeginningThatLeavesOutWhatIsCommitted(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V3 two batches for one position, of two views")
    void v3TheHighestViewWins() {
        MinViewScripts.v3TheHighestViewWins(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V3 two batches for one position of one view")
    void v3TheFirstProposalWins() {
        MinViewScripts.v3TheFirstProposalWins(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V3 a second batch for a position at which only faulty replicas have voted")
    void v3TheSecondProposalGetsNoVote() {
        MinViewScripts.v3TheSecondProposalGetsNoVote(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V7 the next primary lacks the stable checkpoint, and the others have forgotten what was before")
    void v7TheNextPrimaryLacksTheStableCheckpoint() {
        MinViewScripts.v7TheNextPrimaryLacksTheStableCheckpoint(CoreFactory.PRODUCTION);
    }
}
