; PBFT within one epoch, with crashes that lose unsynced records, as conditions on a whole history.
; Only correct replicas have runs and steps. The others may sign anything. Positions count from the epoch's beginning.
; docs/internals/proofs.md explains the commands, and what the model assumes and leaves out.

(declare-const window Int) ; L
(declare-fun correct (Replica) Bool)
(declare-fun member (Replica Quorum) Bool)
(declare-fun primary (Int) Replica)

; Any two quorums share a correct replica. The step "quorum-size" does the arithmetic.
; Assumed: at most f replicas are faulty.
; Kept by: Protocol#quorum
; Checked by: QuorumTest#twoQuorumsShareEnoughAndTheCorrectReplicasAreOne
(fact quorums (forall ((p Quorum) (q Quorum)) (exists ((r Replica)) (and (correct r) (member r p) (member r q)))))

; --- A run lasts from a start of a replica to its stop or crash. It counts once DurableState.recover has returned.
(declare-fun owner (Run) Replica)
(declare-fun number (Run) Int)
(declare-fun previous (Run) Run)
(declare-fun marked (Run) Bool) ; it has left the cell "unsynced" set
(declare-fun intact (Run) Bool) ; the store has not been lost in this epoch
(define-fun earlier ((j Run) (k Run)) Bool (and (= (owner j) (owner k)) (< (number j) (number k))))

; A replica runs only once at a time.
; Assumed: nobody starts a replica on a second store.
; Kept by: StoreLock#take
; Checked by: ReplicaRestartTest#aStoreIsForOneReplicaAtATimeAndForNoOther
(fact runs (forall ((j Run) (k Run)) (and (>= (number k) 0) (=> (and (= (owner j) (owner k)) (= (number j) (number k))) (= j k)))))

; Each run but the first starts on the store that the one before it has left. A lost store stays lost for the epoch.
; Assumed: nobody puts back an old copy of a store, or bootstraps an emptied one.
; Kept by: DurableState#begin
; Checked by: silent-until-rejoined, PbftRejoinTest#c3ARestartWhileRejoining
(fact restart (forall ((k Run)) (=> (> (number k) 0)
  (and (= (owner (previous k)) (owner k)) (= (+ (number (previous k)) 1) (number k)) (=> (intact k) (intact (previous k)))))))

; --- A step writes a record, unless the log has it already. Then it sends a message, unless a crash comes first.
;   VOTE         writes a proposal. Sends it if the replica is the primary, and otherwise a PREPARE.
;   COMMIT       writes a prepared certificate. It needs no VOTE of the same replica.
;   VIEW-CHANGE  leaves for a view.
;   NEW-VIEW     enters a view. Only the primary sends it.
;   STABLE       writes the proof of the checkpoint at its position.
(declare-datatypes () ((Kind VOTE COMMIT VIEW-CHANGE NEW-VIEW STABLE) (Fate KEPT LOST)))
(declare-fun run (Step) Run)
(declare-fun time (Step) Int)
(declare-fun kind (Step) Kind)
(declare-fun view (Step) Int)
(declare-fun position (Step) Int)
(declare-fun batch (Step) Batch)
(declare-fun low (Step) Int)     ; the replica's low water mark h
(declare-fun sent (Step) Bool)   ; the message has left, if only when a later run repeated it from its record
(declare-fun record (Step) Fate) ; whether it has survived the end of its run
(define-fun by ((s Step)) Replica (owner (run s)))
(define-fun kept ((s Step)) Bool (= (record s) KEPT))
(define-fun before ((x Step) (s Step)) Bool (and (= (by x) (by s)) (< (time x) (time s))))
(define-fun inSlot ((s Step)) Bool (or (= (kind s) VOTE) (= (kind s) COMMIT)))
(define-fun ofView ((s Step)) Bool (or (= (kind s) VIEW-CHANGE) (= (kind s) NEW-VIEW)))
(define-fun leads ((s Step)) Bool (= (by s) (primary (view s))))

