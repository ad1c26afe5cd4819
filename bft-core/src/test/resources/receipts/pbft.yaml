# A Quorate cluster. The same file goes to every replica and every client; it holds no secrets.

# Random, and part of everything that is signed: what another cluster signed is worth nothing here.
clusterId: "3b38419464d833f7a55a4e869d7bbed5"

# The level of Quorate's formats and rules, and the version of the service. An upgrade raises them.
level: 4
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
    address: "127.0.0.1:10005"
    key: "9e87be887756e185d4ec76f6c067927651036e34062f190e80f0dc63dc8c7490"
  - id: 1
    address: "127.0.0.1:10006"
    key: "e3378edd9bc8c31bff4f4b73544e0764be6912ac34cac131df065e772bc1943a"
  - id: 2
    address: "127.0.0.1:10007"
    key: "e90db6ea805e980c47e207b6ce1e3a0ebbd3d13a8bb12de2a5aaa0e2dc3a8d9f"
  - id: 3
    address: "127.0.0.1:10008"
    key: "11e97ff5ca161fb172c110adc15ae4ae3ea011acf97cb140d2cfb0db01caebc1"

# Who may send requests.
clients:
  - id: 0
    key: "86f76ea6c4da43d47538f606b2ceddce826490785bac88b07083de608df3d473"
  - id: 1
    key: "bef09831a1f8a043c77cb498b2fa6674058f3389b2f8a9fee268a340d417cffc"
  - id: 2
    key: "f143ca789db19953ee40b1d13033e532b2ecf823cb989a39e8bcbc14a7f3f8ad"
  - id: 3
    key: "722199847f1999d2ea3aa75107ede7cdd2f18c6001100c8513c63b91a1bce572"

# Who may change this configuration while the cluster runs: so many of these have to sign.
administrators:
  threshold: 1
  keys:
    - "25703495508c5417155b21ca4196025f6aa9ed537662c9132bba708ba444df89"

# Limits and periods, the same for all members. A line that starts with # shows a default: take the # away to change it.
limits:
#  maxOperationBytes: 1048576  # bytes; size of one operation
  maxResultBytes: 4096  # bytes; size of one result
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

# Keep this key last: it shows that the file is complete.
format: 1
