; MinBFT within one epoch: rules 1 to 4, 7 and 9 of docs/internals/minbft.md, as conditions on a whole history.
; Nothing restricts what a replica puts into its stream, so every sender may be Byzantine. Only readers are correct.
; docs/internals/proofs.md explains the commands, and what the model assumes and leaves out.

(declare-const nullBatch Batch)
(declare-const window Int)
(declare-fun member (Replica Quorum) Bool)
(declare-fun shared (Quorum Quorum) Replica)

; The window is not empty.
; Kept by: Limits#with
; Checked by: LimitsTest#aLimitTakesTheValuesOfItsRangeAndNoOthers
(fact window (> window 0))

; Any two quorums share a replica, perhaps a faulty one. The step "quorum-size" does the arithmetic.
; Kept by: Protocol#quorum
; Checked by: QuorumTest#twoQuorumsShareEnoughAndTheCorrectReplicasAreOne
(fact quorums (forall ((p Quorum) (q Quorum)) (and (member (shared p q) p) (member (shared p q) q))))

; --- Messages with a UI. A vote has the view, position, batch and counter of its PREPARE.
(declare-datatypes () ((Kind PREPARE COMMIT VIEW-CHANGE NEW-VIEW)))
(declare-fun kind (Msg) Kind)
(declare-fun sender (Msg) Replica)
(declare-fun counter (Msg) Int)
(declare-fun view (Msg) Int)
(declare-fun position (Msg) Int)
(declare-fun batch (Msg) Batch)
(declare-fun prepare (Msg) Msg)
(declare-fun low (Msg) Int)
(declare-fun named (Msg) Quorum)
(declare-fun primary (Int) Replica)
(define-fun isVote ((m Msg)) Bool (or (= (kind m) PREPARE) (= (kind m) COMMIT)))
(define-fun before ((x Msg) (m Msg)) Bool (and (= (sender x) (sender m)) (< (counter x) (counter m))))
(define-fun isLeaving ((x Msg) (r Replica)) Bool (and (= (kind x) VIEW-CHANGE) (= (sender x) r)))

; A counter names one message.
; Assumed: a USIG is never copied or rolled back, and nobody can forge a UI.
(fact A2 (forall ((x Msg) (y Msg)) (=> (and (= (sender x) (sender y)) (= (counter x) (counter y))) (= x y))))

; Messages are well-formed: only the primary sends PREPARE and NEW-VIEW, and a COMMIT quotes a PREPARE with its UI.
; Assumed: nobody can find two batches with one digest.
; Kept by: MinBftRules#violation
; Checked by: sound-evidence, no-forgery, MinBftRulesTest#p11OnlyThePrimaryProposesAndOnlyBackupsCommit
(fact A3 (forall ((m Msg)) (and (> (counter m) 0) (>= (view m) (ite (isVote m) 0 1))
  (=> (not (= (kind m) VIEW-CHANGE)) (= (= (sender m) (primary (view m))) (not (= (kind m) COMMIT))))
  (=> (= (kind m) PREPARE) (= (prepare m) m))
  (=> (= (kind m) COMMIT) (and (= (kind (prepare m)) PREPARE) (= (view (prepare m)) (view m))
                               (= (position (prepare m)) (position m)) (= (batch (prepare m)) (batch m)))))))

; --- Rule 1. A reader is a correct replica at some moment. It has handled each stream from its start up to, but without, next.
(declare-fun settled (Reader) Int)          ; the checkpoint to which its starts belong
(declare-fun start (Reader Replica) Int)    ; where it last joined the stream
(declare-fun next (Reader Replica) Int)
(declare-fun there (Reader Replica) Int)    ; the sender's view at the start, as far as the STARTS tells
(declare-fun doubtful (Reader Replica) Int) ; the highest view that any signer had reported by then
(declare-fun isOwn (Reader Replica) Bool)   ; the stream is its own
(define-fun handled ((o Reader) (m Msg)) Bool (and (<= (start o (sender m)) (counter m)) (< (counter m) (next o (sender m)))))