; A replica takes one step at a time, and leaves or enters only views above 0.
; Assumed: a driver calls the protocol from one thread at a time.
; Kept by: BaseReplica#handle, PbftRules#violation
; Checked by: views-rise, PbftRulesTest#nobodyLeavesForTheFirstView
(fact order (forall ((x Step) (s Step)) (and (>= (view s) (ite (ofView s) 1 0))
  (=> (and (= (by x) (by s)) (= (time x) (time s))) (= x s)) (=> (before x s) (<= (number (run x)) (number (run s)))))))

; === The store

; Every record binds, except a proposal. Effect.Persist says so for each.
(define-fun binds ((x Step)) Bool (or
  (and CERTIFICATE_BINDS (= (kind x) COMMIT)) (and VIEW_CHANGE_BINDS (= (kind x) VIEW-CHANGE))
  (and NEW_VIEW_BINDS (= (kind x) NEW-VIEW)) (and STABLE_BINDS (= (kind x) STABLE))))

; A message waits until the binding records up to its own are synced. If a later run repeats it, these records are
; in the log because its own is.
; Assumed: what the store has synced survives, or the store reports that it is lost.
; Kept by: EffectQueue#apply, pbft.NormalCase#prepared, pbft.ViewChangeHandler#leftFor, pbft.ViewChangeHandler#onNewView
; Checked by: durable-first, EffectQueueTest#onlyWhatFollowsARecordThatBindsWaitsForADeferredSync
(fact sync (forall ((x Step) (s Step)) (=> (and (sent s) (= (run x) (run s)) (<= (time x) (time s)) (binds x)) (kept x))))

; A crash loses only the end of the log. The steps need this only for a STABLE.
; Assumed: a custom store keeps the contract of DeferredLog.
; Kept by: LogReader#judgeTail
; Checked by: restarts, OneSyncScenariosTest#d2ATornTailOfManyGroupsIsNoDamage
(fact tail (forall ((x Step) (s Step)) (=> (and (= (kind x) STABLE) (= (run x) (run s)) (before x s) (kept s)) (kept x))))

; The mark is synced before the first unsynced write, and cleared with a last sync.
; Kept by: DurableState#beforeUnsyncedVotes, DurableState#afterLastVote
; Checked by: durable-first, StoredAbstentionTest#aCrashLeavesADoubtThatOutlastsAnOrderlyStop
(fact mark (forall ((x Step)) (=> (and MARKS_UNSYNCED_WRITES (sent x) (not (kept x))) (marked (run x)))))

; A start finds nothing but surviving records of its own.
(declare-fun finds (Run Step) Bool)
; Assumed: the store syncs whatever it finds when it opens.
; Kept by: DurableState#recover, RecordReader#read
; Checked by: sound-evidence, OneReplicaTest#aReplicaKeepsTheStepsWhateverItsPeersSign
(fact finds (forall ((k Run) (x Step)) (=> (finds k x) (and (earlier (run x) k) (kept x)))))

; Unless the store is lost, it finds them all, except those that a STABLE or a later view replaces.
(define-fun replaces ((y Step) (x Step)) Bool (ite (and KEEPS_VIEW_RECORD (ofView x))
  (and (ofView y) (ite (= (kind x) NEW-VIEW) (> (view y) (view x)) (>= (view y) (view x))))
  (and (= (kind y) STABLE) (ite (ofView x) (> (position y) (low x)) (>= (position y) (position x))))))
; Kept by: LogTruncation#discard, pbft.ViewChangeHandler#persistAgain
; Checked by: restarts, pbft.ViewChangeStepsTest#c5TheViewIsStoredAgainBeforeOlderRecordsAreDiscarded
(fact discard (forall ((k Run) (x Step)) (=> (and (intact k) (earlier (run x) k) (kept x))
  (or (finds k x) (exists ((y Step)) (and (finds k y) (replaces y x)))))))

; A replica knows what it has done in this run, and what it found at the start.
(define-fun knows ((s Step) (x Step)) Bool (or (and (= (run x) (run s)) (before x s)) (finds (run s) x)))

