# A Quorate cluster. The same file goes to every replica and every client; it holds no secrets.

# Random, and part of everything that is signed: what another cluster signed is worth nothing here.
clusterId: "c8223d1e70025d7ab315893b41868589"

# The level of Quorate's formats and rules, and the version of the service. An upgrade raises them.
level: 4
serviceVersion: 0

# pbft: n = 3f+1 replicas. minbft: n = 2f+1, and a trusted counter at each.
protocol: minbft

# Which kind of trusted counter (USIG) every replica has, and what that kind is told.
usig: "ed25519"
usigSettings:
  "counter": "log"

# The signature implementation, the same for the whole cluster.
signatures: "ed25519-bc"

# Whether clients may read without having the read ordered.
fastReads: false

# Replicas tolerate f = 1 faulty among these. Replicas and clients connect to the same address.
replicas:
  - id: 0
    address: "127.0.0.1:10009"
    key: "bd47bb8ba334094664477b9e5680dc96abd89766b0de6b8324050ce21f201d15"
    usig: "076564323535313900000000000000000020ef7f10420349a5de0114af39f3cecfa957cbce07b02660332db8298928a6d0060000"
  - id: 1
    address: "127.0.0.1:10010"
    key: "820f16d7a77c174950822e06612184af5365f513a4e8f41a425f09a3ddcccb9b"
    usig: "07656432353531390000000000000000002025a4cd4ea3bf341a37e9327f058058b1e0a1966af52e7bd79f152c918348cf3b0000"
  - id: 2
    address: "127.0.0.1:10011"
    key: "e9c4a6abcc499338eea1bad9b5e21120224ccbae5506a3679f19efa7a6f3d865"
    usig: "076564323535313900000000000000000020b8f1f69374e9563711e32351e367d0a25d0a60e651fa9e4b5060fe4c0bf74c4b0000"

# Who may send requests.
clients:
  - id: 0
    key: "1c82619cb31b439aedfd16192c33abd3a386ec25d8212e9539992efbb9be2762"
  - id: 1
    key: "09d8f9f9e92e598d483819526dd6b0d6f7495e113084e5aa9009bd7d4e101246"
  - id: 2
    key: "9e77a2a3a33eff6fc8aea4204498e97930d17c51c046caca9694f46b44c42ce4"
  - id: 3
    key: "ae71c1ef2fc1f7e2f58f06927bb4ebeebcb53fe31ade14b5edcef79b57357db9"

# Who may change this configuration while the cluster runs: so many of these have to sign.
administrators:
  threshold: 1
  keys:
    - "7e81b8dea3d5996ddd3d198bc6825ecbfe57aca6527f59286a1693a88fbc6977"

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
