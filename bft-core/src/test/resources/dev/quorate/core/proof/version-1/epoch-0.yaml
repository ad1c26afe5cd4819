# A Quorate cluster. The same file goes to every replica and every client; it holds no secrets.

# Random, and part of everything that is signed: what another cluster signed is worth nothing here.
clusterId: "00000000000000000000000000000000"

# The level of Quorate's formats and rules, and the version of the service. An upgrade raises them.
level: 9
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
    address: "localhost:7000"
    key: "3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29"
  - id: 1
    address: "localhost:7001"
    key: "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc"
  - id: 2
    address: "localhost:7002"
    key: "6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc"
  - id: 3
    address: "localhost:7003"
    key: "dadbd184a2d526f1ebdd5c06fdad9359b228759b4d7f79d66689fa254aad8546"

# Who may send requests.
clients:
  - id: 0
    key: "8a9dfe65c04d468e86e47dacec09ab3b73174b2c4f27b03ba2af5cfc9853933f"
  - id: 1
    key: "f8c7e9a99ec2b76ec874241a0748df018eea339e5cebf8f24847eb7795515a72"
  - id: 2
    key: "de823cd7821708770749d9007118d6ada698ffcd711ce8551ce57d42cc3ef404"
  - id: 3
    key: "20e23b326993f288e97cc1c8d5b01c6e0fb350d52954d63e4a95a2a1b2372ca6"

# Limits and periods, the same for all members. A line that starts with # shows a default.
# Change them with the command 'limits set'. After the first reconfiguration, a replica refuses to start with edited limits.
limits:
#  maxOperationBytes: 1048576  # bytes; size of one operation
#  maxResultBytes: 1048576  # bytes; size of one result
#  wholeReplyBytes: 1024  # bytes; results up to this size are sent whole by every replica, larger ones by one, and by the others as digests
#  maxBatchRequests: 512  # requests; requests ordered as one batch
#  maxBatchBytes: 2097152  # bytes; size at which a batch takes no more requests
#  maxPredictionBytes: 4096  # bytes; size of what a service predicts for a batch
#  maxClockSkewMillis: 10000  # ms; how far a proposed time may be from a replica's own clock
#  maxFrameBytes: 262144  # bytes; larger messages between replicas are sent in pieces of this size
#  checkpointInterval: 64  # batches; batches between checkpoints
#  window: 256  # batches; batches ordered beyond the last stable checkpoint; a multiple of checkpointInterval
#  windowBytes: 67108864  # bytes; size at which the batches of a window take no more requests until the next checkpoint
#  historyBytes: 67108864  # bytes; executed batches kept for replicas that are behind by less than that
#  pipelineDepth: 8  # batches; batches proposed and not yet committed
#  sessionsPerClient: 16  # sessions; sessions of one client; beyond this, the least recently used one is evicted
#  requestsPerSession: 64  # requests; requests that one session may have in flight, and replies kept for it
#  keptResultBytes: 100663296  # bytes; results kept for clients that ask again, of all clients
#  statusIntervalMillis: 100  # ms; how often a replica that lacks something asks
#  idleStatusIntervalMillis: 1000  # ms; how often an idle replica says where it is
#  viewTimeoutMillis: 1000  # ms; initial timeout after which a silent primary is replaced
#  clientRetryMillis: 500  # ms; when a client first asks all replicas; it complains of calls that take half that
#  clientTimeoutMillis: 10000  # ms; when a client's invocation gives up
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