; --- Rule 9. A correct signer vouches for a place at or after the start: no vote before it is above the checkpoint,
; and the highest view before it is t, by the VIEW-CHANGE x. The step "starts-advance" shows that a STARTS preserves this.
(declare-fun place (Reader Replica) Int)
(declare-fun told (Reader Replica) Int)
(declare-fun toldBy (Reader Replica) Msg)
(declare-fun thereBy (Reader Replica) Msg)
(define-fun shows ((x Msg) (r Replica) (v Int) (limit Int)) Bool
  (or (= v 0) (and (isLeaving x r) (= (view x) v) (< (counter x) limit))))
(define-fun reaches ((o Reader) (r Replica) (at Int) (t Int) (x Msg)) Bool (and (<= (start o r) at) (shows x r t at)
  (or (= t 0) (>= (counter x) (start o r)) (>= (there o r) t)) (>= (doubtful o r) t)))
(define-fun covers ((o Reader) (at Int) (t Int) (x Msg) (m Msg)) Bool (=> (< (counter m) at) (and
  (=> (and START_KEEPS_OPEN_VOTES (isVote m)) (<= (position m) (settled o)))
  (=> (= (kind m) VIEW-CHANGE) (or (<= (view m) t) (and (not SIGNER_NAMES_HIGHEST_VIEW) (> t 0) (before m x)))))))

; The start is no later than that place. Its VIEW-CHANGE lies after the start or is known, and doubtful is at least its view.
; Assumed: at most f replicas are faulty, so one of f+1 signers is correct.
; Kept by: StreamStarts#start, StreamStarts#with, minbft.Stream#moveStart, MessageValidator#requireQuotedUis
; Checked by: starts, one-stream, StreamStartsTest#theViewBeforeTheStart, QuotedSignaturesTest#u2AViewChangeThatACheckpointNames
; Checked by: StreamStartsTest#aCertificateWithTheSameStartDoesNotHideTheViewChangeBeforeIt
(fact starts (forall ((o Reader) (r Replica)) (and (>= (settled o) 0)
  (reaches o r (place o r) (told o r) (toldBy o r)) (shows (thereBy o r) r (there o r) (start o r)))))

; The place hides no vote above the checkpoint, and no higher view.
; Kept by: minbft.Stream#positionAfter
; Checked by: starts, senders-view, minbft.StreamTest#u12AViewChangeThatDoesNotCountIsNotNamed
(fact places (forall ((o Reader) (m Msg)) (let ((r (sender m))) (covers o (place o r) (told o r) (toldBy o r) m))))

; --- Rule 3.
(define-fun leftFor ((o Reader) (x Msg) (m Msg)) Bool (and (= (kind x) VIEW-CHANGE) (before x m) (handled o x)))
(declare-fun isIn (Reader Msg) Bool)

; The reader believes that the sender was in the view of m when it sent m.
; Kept by: minbft.Sender#note, minbft.Sender#joinIn, minbft.Stream#peek
; Checked by: senders-view, one-stream
(fact isIn (forall ((o Reader) (m Msg)) (= (isIn o m) (and
  (<= (there o (sender m)) (view m))
  (forall ((x Msg)) (=> (leftFor o x m) (<= (view x) (view m))))
  (or (= (there o (sender m)) (view m)) (exists ((x Msg)) (and (leftFor o x m) (= (view x) (view m)))))))))

