package dev.quorate.simulator.scenario;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.node.CoreFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** View changes: rows V of scenarios.md, and histories that broke other designs. */
final class ViewChangeScenariosTest {
    @Test
    @DisplayName("H7 a new view proposes what a needed replica has never seen, after a long outage")
    @Tag("long")
    void h7ABodyThatHasToBeFetched() {
        ViewChangeScripts.h7ABodyThatHasToBeFetched(CoreFactory.PRODUCTION);
    }

    /** Each replica has lost what the others said, and waits in another view. */
    @Test
    @DisplayName("B5 (history) replicas wait in different views")
    void b5ScatteredViews() {
        ViewChangeScripts.b5ScatteredViews(CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V1 the first primaries are dead")
    void v1DeadPrimaries(Protocol protocol) {
        ViewChangeScripts.v1DeadPrimaries(protocol, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V2 f replicas demand view changes all the time")
    void v2DemandsForViewChanges() {
        ViewChangeScripts.v2DemandsForViewChanges(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V3 different batches prepared at one position in different views")
    void v3TheHighestViewWins() {
        ViewChangeScripts.v3TheHighestViewWins(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V5 a NEW-VIEW that leaves out what prepared is not followed")
    void v5ANewViewThatLeavesOutWhatPrepared() {
        ViewChangeScripts.v5ANewViewThatLeavesOutWhatPrepared(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V7 one replica alone has the stable checkpoint when the view changes")
    void v7OneReplicaHasTheStableCheckpoint() {
        ViewChangeScripts.v7OneReplicaHasTheStableCheckpoint(CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V8 a replica missed views, and the view changes while it fetches the state")
    void v8MissedViewsAndStateTransfer(Protocol protocol) {
        ViewChangeScripts.v8MissedViewsAndStateTransfer(protocol, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V9 timeouts that failed views drove up shrink again")
    @Tag("long")
    void v9TheTimeoutShrinksAgain() {
        ViewChangeScripts.v9TheTimeoutShrinksAgain(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V9 the same in MinBFT: three primaries are dead, and much later a fourth dies")
    @Tag("long")
    void v9AfterDeadPrimaries() {
        ViewChangeScripts.v9AfterDeadPrimaries(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("V10 VIEW-CHANGEs of one view are shown again in another")
    void v10OldViewChanges() {
        ViewChangeScripts.v10OldViewChanges(CoreFactory.PRODUCTION);
    }
}
