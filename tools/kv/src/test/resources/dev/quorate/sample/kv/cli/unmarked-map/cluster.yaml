# A Quorate cluster. The same file goes to every replica and every client; it holds no secrets.
format: 1

# Random, and part of everything that is signed: what another cluster signed is worth nothing here.
clusterId: "00000000000000000000000000000000"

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
  - id: 4
    address: "localhost:7004"
    key: "9be3287795907809407e14439ff198d5bfc7dce6f9bc743cb369146f610b4801"

# Who may send requests.
clients:
  - id: 0
    key: "8a9dfe65c04d468e86e47dacec09ab3b73174b2c4f27b03ba2af5cfc9853933f"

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