; A replica that has lost its store takes no more steps in this epoch. It still stores checkpoints and follows views, but sends
; nothing that rests on them. epochs.smt2 shows when it may vote again.
; Kept by: Mode#permits, pbft.NormalCase#mayVote, Proposer#mayPropose, Synchronizer#leaveFor, pbft.ViewChangeHandler#beginIfPossible
; Checked by: silent-until-rejoined, RejoinStepsTest#c6ItFollowsSilently
(fact silent (forall ((s Step)) (=> REJOINER_IS_SILENT (intact (run s)))))

; === Abstention

; The range in which a run abstains.
(declare-fun rangeView (Run) Int)
(declare-fun rangeUpTo (Run) Int)
(define-fun covers ((k Run) (s Step)) Bool (and (= (rangeView k) (view s)) (<= (position s) (rangeUpTo k))))

; A start that finds the mark abstains in the view of its last NEW-VIEW, up to a window above its last STABLE.
; Kept by: AbstentionRange#after, DurableState#recover
; Checked by: durable-first, AbstentionRangeTest#aDoubtCoversTheLatestStoredViewAndTheWindowOfTheLatestStoredCheckpoint
(fact range (forall ((k Run)) (=> (and (> (number k) 0) (intact k) (marked (previous k))) (and
  (or (= (rangeView k) 0) (exists ((x Step)) (and (finds k x) (= (kind x) NEW-VIEW) (= (view x) (rangeView k)))))
  (forall ((x Step)) (=> (and (finds k x) (= (kind x) NEW-VIEW)) (<= (view x) (rangeView k))))
  (>= (rangeUpTo k) window)
  (forall ((x Step)) (=> (and RANGE_FOLLOWS_WINDOW (finds k x) (= (kind x) STABLE)) (>= (rangeUpTo k) (+ (position x) window))))))))

; Any other start takes over the stored range.
; Kept by: DurableState#recover, PbftReplica#replay
; Checked by: StoredAbstentionTest#aCrashLeavesADoubtThatOutlastsAnOrderlyStop, OneReplicaTest#aReplicaKeepsTheStepsWhateverItsPeersSign
(fact stored-range (forall ((k Run)) (=> (and RANGE_IS_STORED (> (number k) 0) (intact k) (not (marked (previous k))))
  (and (= (rangeView k) (rangeView (previous k))) (= (rangeUpTo k) (rangeUpTo (previous k)))))))

; A primary proposes nothing in the range's view, and a backup sends no PREPARE in the range. Both still send COMMITs.
; Kept by: Abstention#permitsProposals, Abstention#permitsPrepare
; Checked by: keeps-its-word, AbstentionTest#aPrimaryProposesNothingAndResigns
; Checked by: AbstentionTest#aBackupCommitsWithoutItsPrepareAndAsksForNoView
(fact abstain (forall ((s Step)) (=> (= (kind s) VOTE) (ite (leads s)
  (=> PRIMARY_ABSTAINS (distinct (rangeView (run s)) (view s))) (=> BACKUP_ABSTAINS (not (covers (run s) s)))))))

; === The normal case

; h is at least every known STABLE.
; Kept by: Checkpoints#stabilise, BaseReplica#recover
; Checked by: restarts, below-the-checkpoint
(fact low (forall ((s Step) (x Step)) (and (>= (low s) 0) (=> (and (knows s x) (= (kind x) STABLE)) (<= (position x) (low s))))))

; The STABLE for h is in the log before all records that depend on it.
; Kept by: LogTruncation#keepProof, Effects#persistFirst
; Checked by: durable-first, pbft.ViewChangeStepsTest#theCheckpointOfANewViewIsStoredBeforeIt
(fact proof-first (forall ((s Step)) (=> (> (low s) 0) (exists ((x Step)) (and (= (kind x) STABLE) (= (position x) (low s))
  (or (knows s x) (and (not STABLE_GOES_FIRST) (= (run x) (run s)))))))))

; A replica votes only within its window.
; Kept by: pbft.NormalCase#mayVote, Proposer#mayPropose
; Checked by: window, below-the-checkpoint
(fact window (forall ((s Step)) (=> (inSlot s) (and
  (=> VOTES_ABOVE_LOW (> (position s) (low s))) (=> VOTES_UP_TO_HIGH (<= (position s) (+ (low s) window)))))))