; An Accept that is sent is a correct replica's ACCEPT. A BEGIN has one, and gives readers its beginning.
(declare-fun sent (Accept) Bool) ; no sort is empty, but a history may have no ACCEPT
(declare-fun reader (Accept) Reader)
(declare-fun newView (Accept) Msg)
(declare-fun allows (Accept Msg) Bool)
(declare-fun begin (Reader Int) Accept)
(declare-fun counts (Reader Msg) Bool)
(define-fun judged ((o Reader) (m Msg)) Bool (and (isVote m) (handled o m) (> (position m) (settled o))))
(define-fun blocks ((x Msg) (m Msg)) Bool (and (before x m) (= (view x) (view m))
  (ite (= (kind m) PREPARE) (and PREPARES_RISE (>= (position x) (position m)))
       (or (= (position x) (position m)) (>= (position x) (+ (position m) window))))))
(define-fun fits ((o Reader) (m Msg)) Bool (or (= (view m) 0) (let ((a (begin o (view m))))
  (and (=> PREPARE_FOLLOWS_NEW_VIEW (> (counter (prepare m)) (counter (newView a)))) (allows a m)))))

; Rule 2. A vote waits until a BEGIN tells its view's beginning.
; Assumed: at most f replicas are faulty, so one of f+1 ACCEPTs is correct, and nobody can forge it.
; Kept by: Streams#lacksBeginning, MinBftRules#isValid, MinCodec#begin
; Checked by: one-beginning, StreamsStepsTest#aVoteWaitsForTheBeginningOfItsViewOnceItIsInReach
(fact waiting (forall ((o Reader) (m Msg))
  (=> (and (judged o m) (isIn o m) (> (view m) 0)) (let ((a (begin o (view m)))) (and (sent a) (= (view (newView a)) (view m)))))))

; A vote counts if it is of its sender's view, fits the beginning, and no earlier vote that counts blocks it.
; The code differs in two ways that change nothing above settled. It also counts a reader's own settled votes: see the step
; "blocks-no-higher". And it may take the beginning's low from a NEW-VIEW that counts: see the step "one-new-view".
; Kept by: minbft.Sender#counts, Beginning#allows
; Checked by: one-vote, no-lower-counter, minbft.StreamTest#v5AVoteCountsOnlyForAProposalAfterTheNewViewThatItsViewAllows
(fact counts (forall ((o Reader) (m Msg)) (= (counts o m)
  (and (judged o m) (isIn o m) (fits o m) (forall ((x Msg)) (not (and (counts o x) (blocks x m))))))))

; --- Rule 7.
(define-fun hasLeft ((o Reader) (r Replica) (v Int)) Bool
  (or (>= (there o r) v) (exists ((x Msg)) (and (isLeaving x r) (handled o x) (>= (view x) v)))))

; A correct primary sends one NEW-VIEW in a view. So a reader need not doubt its own.
; Kept by: minbft.ViewChangeHandler#proceed, minbft.Sender#maySayNewView
; Checked by: keeps-its-word, minbft.ViewChangeStepsTest#c5AfterARestartAPrimarySendsNeitherAnotherViewChangeNorAnotherNewView
(fact own (forall ((o Reader) (x Msg) (n Msg))
  (not (and (isOwn o (sender n)) (= (kind x) (kind n) NEW-VIEW) (= (view x) (view n)) (before x n)))))

; A NEW-VIEW counts if it is sure to be the first.
(define-fun opens ((o Reader) (n Msg)) Bool (and
  (= (kind n) NEW-VIEW) (handled o n) (isIn o n) (< (there o (sender n)) (view n))
  (=> IGNORES_DOUBTFUL_NEW_VIEWS (or (isOwn o (sender n)) (< (doubtful o (sender n)) (view n))))
  (forall ((x Msg)) (not (and (= (kind x) NEW-VIEW) (= (view x) (view n)) (before x n) (handled o x) (isIn o x))))))

