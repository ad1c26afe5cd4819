; The end of a PBFT epoch, and the return of a replica that has lost its store. Only correct replicas have steps.
; docs/internals/proofs.md explains the commands, and what the model assumes and leaves out.

(declare-fun correct (Replica) Bool)
(declare-fun member (Replica Quorum) Bool)

; Every quorum has a correct replica.
; Assumed: at most f replicas are faulty, including those whose service has diverged.
; Kept by: Protocol#quorum
; Checked by: QuorumTest#twoQuorumsShareEnoughAndTheCorrectReplicasAreOne
(fact quorums (forall ((q Quorum)) (exists ((r Replica)) (and (correct r) (member r q)))))

; --- In a step, a replica gets the state at a position. It may then vouch for it, or install it again after any crash.
(declare-datatypes () ((Kind BEGIN EXECUTE FETCH)))
(declare-fun by (Step) Replica)
(declare-fun time (Step) Int)
(declare-fun kind (Step) Kind)
(declare-fun position (Step) Int)
(declare-fun state (Step) State)
(declare-fun signers (Step) Quorum)
(declare-fun isLast (State) Bool) ; the epoch ends with this state, which also holds the next configuration
(define-fun vouches ((q Quorum) (p Int) (z State) (t Int)) Bool (forall ((r Replica)) (=> (and (correct r) (member r q))
  (exists ((x Step)) (and (= (by x) r) (< (time x) t) (= (position x) p) (= (state x) z))))))

(declare-const begin Int)
(declare-const first State)
; The epoch has one first state. The step "one-handover" shows that the next one has, too.
; Assumed: the induction over epochs, and that a cluster.yaml from an operator is true.
; Kept by: Departure#prepare, StableCertificate#ofBegin
; Checked by: epochs, proven-state
(fact begin (forall ((s Step)) (and (>= (time s) 0) (=> (= (kind s) BEGIN) (and (= (position s) begin) (= (state s) first))))))

(declare-fun after (State Int) State)
; A replica executes the committed batches in order, and none after the last state.
; Assumed: the service is deterministic, and one batch is committed at each position, as pbft.smt2 shows.
; Kept by: Execution#advance, Execution#hasEnded
; Checked by: executes-in-order, checkpoint-roots, pbft.EpochEndTest#nothingIsExecutedBeyondTheCheckpointAndNoFastReadIsAnsweredThere
(fact execute (forall ((s Step)) (=> (= (kind s) EXECUTE) (exists ((x Step)) (and
  (= (by x) (by s)) (< (time x) (time s)) (= (+ (position x) 1) (position s)) (= (state s) (after (state x) (position s)))
  (=> STOPS_AT_END (not (isLast (state x)))))))))

; A fetched state has the root of a stable checkpoint.
; Assumed: nobody can forge a signature, or find two states with one root.
; Kept by: StateTransfer#accept, CertificateRules#proves
; Checked by: proven-state, stable-quorum, pbft.StateTransferTest#t2CorruptPartsComeToNothing
(fact fetch (forall ((s Step)) (=> (and CHECKS_FETCHED_STATES (= (kind s) FETCH)) (vouches (signers s) (position s) (state s) (time s)))))

(declare-fun end (Handover) Int)
(declare-fun last (Handover) State)
(declare-fun formed (Handover) Int)
(declare-fun quorum (Handover) Quorum)
; A HANDOVER has a quorum's CHECKPOINTs that name the next configuration, as only the last do.
; Kept by: CertificateRules#proves, EpochEnd#nextAt
; Checked by: epochs, CertificateRulesTest#aHandoverCarriesTheConfigurationThatWasSigned
(fact handover (forall ((h Handover))
  (and (vouches (quorum h) (end h) (last h) (formed h)) (=> HANDOVER_NAMES_NEXT (isLast (last h))))))

; --- Some replica has lost its store, and has then drawn a nonce.
(declare-const drawn Int)
(declare-const resumes Bool) ; it votes again after this epoch
(declare-fun hasNonce (State) Bool)

; No state holds the nonce before it is drawn.
; Assumed: nobody can guess the secret with which a replica starts.
(fact nonce (forall ((s Step)) (=> (hasNonce (state s)) (> (time s) drawn))))

; It votes again only after a HANDOVER with its nonce.
; Kept by: Departure#leaveIfDue, Rejoins#isOwn
; Checked by: silent-until-rejoined, RejoinStepsTest#c6TheEpochEndsForSomethingElse
(fact rejoin (=> resumes (exists ((h Handover)) (=> WAITS_FOR_OWN_NONCE (hasNonce (last h))))))

; === The proof

; Whatever is fetched or handed over, a correct replica had before.
(prove fetched (quorums fetch) ((s Step)) (=> (= (kind s) FETCH)
  (exists ((x Step)) (and (< (time x) (time s)) (= (position x) (position s)) (= (state x) (state s))))))
(prove handed-over (quorums handover) ((h Handover))
  (exists ((x Step)) (and (< (time x) (formed h)) (= (position x) (end h)) (= (state x) (last h)) (isLast (state x)))))

; No state lies before the first, by induction on the time.
(induct from-begin (begin execute fetched) ((s Step)) ((time s))
  (>= (position s) begin))

; There is one state at each position, by induction on the sum of the times.
(define-fun agree ((x Step) (y Step)) Bool (=> (= (position x) (position y)) (= (state x) (state y))))
(induct one-state (begin execute fetched from-begin) ((s Step) (t Step)) ((+ (time s) (time t)))
  (agree s t))

; Nobody gets beyond the end, by induction on the time.
(induct nothing-beyond (begin execute fetched from-begin one-state) ((e Step) (s Step)) ((time s))
  (=> (isLast (state e)) (<= (position s) (position e))))

; All HANDOVERs name the same end, state and configuration.
(define-fun differ ((g Handover) (h Handover)) Bool (or (distinct (end g) (end h)) (distinct (last g) (last h))))
(prove one-handover (handed-over one-state nothing-beyond) ((g Handover) (h Handover)) (not (differ g h)))

; If the replica resumes, no HANDOVER is older than its nonce. So it cannot have voted in a later epoch before it lost its store.
(define-fun isTooOld ((h Handover)) Bool (and resumes (<= (formed h) drawn)))
(prove nothing-to-contradict (nonce rejoin handed-over one-handover) ((h Handover)) (not (isTooOld h)))

; The claim.
(bad (one-handover nothing-to-contradict) (exists ((g Handover) (h Handover)) (or (differ g h) (isTooOld h))))

; === The small world of the searches: replica 0 lies, and a quorum is three of four. The proof uses nothing from here on.
(define-fun upTo ((x Int) (most Int)) Bool (and (<= 0 x) (<= x most)))
(world ((Replica 4) (Quorum 4) (State 3) (Step 6) (Handover 2))
  (and (= begin 0) (not (isLast first)) (upTo drawn 9) (forall ((h Handover)) (upTo (formed h) 9))
       (forall ((r Replica)) (= (correct r) (> r 0))) (forall ((r Replica) (q Quorum)) (= (member r q) (distinct r q)))
       (forall ((s Step)) (and (correct (by s)) (upTo (position s) 2))))
  (Step time by kind position state))

(good rejoin () (and resumes (exists ((s Step)) (= (kind s) FETCH))))
(control ())
(without (STOPS_AT_END CHECKS_FETCHED_STATES HANDOVER_NAMES_NEXT WAITS_FOR_OWN_NONCE) () true)