; Above h, a slot keeps its proposal for the whole view.
; Kept by: pbft.NormalCase#onPrePrepare, Proposer#continueAfter, pbft.Restart#resume
; Checked by: keeps-its-word, pbft.RestartTest#c4NoVoteContradictsOneFromBeforeTheRestart
(fact slot (forall ((s Step) (x Step)) (=>
  (and ONE_PROPOSAL (inSlot s) (inSlot x) (knows s x) (= (view x) (view s)) (= (position x) (position s)) (> (position s) (low s)))
  (= (batch x) (batch s)))))

; A NEW-VIEW proposes a batch at each position above its base, up to its top.
(declare-fun base (Step) Int)
(declare-fun top (Step) Int)
(declare-fun proposed (Step Int) Batch)
(define-fun proposesAt ((n Step) (p Int)) Bool (and (< (base n) p) (<= p (top n))))

; A replica votes only in a view that it has entered, and follows that NEW-VIEW.
(define-fun begins ((n Step) (s Step)) Bool (and (= (kind n) NEW-VIEW) (= (view n) (view s)) (knows s n)
  (=> (and FOLLOWS_NEW_VIEW (proposesAt n (position s))) (= (batch s) (proposed n (position s))))))
; Kept by: pbft.NormalCase#admitOrDefer, pbft.ViewChangeHandler#proposeAgain, Proposer#continueAfter
; Checked by: votes-for-the-proposal, OneReplicaTest#aReplicaKeepsTheStepsWhateverItsPeersSign
(fact entered (forall ((s Step)) (=> (and (inSlot s) (> (view s) 0)) (exists ((n Step)) (begins n s)))))

; It never returns to a lower view, and enters each view once.
; Kept by: Synchronizer#follow, pbft.ViewChangeHandler#isOver, pbft.Restart#replay
; Checked by: views-rise, pbft.ViewChangeStepsTest#v8AViewIsEnteredOnceAndNoEarlierOneAfterIt
(fact views (forall ((s Step) (x Step)) (=> (and (knows s x) (ofView x) (distinct (kind s) STABLE)) (and
  (=> NEVER_GOES_BACK (<= (view x) (view s)))
  (=> (and ONE_NEW_VIEW (= (kind x) (kind s) NEW-VIEW)) (distinct (view x) (view s)))))))

; --- A proposal is a view, a position and a batch. "Prepared" means that anybody, correct or not, can show a certificate for it.
(declare-fun viewOf (Proposal) Int)
(declare-fun positionOf (Proposal) Int)
(declare-fun batchOf (Proposal) Batch)
(declare-fun prepared (Proposal) Bool)
(declare-fun committed (Proposal) Bool)
(declare-fun signers (Proposal) Quorum)
(declare-fun committers (Proposal) Quorum)
(define-fun isFor ((s Step) (c Proposal)) Bool (and (= (view s) (viewOf c)) (= (position s) (positionOf c)) (= (batch s) (batchOf c))))
(define-fun signs ((s Step) (c Proposal)) Bool (and (sent s) (or (and (= (kind s) VOTE) (isFor s c))
  (and (= (kind s) NEW-VIEW) (leads s) (= (view s) (viewOf c)) (proposesAt s (positionOf c)) (= (proposed s (positionOf c)) (batchOf c))))))
(define-fun commits ((s Step) (c Proposal)) Bool (and (sent s) (= (kind s) COMMIT) (isFor s c)))

; A certificate has the signatures of the primary and q-1 backups.
; Assumed: nobody can forge a signature, or find two batches with one digest.
; Kept by: PbftRules#isValid, pbft.NormalCase#progress
; Checked by: sound-evidence, no-forgery
(fact prepared (forall ((c Proposal) (r Replica)) (=> (and (prepared c) (correct r) (member r (signers c)))
  (exists ((s Step)) (and (= (by s) r) (signs s c))))))

; A COMMIT needs a certificate of its view.
; Kept by: pbft.NormalCase#progress
; Checked by: prepared-before-commit
(fact commit (forall ((s Step)) (=> (and COMMIT_NEEDS_CERTIFICATE (= (kind s) COMMIT))
  (exists ((c Proposal)) (and (prepared c) (isFor s c))))))