; A reader accepts a NEW-VIEW that counts, once the named replicas have left, if it remembers all votes above low.
; Kept by: minbft.Sender#counts, minbft.Sender#isUseless, minbft.ViewChangeHandler#canJudge
; Checked by: one-beginning, minbft.StreamTest#v4AReplicaJoiningMidStreamIgnoresAPossibleSecondNewView
; Checked by: minbft.LeavingTest#u5ANewViewThatDependsOnForgottenVotesIsNotAccepted
(fact accept (forall ((a Accept)) (let ((o (reader a)) (n (newView a))) (=> (sent a) (and (opens o n)
  (=> ACCEPT_REMEMBERS_LOW (>= (low n) (settled o)))
  (=> NAMED_HAVE_LEFT (forall ((r Replica)) (=> (member r (named n)) (hasLeft o r (view n))))))))))

; It finds the named replicas' votes that count, of earlier views and above low.
(declare-fun found (Accept Msg) Bool)
; Kept by: minbft.NewViewOutcome#of, minbft.Stream#votesAfter
; Checked by: one-beginning, minbft.StreamTest#onlyVotesThatCountAboveTheCheckpointGoIntoABeginning
(fact found (forall ((a Accept) (x Msg)) (= (found a x) (let ((n (newView a)))
  (and (member (sender x) (named n)) (counts (reader a) x) (< (view x) (view n)) (> (position x) (low n)))))))

; At each position, the highest view wins, and then the lowest counter.
(define-fun goesBefore ((x Msg) (y Msg)) Bool (or (ite HIGHEST_VIEW_WINS (> (view x) (view y)) (< (view x) (view y)))
  (and (= (view x) (view y)) (ite LOWEST_COUNTER_WINS (< (counter (prepare x)) (counter (prepare y)))
                                                      (> (counter (prepare x)) (counter (prepare y)))))))
(declare-fun best (Accept Int) Msg)
; Kept by: minbft.NewViewOutcome#of, MinBftParts#goesBefore
; Checked by: one-beginning, committed-stays
(fact best (forall ((a Accept) (x Msg)) (=> (found a x) (let ((b (best a (position x))))
  (and (found a b) (= (position b) (position x)) (not (goesBefore x b)))))))

; The beginning demands the winner, or the null batch in a gap. It allows anything above the last winner, and nothing up to low.
; Kept by: minbft.NewViewOutcome#of, Beginning#allows
; Checked by: one-beginning, committed-stays, below-the-checkpoint
(fact allows (forall ((a Accept) (m Msg)) (= (allows a m) (and (> (position m) (low (newView a)))
  (let ((b (best a (position m))))
    (ite (and (found a b) (= (position b) (position m))) (= (batch m) (batch b))
         (or (= (batch m) nullBatch) (forall ((x Msg)) (=> (found a x) (< (position x) (position m)))))))))))

; --- Rule 4.
(declare-fun committed (Reader Msg) Bool)
(declare-fun voters (Reader Msg) Quorum)
(declare-fun voteOf (Reader Msg Replica) Msg)

; A PREPARE is committed if it counts, and so do a quorum's votes for it.
; Kept by: minbft.Slot#isCommittedIn, minbft.NormalCase#count
; Checked by: commit-quorum, OrderingTest#aBatchIsCommittedWhenAQuorumVotesForOnePrepare
(fact committed (forall ((o Reader) (p Msg) (r Replica)) (=> (committed o p) (and (= (kind p) PREPARE) (counts o p)
  (=> (member r (voters o p)) (let ((c (voteOf o p r))) (and (= (sender c) r) (counts o c) (= (prepare c) p))))))))

; === The proof. Steps named L2 to L8 belong to those lemmas of docs/internals/minbft-argument.md.

; q = floor(n/2)+1 replicas overlap.
(prove quorum-size () ((n Int) (q Int)) (=> (= q (+ (div n 2) 1)) (> (* 2 q) n)))

