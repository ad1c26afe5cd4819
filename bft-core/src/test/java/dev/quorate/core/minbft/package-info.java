/**
 * Tests of MinBFT, and the histories that break protocols which look right. Each is played by a test, or cannot happen. What both
 * protocols share is played with PBFT.
 *
 * <pre>
 * A1  A primary proposes at 2, at 1, and at 2 again
 *     - OrderingTest#p8AProposalBelowThePrimarysLastOneDoesNotCount
 *     - ViewChangeTest#p1TheFirstProposalWithinAViewIsProposedAgain
 * A2  A new primary proposes something else than its view begins with
 *     - ViewChangeTest#v5AProposalThatContradictsTheBeginningGetsNoVote
 *     - OrderingTest#aMessageAboveTheWindowWaitsUntilTheWindowAdvances
 * A3  A replica votes after its own VIEW-CHANGE
 *     - OrderingTest#v10AVoteInAViewThatItsSenderHasLeftDoesNotCount
 * A4  PBFT: a laggard is shown what prepared, but did not commit
 *     - ScenarioTest#h2WhatOnlyPreparedIsNotCommitted
 * A5  A view is built on a VIEW-CHANGE from before its sender lost its memory
 *     - RejoinScenariosTest#h3LeftBehindInAnEpoch
 *     - MinBftLiesTest#inTheNextEpochNobodyBelievesTheOldUsig
 * A6  A REJOIN of an earlier life is replayed
 *     - FaultyRejoinTest#k1ARejoinOfAnEarlierEpoch
 *     - RenewalTest#aUsigIsNewerThanTheOneBeforeAndOfTheSameKind
 * A7  PBFT: a restart finds the COMMIT, but not the PREPAREs behind it
 *     - CrashScenariosTest#a7TheWholePromise
 * A8  A damaged end of the log is cut off, although its votes were sent
 *     - DiskScenariosTest#d1DamagedEntry
 * A9  An old request of an evicted session is proposed again
 *     - SessionTableTest#a9AnEvictedSessionStaysEvicted
 * A10 Fast reads go back in time
 *     - FastReadTest#l5TwoRepliesAreNotEnough
 * A12 A COMMIT arrives for a PREPARE that has not had its turn
 *     - OrderingTest#n8VotesCountOnceTheirPrepareHasItsTurn
 * A13 Replicas find different beginnings for one NEW-VIEW
 *     - ExaminersTest#u5AllReplicasComputeTheSameBeginning
 *     - ExaminersTest#u12TheBeginningDoesNotDependOnWhereAReplicaJoinedAStream
 *     - ViewChangeTest#u5ANewViewIsJudgedOnceTheNamedStreamsAreHandled
 *     - StartsTest#v4AReplicaJoiningMidStreamAcceptsNoNewViewThatMayNotBeTheFirst
 * A14 A stream starts right behind a VIEW-CHANGE
 *     - StreamTest#u12AStreamPositionNamesTheFirstLaterVoteAndThePrecedingViewChange
 *     - StreamTest#u12AReplicaJoiningMidStreamJudgesOnlyVotesAboveItsState
 * A15 A replica has a certificate, but not the state with the REJOIN
 *     - impossible: a REJOIN ends the epoch, and older messages do not count in the next one
 * A16 A replica answers a client before its own vote is durable
 *     - CrashScenariosTest#h6AVoteOfItsOwn
 * A17 A restarted replica answers a fast read from an older state
 *     - RestartTest#l5AFastReadAfterARestart
 * B1  A view demands a batch that nobody has, or one with an old time
 *     - ViewChangeTest#h7AReplicaThatVotedForAnUnavailableBatchIsNotNamed
 *     - ViewChangeTest#p10ABatchOfTheBeginningGetsAVoteUnlessItIsDatedInTheFuture
 * B2  Only one replica is left that can help a laggard
 *     - MinBftScenariosTest#b2OneIsLeftWhoCanAnswer
 * B3  CHECKPOINTs stand behind messages that wait for them
 *     - MinBftScenariosTest#b3CheckpointsOfBlockedStreams
 * B4  A crash comes between the USIG's count and the store's write
 *     - CrashScenariosTest#h8UsigAheadOfTheStore
 *     - KillTest#h8AReplicaThatIsKilledAtAnyInstantFindsItsLastIdentifiers
 * B5  Replicas wait in different views
 *     - RestartTest#v8StateTransferTellsAReplicaItsPeersView
 * B6  A primary leaves one backup out, and answers no client
 *     - PrimaryScenariosTest#p7ABackupIsLeftOut
 * B8  A replica was away while another one got a new USIG
 *     - MinBftScenariosTest#b8AwayAcrossAnEpoch
 *     - MinBftLiesTest#viewChangesOfInventedUsigsAreNotBelieved
 * B10 The NEW-VIEW on which the next one rests is gone everywhere
 *     - RestartTest#aReplicaStoresTheBeginningOfEachViewThatItVotesIn
 * B11 A faulty CHECKPOINT keeps the streams from far back
 *     - StartsTest#u6AFaultySignerThatWantsEverythingKeptIsOutvoted
 *     - StartsTest#u6MessagesBeforeTheStartsAreDiscardedOnceTheStartsAreStable
 * B12 A REJOIN is ordered long after a later one
 *     - impossible: a REJOIN counts only in its epoch, so it cannot be ordered after a later one
 * F1  A faulty primary leaves a batch with a time in the future
 *     - ViewChangeTest#p10AReplicaThatVotedForAFutureTimestampIsNotNamedUntilThen
 * F2  A replica discards messages of its own that nobody has heard
 *     - RestartTest#undeliveredOwnMessagesStayStoredHoweverFarThePeersAdvance
 * F3  A quick faulty signer has all streams start at 1
 *     - StartsTest#c2MessagesRetainedBecauseOfAFaultySignerSurviveARestart
 * F4  A certificate names an invented USIG, and all restart
 *     - impossible: the configuration names all USIGs of an epoch, so a certificate with an invented one is refused
 * F5  A primary that was left behind restarts, and skips positions
 *     - RestartTest#aPrimaryThatWasLeftBehindProposesNothingMoreInItsView
 * F6  A checkpoint becomes stable while a NEW-VIEW waits for the disk
 *     - ViewChangeTest#v7AViewBeginsAfterTheCheckpointThatIsStableWhenItsNewViewIsSent
 * F7  PBFT: a view began with what a replica has forgotten since
 *     - impossible: as F18
 * F8  PBFT: a forgotten VIEW-CHANGE is higher than the new one
 *     - PbftRejoinTest#h3AnOldViewChangeDoesNotKeepANewOneFromCounting
 * F9  Kept results outgrow a state
 *     - SessionTableTest#l1WhoKeepsMuchLosesItsOldest
 * F10 A client's requests arrive out of order, and the primary is blamed
 *     - BlamelessPrimaryTest#p6AClientThatWaitsForItself
 * F11 A REJOIN is shown to the backups only
 *     - FaultyRejoinTest#c6ARejoinThatThePrimaryIsNotShown
 * F12 A faulty replica has an old state kept for ever
 *     - HeldStatesTest#t6ALeaseEndsWhenAnotherWaits
 * F13 A source of state gives a part now and then
 *     - SlowSourceTest#t5OnePartNowAndThen
 * F14 A laggard executes less than the others order
 *     - CatchUpTest#t1AShortWindowDoesNotHoldItUp
 * F15 A primary breaks its order for one backup only
 *     - OrderingTest#p7ABackupThatSeesARepeatedProposalKeepsUpWithTheOthers
 * F16 One replica has less room left for a faulty stream than another
 *     - ViewChangeTest#v8ABackupVotesOnceItReceivesBegin
 *     - MemoryTest#x4AFullStreamIsReadInTheEndIfAViewNeedsIt
 * F17 A primary is suspected while it orders null batches for a REJOIN
 *     - RejoinWaitTest#c6ItTakesLong
 * F18 A faulty replica rejoins, and is quick with its old VIEW-CHANGEs
 *     - impossible: no view depends on messages from before a REJOIN, because that ends the epoch
 * F19 Only a slow source still has the checkpoint
 *     - SlowSourceTest#t5OnlyTheSlowOneHasIt
 * F20 A batch is too large to be passed on
 *     - BatchValidationTest#p9ABatchHasNoMoreBytesThanTheLimitSays
 * F21 A mended replica contradicts what it said while it had diverged
 *     - StateTransferTest#g2WhatItSaidOfLaterStatesDoesNotCount
 * F22 A mended replica does not vote for what came meanwhile
 *     - StateTransferTest#g2AMendedReplicaVotesForWhatCameMeanwhile
 * F23 A replica loses its log, keeps its states, and misses new USIGs
 *     - impossible: new USIGs are part of the configuration, and a replica without its log learns that from the others
 * F24 A PREPARE names a vote where its NEW-VIEW should be
 *     - impossible: a vote names no NEW-VIEW, and f+1 signatures show how its view began
 * F25 The NEW-VIEW that votes name is thrown away after many views
 *     - impossible: for the same reason
 * F26 Two faulty replicas use up the room of their streams
 *     - MemoryTest#x4APrimaryDoesNotNameAStreamThatOthersHaveNoRoomFor
 *     - MemoryTest#x4AFullStreamIsReadInTheEndIfAViewNeedsIt
 *     - MemoryTest#x4ASettledVoteInAViewThatNeverBeganBlocksNobody
 * F27 A restart finds more than may wait
 *     - StreamTest#recoveredMessagesAreNeverDropped
 * F28 A replica refuses committed batches for their old time
 *     - OrderingTest#o1ACommittedBatchGetsAVoteRegardlessOfItsTimestamp
 * F29 An old REJOIN with a high epoch is ordered later
 *     - impossible: as B12
 *     - OwnUsigTest#aNewUsigThatTheNextEpochDoesNotKnowIsRenewedAgain
 * F30 A store has messages of USIGs that its replica has forgotten
 *     - impossible: only stored messages of the current epoch count, and its configuration names all USIGs
 * F31 A replica keeps its own VIEW-CHANGE from a forgotten life
 *     - PbftRejoinTest#h3ItsOwnOldViewChangeIsNotKept
 *     - impossible in MinBFT: as A15
 * F32 The only copy of how a view began was in memory
 *     - RestartTest#aReplicaStoresTheBeginningOfEachViewThatItVotesIn
 * F33 Many views fail before a checkpoint, and fill the room
 *     - StreamsTest#u6ThereIsRoomForTheNextViewHoweverManyFailedBeforeACheckpoint
 * F34 Store and USIG are put back to an old copy
 *     - StreamsTest#u4ARolledBackReplicaHaltsAndRejoinsWithoutItsStore
 *     - StartsTest#u12OneFaultySignerDoesNotHaveStreamsBeginTooLate
 * F35 A VIEW-CHANGE for a far view is shown to one replica only
 *     - MinBftScenariosTest#f35ViewChangeForAFarView
 * F36 PBFT: the primary dies while a needed replica fetches a state
 *     - StateTransferTest#t7AViewChangeDoesNotWaitForTheState
 * F37 A replica that waits for a state blames the primary
 *     - StateTransferTest#t1AReplicaThatIsBehindBlamesNobody
 * M1  as F32
 * M2  as F33
 * M3  as F35
 * M4  A replica ran once without its store, and gets it back
 *     - RestartTest#u4AReplicaThatRanOnceWithoutItsStoreTakesPartInTheEnd
 * M5  A replica is shown a NEW-VIEW of its forgotten life, or asked for counter 0
 *     - EpochTest#c6ANewViewFromBeforeARejoinIsNotMistakenForItsOwn
 *     - StreamsTest#aFetchLogFromBelowTheFirstCounterIsRejected
 * </pre>
 */
package dev.quorate.core.minbft;