; A replica decides on q COMMITs of one view. Its own counts as sent, since whatever follows waits for its record.
; Assumed: a COMMIT has no signature, so its channel must prove its sender.
; Kept by: pbft.NormalCase#progress, pbft.NormalCase#prepared
; Checked by: commit-quorum, durable-first
(fact committed (forall ((c Proposal) (r Replica)) (=> (and (committed c) (correct r) (member r (committers c)))
  (exists ((s Step)) (and (= (by s) r) (commits s c))))))

; === The view change

(declare-fun shows (Step Proposal) Bool) ; the VIEW-CHANGE or NEW-VIEW has a certificate for it
(declare-fun senders (Step) Quorum)
(define-fun showsSince ((s Step) (p Int) (v Int)) Bool
  (exists ((c Proposal)) (and (shows s c) (= (positionOf c) p) (>= (viewOf c) v))))

; For each known COMMIT above h, a VIEW-CHANGE shows that certificate or a later one.
; Kept by: pbft.ViewChangeHandler#prepared, pbft.Restart#restore
; Checked by: complete-view-change, pbft.RestartTest#a7WhatPreparedSurvivesInTheNextView
(fact view-change (forall ((s Step) (x Step)) (=>
  (and SHOWS_CERTIFICATES (= (kind s) VIEW-CHANGE) (= (kind x) COMMIT) (knows s x) (> (position x) (low s)))
  (showsSince s (position x) (view x)))))

; Certificates are genuine, and of earlier views.
; Kept by: PbftRules#isValid
; Checked by: sound-evidence, NewViewRulesTest#v4ForgedCertificatesAreRejected
(fact genuine (forall ((s Step) (c Proposal)) (=> (shows s c)
  (and (=> CHECKS_CERTIFICATES (prepared c)) (< (viewOf c) (view s))))))

; A NEW-VIEW holds a quorum's VIEW-CHANGEs for its view. Its base is their highest h.
(define-fun holds ((n Step) (s Step)) Bool (and (= (kind s) VIEW-CHANGE) (sent s) (= (view s) (view n))
  (=> HIGHEST_STABLE_WINS (<= (low s) (base n))) (forall ((c Proposal)) (=> (shows s c) (shows n c)))))
; Kept by: PbftRules#violation, pbft.NewViewOutcome#of
; Checked by: sound-new-view, NewViewRulesTest#v7TheHighestStableCheckpointCounts
(fact new-view (forall ((n Step) (r Replica)) (=> (and (= (kind n) NEW-VIEW) (correct r) (member r (senders n)))
  (exists ((s Step)) (and (= (by s) r) (holds n s))))))

; Above its base, it proposes what has prepared in the highest view.
(declare-fun best (Step Int) Proposal)
; Kept by: pbft.NewViewOutcome#of, PbftRules#follows
; Checked by: sound-new-view, NewViewRulesTest#v3TheHighestViewWins
(fact outcome (forall ((n Step) (c Proposal)) (let ((p (positionOf c))) (let ((b (best n p)))
  (=> (and (= (kind n) NEW-VIEW) (shows n c) (> p (base n)))
      (and (<= p (top n)) (= (proposed n p) (batchOf b)) (shows n b) (= (positionOf b) p)
           (=> HIGHEST_VIEW_WINS (>= (viewOf b) (viewOf c)))))))))

; A replica that enters a view moves h up to the base.
; Kept by: pbft.ViewChangeHandler#onNewView
; Checked by: pbft.ViewChangeStepsTest#v7AViewChangeOrANewViewTeachesItsStableCheckpoint
(fact learn (forall ((n Step)) (=> (and LEARNS_THE_BASE (= (kind n) NEW-VIEW)) (<= (base n) (low n)))))

; === The proof

; q = ceil((n+f+1)/2) replicas overlap in more than f.
(prove quorum-size () ((n Int) (f Int) (q Int)) (=> (= q (div (+ n f 2) 2)) (> (- (* 2 q) n) f)))

; --- What one replica remembers.

; It knows only its own past.
(prove past (order finds) ((s Step) (x Step)) (=> (knows s x) (before x s)))