; The correct signer g, which may itself have joined the stream in the middle, names the counter c and the view v, by the VIEW-CHANGE x.
; The reader o starts no later than c. Then either this place or the one that g relied on vouches for o.
; The STARTS is ordered after g has signed, so the start, settled and doubtful of o are at least those of g.
; No other step uses this one: it justifies the facts "starts" and "places", by an induction over the STARTS that is not checked.
(prove starts-advance (A3) ((g Reader) (o Reader) (r Replica) (c Int) (v Int) (x Msg) (m Msg))
  (let ((at (place g r)) (t (told g r)) (y (toldBy g r))) (=>
    (and (reaches g r at t y) (shows (thereBy g r) r (there g r) (start g r))
         (forall ((z Msg)) (=> (= (sender z) r) (covers g at t y z)))
         (shows x r v c) (>= v (there g r)) (=> (= v (there g r)) (= x (thereBy g r)))
         (forall ((z Msg)) (=> (and (= (sender z) r) (<= (start g r) (counter z)) (< (counter z) c)) (and
           (=> (isVote z) (<= (position z) (settled o)))
           (=> (= (kind z) VIEW-CHANGE) (and (<= (view z) v) (=> (= (view z) v) (<= (counter x) (counter z))))))))
         (<= (settled g) (settled o)) (<= (start g r) (start o r)) (<= (start o r) c) (= (sender m) r)
         (=> (< (counter x) (start o r)) (>= (there o r) v)) (>= (doubtful o r) v) (>= (doubtful o r) (doubtful g r)))
    (ite (>= c at) (and (reaches o r c v x) (covers o c v x m)) (and (reaches o r at t y) (covers o at t y m))))))

; A start hides no vote above the checkpoint.
(prove L2 (starts places) ((o Reader) (m Msg))
  (=> (and (isVote m) (> (position m) (settled o))) (>= (counter m) (start o (sender m)))))

; A reader that judges a vote knows its sender's view.
(prove L3 (starts places isIn A3) ((o Reader) (m Msg)) (=> (judged o m) (= (isIn o m) (and
  (forall ((x Msg)) (=> (and (= (kind x) VIEW-CHANGE) (before x m)) (<= (view x) (view m))))
  (or (= (view m) 0) (exists ((x Msg)) (and (= (kind x) VIEW-CHANGE) (before x m) (= (view x) (view m)))))))))

; A vote blocks none at a higher position, so settled votes decide nothing.
(prove blocks-no-higher (window) ((x Msg) (m Msg)) (=> (blocks x m) (>= (position x) (position m))))

; A NEW-VIEW that counts comes from the primary, after its VIEW-CHANGE.
(define-fun isAnnounced ((n Msg)) Bool (and (= (sender n) (primary (view n)))
  (exists ((x Msg)) (and (= (kind x) VIEW-CHANGE) (before x n) (= (view x) (view n))))))
(prove announced (isIn A3) ((o Reader) (n Msg)) (=> (opens o n) (isAnnounced n)))
(prove accepted (announced accept) ((a Accept)) (=> (sent a) (isAnnounced (newView a))))

; The same NEW-VIEW counts everywhere, so all replicas accept the same.
(prove first (announced places starts isIn own) ((o Reader) (u Reader) (m Msg) (n Msg))
  (not (and (opens o m) (opens u n) (= (view m) (view n)) (before m n))))
(prove one-new-view (announced first A2) ((o Reader) (u Reader) (m Msg) (n Msg))
  (=> (and (opens o m) (opens u n) (= (view m) (view n))) (= m n)))
(define-fun ofOneView ((a Accept) (b Accept)) Bool (and (sent a) (sent b) (= (view (newView a)) (view (newView b)))))
(prove L7a (one-new-view accept) ((a Accept) (b Accept)) (=> (ofOneView a b) (= (newView a) (newView b))))

; An accepting replica has judged every named vote that counts anywhere.
(prove L7b (starts accept counts A2 A3 L2 L3) ((a Accept) (o Reader) (m Msg)) (let ((n (newView a)))
  (=> (and (sent a) (counts o m) (member (sender m) (named n)) (< (view m) (view n)) (> (position m) (low n))) (judged (reader a) m))))

