# A Quorate cluster. The same file goes to every replica and every client; it holds no secrets.

# Random, and part of everything that is signed: what another cluster signed is worth nothing here.
clusterId: "11688a65d3b067efed509da0af0778d5"

# The level of Quorate's formats and rules, and the version of the service. An upgrade raises them.
level: 8
serviceVersion: 0

# pbft: n = 3f+1 replicas. minbft: n = 2f+1, and a trusted counter at each.
protocol: pbft

# The signature implementation, the same for the whole cluster.
signatures: "ed25519-bc"

# Whether clients may read without having the read ordered.
fastReads: false

# Replicas tolerate f = 1 faulty among these. Replicas and clients connect to the same address.
replicas:
  - id: 0
    address: "127.0.0.1:10009"
    key: "cb07c1ad6e3bdb882f31478a0b51e94fd23031e612bb9b32c6d08d1d094975ee"
  - id: 1
    address: "127.0.0.1:10010"
    key: "c611eac8598d82daaa4b09040664046e1fbdf73ea3c0a2abcb2347f6956cecbf"
  - id: 2
    address: "127.0.0.1:10011"
    key: "db19e41ceb951792982b342daeeacab6ba380e00a0f8c1ae2a2946ea2da820ec"
  - id: 3
    address: "127.0.0.1:10012"
    key: "8777400804f4bf473d0e376486e52252bc4feb4a50762612935f3e1e25f7afba"

# Who may send requests.
clients:
  - id: 0
    key: "58503dad39a1beb5f07fc28bc4c67b3071559e7718d3a279ae4d2dc1cf655aa6"
  - id: 1
    key: "cd51a12605c72a9e5ccd5cbcbe43d0b805887af0207fd3337eb5e6000be57f60"

# Who may change this configuration while the cluster runs: so many of these have to sign.
administrators:
  threshold: 1
  keys:
    - "7686f87b7b55a8510f0a2ea6f4e1ffdcaf1d82fd5cca4f0f3261a633a1a30abf"

# Limits and periods, the same for all members. A line that starts with # shows a default: take the # away to change it.
limits:
#  maxOperationBytes: 1048576  # bytes; size of one operation
#  maxResultBytes: 1048576  # bytes; size of one result
#  wholeReplyBytes: 1024  # bytes; results up to this size are sent whole by every replica, larger ones by one, and by the others as digests
#  maxBatchRequests: 512  # requests; requests ordered as one batch
#  maxBatchBytes: 2097152  # bytes; size at which a batch takes no more requests
#  maxPredictionBytes: 4096  # bytes; size of what a service predicts for a batch
#  maxClockSkewMillis: 10000  # ms; how far a proposed time may be from a replica's own clock
#  maxFrameBytes: 262144  # bytes; larger messages between replicas are sent in pieces of this size
  checkpointInterval: 128  # batches; K: a checkpoint after every K batches
  window: 384  # batches; L: batches ordered beyond the last stable checkpoint; a multiple of K
#  windowBytes: 67108864  # bytes; size at which the batches of a window take no more requests until the next checkpoint
#  historyBytes: 67108864  # bytes; executed batches kept for replicas that are behind by less than that
#  pipelineDepth: 8  # batches; P: batches proposed and not yet committed
#  sessionsPerClient: 16  # sessions; S_c: the least recently used is evicted
  requestsPerSession: 512  # requests; W_c: outstanding requests, replies kept
#  keptResultBytes: 100663296  # bytes; results kept for clients that ask again, of all clients
#  statusIntervalMillis: 100  # ms; how often a replica that lacks something asks
#  idleStatusIntervalMillis: 1000  # ms; how often an idle replica says where it is
#  viewTimeoutMillis: 1000  # ms; how long a primary may be silent at first; its tenure lasts three times that
#  clientRetryMillis: 500  # ms; when a client first asks all replicas; it complains of calls that take half that
  clientTimeoutMillis: 120000  # ms; when a client's invocation gives up
  maxCallReads: 250000  # entries; entries of the map that one call may read; 0 for any number
  maxCallReadBytes: 33554432  # bytes; keys and values that one call may read; 0 for any size
  maxCallNodeBytes: 67108864  # bytes; nodes of the map that one call may rewrite; 0 for any size
#  quotaMib: 0  # MiB; replaces the quota of a service that reads it, like the sample store; 0 for its own
  keyedCallMib: 256  # MiB; outcomes of calls with a key that are kept for one client; 0 refuses such calls
#  keyedCallSeconds: 86400  # s; how long the outcome of a call with a key is kept at least
#  primaryTrialSeconds: 600  # s; in this time, up to f other primaries are tried for speed; 0 compares no primaries
  maxPageEntries: 10000  # entries; entries that a client may read in one call from a collection that it may watch; 0 refuses such reads
#  stripeBytes: 0  # bytes; proposals of at least this size are erasure-coded and relayed by the backups; 0 sends all of them whole
#  timersPerBatch: 16  # timers; timers of one client that fire in a batch; 0 pauses all timers
#  journalMib: 0  # MiB; replaces each client's share of the journal; 0 for the service's own
#  toolboxQuotaPercent: 100  # percent; scales all quotas of the Toolbox
#  keptResultSeconds: 14400  # s; how long a session may be idle before its results can expire
#  votesPerSignature: 0  # votes; PBFT votes that an external key signs at once; 0 for the most that need no extra heap

# Keep this key last: it shows that the file is complete.
format: 1