; Whatever binds, and was known when a message left, survives.
(prove durable (sync finds) ((s Step) (x Step)) (=> (and (sent s) (binds x) (or (= x s) (knows s x))) (kept x)))

; A surviving record is known from then on, or one that replaces it.
(prove recalled (runs order discard silent) ((s Step) (x Step))
  (=> (and (before x s) (kept x)) (or (knows s x) (exists ((y Step)) (and (knows s y) (replaces y x))))))

; h never falls below that of a known step.
(prove low-survives (proof-first tail finds) ((s Step) (x Step)) (=> (and (knows s x) (> (low x) 0))
  (exists ((y Step)) (and (= (kind y) STABLE) (= (position y) (low x)) (knows x y) (or (kept y) (knows s y))))))
(prove low-reached (low past recalled) ((s Step) (x Step) (y Step))
  (=> (and (knows s x) (knows x y) (= (kind y) STABLE) (or (kept y) (knows s y))) (<= (position y) (low s))))
(prove low-rises (low low-survives low-reached) ((s Step) (x Step)) (=> (knows s x) (<= (low x) (low s))))

; No crash takes a replica back behind a surviving VIEW-CHANGE or NEW-VIEW.
(prove views-rise (recalled views) ((s Step) (x Step)) (=> (and (before x s) (kept x) (ofView x) (distinct (kind s) STABLE))
  (and (<= (view x) (view s)) (=> (= (kind x) (kind s) NEW-VIEW) (< (view x) (view s))))))
(prove one-new-view (order views-rise) ((m Step) (n Step))
  (=> (and (= (kind m) (kind n) NEW-VIEW) (= (by m) (by n)) (= (view m) (view n)) (kept m) (kept n)) (= m n)))

; --- Abstention. A sent vote is fenced in a run if the range covers it, or if the replica has left its view for good.
(define-fun fenced ((k Run) (x Step)) Bool (or (covers k x)
  (exists ((y Step)) (and (earlier (run y) k) (kept y) (ofView y) (> (view y) (view x))))))
(define-fun votedBefore ((k Run) (x Step)) Bool (and (= (kind x) VOTE) (sent x) (earlier (run x) k) (intact k)))

; Every later start finds a STABLE whose window reaches the vote, and the vote's NEW-VIEW or a later view.
(prove window-found (proof-first window durable finds discard) ((k Run) (x Step)) (=> (and (votedBefore k x) (> (position x) window))
  (exists ((y Step)) (and (finds k y) (= (kind y) STABLE) (<= (position x) (+ (position y) window))))))
(prove view-kept (entered durable finds) ((x Step)) (=> (and (= (kind x) VOTE) (sent x) (> (view x) 0))
  (exists ((n Step)) (and (= (kind n) NEW-VIEW) (= (view n) (view x)) (kept n) (or (= (run n) (run x)) (earlier (run n) (run x)))))))
(prove view-found (view-kept discard) ((k Run) (x Step)) (=> (and (votedBefore k x) (> (view x) 0))
  (exists ((y Step)) (and (finds k y) (ofView y) (or (> (view y) (view x)) (and (= (kind y) NEW-VIEW) (= (view y) (view x))))))))

; So a fresh range fences every earlier vote, including those that the range before it covered.
(prove fresh-range (runs order finds range window-found view-found) ((k Run) (x Step))
  (=> (and (votedBefore k x) (marked (previous k))) (fenced k x)))

; A lost vote is fenced for ever, by induction on the runs.
(define-fun isFencedIfLost ((k Run) (x Step)) Bool (=> (and (votedBefore k x) (not (kept x))) (fenced k x)))
(prove next-run (runs restart mark stored-range fresh-range) ((k Run) (x Step))
  (or (isFencedIfLost k x) (and (<= 0 (number (previous k))) (< (number (previous k)) (number k)) (not (isFencedIfLost (previous k) x)))))
(induct lost-is-fenced (next-run) ((k Run) (x Step)) ((number k)) (isFencedIfLost k x))

; So a replica votes for one batch in each view and position, whatever it has forgotten.
(define-fun sameSlot ((x Step) (s Step)) Bool
  (and (= (kind x) (kind s) VOTE) (sent x) (= (view x) (view s)) (= (position x) (position s)) (before x s)))