; The counter of a PREPARE decides what a vote is for.
(prove sameBatch (counts A2 A3) ((o Reader) (u Reader) (x Msg) (y Msg))
  (=> (and (counts o x) (counts u y) (= (view x) (view y)) (= (counter (prepare x)) (counter (prepare y)))) (= (batch x) (batch y))))

; If readers agree on the votes of earlier views, a view has one beginning.
(prove L7c (L7a L7b sameBatch found best allows) ((a Accept) (b Accept) (m Msg))
  (=> (and (ofOneView a b) (allows a m)
           (forall ((o Reader) (u Reader) (x Msg)) (=> (and (< (view x) (view (newView a))) (counts o x) (judged u x)) (counts u x))))
      (allows b m)))

; Readers agree on which votes count, by induction on the view and then the counter.
(induct L4 (window A3 L2 L3 L7a L7c counts waiting) ((o Reader) (u Reader) (m Msg)) ((view m) (counter m))
  (=> (and (counts o m) (judged u m)) (counts u m)))

(prove L7 (L7c L4) ((a Accept) (b Accept) (m Msg))
  (=> (and (ofOneView a b) (allows a m)) (allows b m)))

; One PREPARE counts in each view and position. This needs no quorum, and no limit on COMMITs.
(prove L5 (L2 L4 counts A2 A3) ((o Reader) (u Reader) (x Msg) (y Msg))
  (=> (and (counts o x) (counts u y) (= (kind x) (kind y) PREPARE) (= (view x) (view y)) (= (position x) (position y))) (= x y)))

; A beginning allows a vote if it allows its PREPARE.
(prove header (allows A3) ((a Accept) (c Msg)) (=> (and (isVote c) (allows a c)) (allows a (prepare c))))

; No vote counts for an earlier PREPARE than one that counts.
(prove L6 (accepted header L2 L3 L7a L7 counts waiting A3) ((o Reader) (u Reader) (p Msg) (c Msg))
  (=> (and (counts o p) (= (kind p) PREPARE) (counts u c) (= (view c) (view p)) (= (position c) (position p)))
      (>= (counter (prepare c)) (counter p))))

; Every later beginning finds a vote for the committed PREPARE.
(prove named-voter (quorums committed) ((o Reader) (p Msg) (q Quorum))
  (=> (committed o p) (let ((c (voteOf o p (shared q (voters o p))))) (and (member (sender c) q) (counts o c) (= (prepare c) p)))))
(prove samePlace (counts A3) ((o Reader) (c Msg))
  (=> (counts o c) (and (= (view c) (view (prepare c))) (= (position c) (position (prepare c))))))
(prove finds (L4 L7b found) ((o Reader) (c Msg) (a Accept)) (let ((n (newView a)))
  (=> (and (sent a) (counts o c) (member (sender c) (named n)) (< (view c) (view n)) (> (position c) (low n))) (found a c))))
(prove survives (named-voter samePlace finds) ((o Reader) (p Msg) (a Accept))
  (=> (and (sent a) (committed o p) (> (view (newView a)) (view p)) (> (position p) (low (newView a))))
      (exists ((c Msg)) (and (found a c) (= (prepare c) p) (= (view c) (view p)) (= (position c) (position p))))))

; In later views, only votes for the committed batch count, by induction on the view.
(define-fun keptBelow ((p Msg) (v Int)) Bool (forall ((u Reader) (x Msg))
  (=> (and (counts u x) (< (view p) (view x)) (< (view x) v) (= (position x) (position p))) (= (batch x) (batch p)))))
(prove proposal (committed A3) ((o Reader) (p Msg))
  (=> (committed o p) (and (= (kind p) PREPARE) (counts o p) (= (prepare p) p) (>= (view p) 0))))
(prove demanded (proposal survives sameBatch L6 found best allows) ((o Reader) (p Msg) (a Accept) (m Msg))
  (=> (and (sent a) (committed o p) (> (view (newView a)) (view p)) (keptBelow p (view (newView a)))
           (allows a m) (= (position m) (position p)))
      (= (batch m) (batch p))))
