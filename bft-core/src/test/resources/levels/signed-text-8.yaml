clusterId: "00000000000000000000000000000000"
level: 8
serviceVersion: 0
protocol: minbft
usig: "test"
usigSettings:
  "note": "1  # \"\ud83d\ude80\"\u000a\u000a# more"
signatures: "ed25519-bc"
fastReads: false
replicas:
  - id: 0
    address: "localhost:7000"
    key: "3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29"
    usig: "047465737400000000000000000001000000"
  - id: 1
    address: "localhost:7001"
    key: "cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc"
    usig: "047465737400000000000000000001010000"
  - id: 2
    address: "[::1]:7002"
    key: "6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc"
    number: 5
    usig: "047465737400000000000000000001020000"
clients:
  - id: 0
    name: "bank"
    key: "8a9dfe65c04d468e86e47dacec09ab3b73174b2c4f27b03ba2af5cfc9853933f"
  - id: 1
    key: "f8c7e9a99ec2b76ec874241a0748df018eea339e5cebf8f24847eb7795515a72"
    backup: true
revokedClients: "7-9"
administrators:
  threshold: 1
  keys:
    - "6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc"
epoch:
  number: 3
recoveries:
  since: 0
  checkpoints:
    - {epoch: 1, position: 64}
limits:
  maxCallReads: 250000
  maxCallReadBytes: 33554432
  maxCallNodeBytes: 67108864
  keyedCallMib: 256
  maxPageEntries: 10000
  keptResultSeconds: 9000
format: 1

# signers: minbft 0 3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29 1 cecc1507dc1ddd7295951c290888f095adb9044d1b73d696e6df065d683bd4fc 5 6b79c57e6a095239282c04818e96112f3f03a4001ba97a564c23852a3f1ea5fc