(prove fence-holds (order abstain views-rise) ((x Step) (s Step)) (not (and (sameSlot x s) (fenced (run s) x))))
(prove forgotten (runs order silent lost-is-fenced) ((x Step) (s Step))
  (=> (sameSlot x s) (or (kept x) (= (run x) (run s)) (fenced (run s) x))))
(prove one-vote (fence-holds forgotten recalled low window slot) ((x Step) (s Step)) (=> (sameSlot x s) (= (batch x) (batch s))))

; --- From here on, the argument is that of the paper.

; A signature in a later view rests on a surviving NEW-VIEW, and lies above its base.
(define-fun allows ((n Step) (c Proposal)) Bool (and (= (kind n) NEW-VIEW) (kept n) (= (view n) (viewOf c))
  (> (positionOf c) (base n)) (=> (<= (positionOf c) (top n)) (= (batchOf c) (proposed n (positionOf c))))))
(prove allowed (entered window learn past durable low-rises) ((s Step) (c Proposal))
  (=> (and (signs s c) (> (viewOf c) 0)) (exists ((n Step)) (and (= (by n) (by s)) (allows n c)))))

; One batch prepares in each view and position.
(define-fun rivals ((c Proposal) (d Proposal)) Bool (and (= (positionOf c) (positionOf d)) (distinct (batchOf c) (batchOf d))))
(prove one-signature (order durable one-vote one-new-view allowed) ((x Step) (y Step) (c Proposal) (d Proposal))
  (not (and (= (by x) (by y)) (signs x c) (signs y d) (= (viewOf c) (viewOf d)) (rivals c d))))
(prove one-prepared (quorums prepared one-signature) ((c Proposal) (d Proposal))
  (not (and (prepared c) (prepared d) (= (viewOf c) (viewOf d)) (rivals c d))))

; A COMMIT comes before its sender's VIEW-CHANGE for any higher view, which shows it.
(prove reported (order durable recalled views-rise low view-change) ((x Step) (s Step) (c Proposal))
  (=> (and (commits x c) (= (by x) (by s)) (= (kind s) VIEW-CHANGE) (sent s) (> (view s) (viewOf c)) (> (positionOf c) (low s)))
      (showsSince s (positionOf c) (viewOf c))))

; So every later NEW-VIEW has a certificate from the view of the commit, or a later one.
(prove survives (quorums committed new-view reported) ((c Proposal) (n Step))
  (=> (and (committed c) (= (kind n) NEW-VIEW) (> (view n) (viewOf c)) (> (positionOf c) (base n)))
      (showsSince n (positionOf c) (viewOf c))))

; What is committed has prepared.
(prove certified (quorums committed commit order) ((c Proposal)) (=> (committed c) (and (>= (viewOf c) 0)
  (exists ((d Proposal)) (and (prepared d) (= (viewOf d) (viewOf c)) (= (positionOf d) (positionOf c)) (= (batchOf d) (batchOf c)))))))

; No rival prepares in that view or any later one, by induction on the view.
(define-fun beats ((d Proposal) (c Proposal)) Bool (and (committed c) (prepared d) (>= (viewOf d) (viewOf c)) (rivals c d)))
(define-fun safeBelow ((c Proposal) (v Int)) Bool (forall ((e Proposal)) (=> (< (viewOf e) v) (not (beats e c)))))
(prove demanded (survives genuine outcome) ((c Proposal) (d Proposal) (n Step))
  (not (and (committed c) (> (viewOf d) (viewOf c)) (safeBelow c (viewOf d)) (allows n d) (rivals c d))))
(induct stays (quorums prepared allowed certified one-prepared demanded) ((c Proposal) (d Proposal)) ((viewOf d))
  (not (beats d c)))

; The claim.
(prove agreement (certified stays) ((c Proposal) (d Proposal)) (not (and (committed c) (committed d) (rivals c d))))
(bad (agreement) (exists ((c Proposal) (d Proposal)) (and (committed c) (committed d) (rivals c d))))