(induct L8 (proposal demanded counts waiting) ((o Reader) (p Msg) (u Reader) (m Msg)) ((view m))
  (=> (and (committed o p) (counts u m) (> (view m) (view p)) (= (position m) (position p))) (= (batch m) (batch p))))

; The claim.
(prove agreement (committed L5 L8 A3) ((o Reader) (p Msg) (u Reader) (q Msg))
  (=> (and (committed o p) (committed u q) (= (position p) (position q))) (= (batch p) (batch q))))
(define-fun twice ((same Bool)) Bool (exists ((o Reader) (p Msg) (u Reader) (q Msg))
  (and (committed o p) (committed u q) (distinct p q) (= (position p) (position q)) (= same (= (batch p) (batch q))))))
(bad (agreement) (twice false))

; === The small world of the searches. The proof uses nothing from here on.
; There are three replicas, three views and one position. Only a liar's stream is free.
(declare-fun lies (Replica) Bool)
(define-fun behaves ((m Msg)) Bool (and (=> (isVote m) (exists ((o Reader)) (and (counts o m) (counts o (prepare m)))))
  (forall ((x Msg)) (=> (before x m) (ite (= (kind m) VIEW-CHANGE) (< (view x) (view m))
    (or (< (view x) (view m))
        (and (= (view x) (view m)) (or (= (kind x) VIEW-CHANGE) (and (= (kind x) NEW-VIEW) (= (kind m) PREPARE))))))))))
(define-fun oneLiar () Bool (forall ((r Replica) (s Replica)) (=> (and (lies r) (lies s)) (= r s))))
(world ((Replica 3) (Quorum 3) (Msg 8) (Batch 3) (Reader 2) (Accept 2))
  (and (= window 4) (forall ((r Replica)) (= (primary r) r)) (forall ((r Replica) (q Quorum)) (= (member r q) (distinct r q)))
       (forall ((o Reader) (r Replica)) (not (isOwn o r)))
       (forall ((x Msg) (y Msg)) (=> (< x y) (<= (sender x) (sender y))))
       (forall ((m Msg)) (and (<= (view m) 2) (= (position m) 1) (= (low m) 0) (or (lies (sender m)) (behaves m)))))
  (Msg counter sender kind view batch))

; A later view commits the same batch again.
(good view-change () (and oneLiar (twice true)))

; No view changes. The primary proposes two batches at one position, and one is committed.
(good equivocation ((Msg 3)) (and oneLiar (forall ((m Msg)) (= (view m) 0))
  (exists ((o Reader) (p Msg) (q Msg)) (and (committed o p) (= (kind q) PREPARE) (distinct (batch p) (batch q))))))

; A reader joins the primary's stream after its NEW-VIEW, and commits in that view.
(good late-reader ((Msg 6)) (and oneLiar (exists ((o Reader) (p Msg))
  (and (committed o p) (> (view p) 0) (not (handled o (newView (begin o (view p)))))))))

(control ((Msg 5)))

(without (PREPARES_RISE NAMED_HAVE_LEFT ACCEPT_REMEMBERS_LOW START_KEEPS_OPEN_VOTES) ((Msg 7)) oneLiar)
(without (SIGNER_NAMES_HIGHEST_VIEW) ((Msg 10)) oneLiar)
(without (HIGHEST_VIEW_WINS) ((Reader 1) (Msg 11)) oneLiar)
(without (IGNORES_DOUBTFUL_NEW_VIEWS) ((Msg 11)) oneLiar)

; These forks need a second liar, and thus a cluster of five. To keep the world small, every sender may lie instead.
(without (LOWEST_COUNTER_WINS) ((Msg 9)) true)
(without (PREPARE_FOLLOWS_NEW_VIEW) ((Reader 1) (Msg 13)) true)
