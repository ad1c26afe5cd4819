# A Quorate cluster. The same file goes to every replica and every client; it holds no secrets.
format: 1

# Random, and part of everything that is signed: what another cluster signed is worth nothing here.
clusterId: "61b70757a8d6a41d80f1fd97d6bf5f9c"

# The level of Quorate's formats and rules, and the version of the service. An upgrade raises them.
level: 2
serviceVersion: 0

# pbft: n = 3f+1 replicas. minbft: n = 2f+1, and a trusted counter at each.
protocol: minbft

# Which kind of trusted counter (USIG) every replica has, and what that kind is told.
usig: "pretend"
usigSettings: {}

# The signature implementation, the same for the whole cluster.
signatures: "ed25519-bc"

# Whether clients may read without having the read ordered.
fastReads: false

# Replicas tolerate f = 0 faulty among these. Replicas and clients connect to the same address.
replicas:
  - id: 0
    address: "10.0.0.1:1"
    key: "64901ad1b8e583f0058f05e03d8b75fd395236dd92294b8f57564412fce58420"
    usig: "0770726574656e640000000000000000002435616161333631302d373761392d343932332d613830642d3130323164656635363937620000"
  - id: 1
    address: "10.0.0.2:1"
    key: "d8202900176a4e03714fc9c47964058ac1613053914fb528e6b5a195661709b7"
    usig: "0770726574656e640000000000000000002433336634306636632d633862362d343837372d393435332d6361396563323635373062370000"

# Who may send requests.
clients:
  - id: 0
    key: "8f14c67307ffc0ad19d8f77f65bdf2dc6d6adb2eca19a02f9a6289ba8d15546d"
    backup: true
  - id: 1
    key: "b892b56fb3fbdc434871d25f6affd6162d83331240b8bddc7ff7aed7db10be77"
    backup: true

# Who may change this configuration while the cluster runs: so many of these have to sign.
administrators:
  threshold: 2
  keys:
    - "31892093c36a862ae8db652e694e8b6e11f337c802fba4a1082ce690d3499c99"
    - "36c2322bed3607a0ca904a91386c3a0aa9d0a4b18dcfe158d1dfb08639c172b7"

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
#  checkpointInterval: 64  # batches; K: a checkpoint after every K batches
#  window: 256  # batches; L: batches ordered beyond the last stable checkpoint; a multiple of K
#  windowBytes: 67108864  # bytes; size at which the batches of a window take no more requests until the next checkpoint
#  historyBytes: 67108864  # bytes; executed batches kept for replicas that are behind by less than that
#  pipelineDepth: 8  # batches; P: batches proposed and not yet committed
#  sessionsPerClient: 16  # sessions; S_c: the least recently used is evicted
#  requestsPerSession: 64  # requests; W_c: outstanding requests, replies kept
#  keptResultBytes: 100663296  # bytes; results kept for clients that ask again, of all clients
#  statusIntervalMillis: 100  # ms; how often a replica that lacks something asks
#  idleStatusIntervalMillis: 1000  # ms; how often an idle replica says where it is
#  viewTimeoutMillis: 1000  # ms; how long a request or a NEW-VIEW may take at first
#  clientRetryMillis: 500  # ms; when a client first sends its request to all replicas
#  clientTimeoutMillis: 10000  # ms; when a client's invocation gives up