; === The small world of the searches. The proof uses nothing from here on.
; Replica 0 lies, and a quorum is three of four, or both of two. Every message is sent, and only after those that it quotes.
; A crash loses only the end of a log.
(define-fun signedBy ((c Proposal) (s Step)) Bool (forall ((r Replica)) (=> (and (prepared c) (correct r) (member r (signers c)))
  (exists ((x Step)) (and (< (time x) (time s)) (= (by x) r) (signs x c))))))
(define-fun isCausal ((s Step)) Bool (and
  (forall ((c Proposal)) (=> (or (shows s c) (commits s c)) (signedBy c s)))
  (forall ((r Replica)) (=> (and (= (kind s) NEW-VIEW) (correct r) (member r (senders s)))
    (exists ((x Step)) (and (< (time x) (time s)) (= (by x) r) (holds s x)))))))
(define-fun upTo ((x Int) (most Int)) Bool (and (<= 0 x) (<= x most)))
(declare-fun replica (Step) Replica)
(declare-fun start (Step) Int)
(world ((Replica 4) (Quorum 4) (Batch 2) (Run 5) (Step 14) (Proposal 3))
  (and (= window 1)
       (forall ((r Replica)) (= (correct r) (> r 0))) (forall ((r Replica) (q Quorum)) (= (member r q) (distinct (+ r q) 3)))
       (forall ((k Run)) (and (correct (owner k)) (upTo (number k) 2) (upTo (rangeView k) 3) (upTo (rangeUpTo k) 3)))
       (forall ((c Proposal)) (and (upTo (viewOf c) 2) (> (positionOf c) 0) (<= (positionOf c) 2)
                                   (=> (prepared c) (member (primary (viewOf c)) (signers c)))))
       (forall ((x Step) (s Step)) (=> (and (= (run x) (run s)) (before x s) (kept s)) (kept x)))
       (forall ((s Step)) (and (upTo (view s) 2) (upTo (position s) 2) (upTo (low s) 2) (upTo (base s) 2) (upTo (top s) 2)
                               (sent s) (isCausal s) (= (replica s) (by s)) (= (start s) (number (run s))))))
  (Step time replica start kind view position batch record))

; A replica loses a vote that it has sent, and commits without voting again. The next view commits that batch, too.
(good lost-vote () (exists ((c Proposal) (d Proposal)) (and (committed c) (committed d) (< (viewOf c) (viewOf d)) (= (positionOf c) (positionOf d))
  (exists ((x Step) (s Step)) (and (= (kind x) VOTE) (isFor x c) (not (kept x)) (earlier (run x) (run s)) (commits s c))))))

; A replica discards a certificate, restarts, and commits above its checkpoint. Then it loses its store.
(good checkpoint ((Replica 2) (Quorum 1) (Run 3) (Step 6)) (exists ((c Proposal) (x Step) (s Step) (k Run))
  (and (committed c) (commits s c) (> (low s) 0) (= (kind x) COMMIT) (earlier (run x) (run s)) (not (finds (run s) x))
       (earlier (run s) k) (not (intact k)))))

(control ((Replica 2) (Quorum 1) (Run 3) (Step 7)))

; Most forks need only the liar and one correct replica, which are the only quorum.
(without (CERTIFICATE_BINDS VIEW_CHANGE_BINDS NEW_VIEW_BINDS STABLE_BINDS MARKS_UNSYNCED_WRITES KEEPS_VIEW_RECORD REJOINER_IS_SILENT
          RANGE_FOLLOWS_WINDOW RANGE_IS_STORED PRIMARY_ABSTAINS BACKUP_ABSTAINS
          STABLE_GOES_FIRST VOTES_ABOVE_LOW VOTES_UP_TO_HIGH ONE_PROPOSAL FOLLOWS_NEW_VIEW NEVER_GOES_BACK ONE_NEW_VIEW
          COMMIT_NEEDS_CERTIFICATE SHOWS_CERTIFICATES CHECKS_CERTIFICATES HIGHEST_VIEW_WINS LEARNS_THE_BASE)
  ((Replica 2) (Quorum 1) (Run 3) (Step 9)) true)
(without (HIGHEST_STABLE_WINS) ((Run 3) (Proposal 2) (Step 13)) true)
