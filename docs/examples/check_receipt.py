#!/usr/bin/env python3
"""Checks a Quorate receipt with Ed25519 signatures: check_receipt.py cluster.yaml RECEIPT

Needs the packages ecdsa and PyYAML. The exit code is 0 for a valid receipt, and 1 for any other.
"""
import base64, datetime, hashlib, io, json, re, sys

import yaml
from ecdsa import Ed25519, MalformedPointError
from ecdsa.ellipticcurve import PointEdwards

MAGIC = b"quorate-receipt\0"
KEYED = bytes.fromhex("e7a41c90d35b6f28b1c4097e5ad2f38601")
OUTCOMES = {1: "returned", 2: "failed", 3: "too large", 6: "refused"}


def require(holds, otherwise):
    if not holds:
        raise ValueError(otherwise)


def sha256(data):
    return hashlib.sha256(data).digest()


def decode_point(encoded):
    """RFC 8032, section 5.1.3. The library also accepts encodings that are not canonical, which Quorate refuses."""
    sign, y = divmod(int.from_bytes(encoded, "little"), 2**255)
    p = Ed25519.curve.p()
    if y >= p or (sign and y in (1, p - 1)):
        raise MalformedPointError("the encoding is not canonical")
    return PointEdwards.from_bytes(Ed25519.curve, encoded)


def verifies(key, signed, signature):
    """RFC 8032, section 5.1.7, with the factor 8. Without it, a faulty replica could sign so that only Quorate accepts."""
    try:
        a, r = decode_point(key), decode_point(signature[:32])
    except MalformedPointError:
        return False
    s = int.from_bytes(signature[32:], "little")
    k = int.from_bytes(hashlib.sha512(signature[:32] + key + signed).digest(), "little")
    return len(signature) == 64 and s < Ed25519.order and a * (8 * k) + r * 8 == Ed25519.generator * (8 * s)


class Reader(io.BytesIO):
    def take(self, length):
        data = self.read(length)
        require(len(data) == length, "the receipt is cut short")
        return data

    def number(self, length=4):
        return int.from_bytes(self.take(length), "big")

    def field(self):
        return self.take(self.number())

    def list(self, element):
        return [element() for _ in range(self.number())]

    def varint(self):
        low = self.number(1)
        return low if low < 128 else low - 128 + (self.varint() << 7)


class Cluster:
    """What a receipt needs of a cluster.yaml."""

    def __init__(self, text):
        file = yaml.load(text, yaml.BaseLoader)
        self.id = bytes.fromhex(file["clusterId"])
        self.epoch = int(file.get("epoch", {}).get("number", 0))
        self.by_id = {int(r["id"]): bytes.fromhex(r["key"]) for r in file["replicas"]}
        self.by_number = {int(r.get("number", r["id"])): bytes.fromhex(r["key"]) for r in file["replicas"]}
        n, protocol = len(self.by_id), file["protocol"].lower()
        self.f = (n - 1) // {"pbft": 3, "minbft": 2}[protocol]
        self.quorum = (n + (self.f if protocol == "pbft" else 0)) // 2 + 1

    def vouches(self, signed, signatures):
        """Whether more than f different replicas have signed."""
        return len({n for n, s in signatures if n in self.by_number and verifies(self.by_number[n], signed, s)}) > self.f

    def hands_over(self, configuration, votes):
        """Whether a quorum has signed CHECKPOINTs with one root that name this configuration."""
        voters = {}
        for signed, signature in votes:
            vote, fields = Reader(signed), {}
            try:
                require(vote.take(31) == b"quorate-v1\0" + self.id + b"\0\0\0\6", "not a CHECKPOINT")
                replica, _epoch = vote.number(), vote.number(8)
                while vote.tell() < len(signed):  # Protobuf.
                    tag, value = vote.varint(), vote.varint()
                    fields[tag >> 3] = vote.take(value) if tag & 7 == 2 else value
                if fields[4] == sha256(configuration) and verifies(self.by_id[replica], signed, signature):
                    voters.setdefault(fields[2], set()).add(replica)
            except (ValueError, KeyError, OverflowError, RecursionError):
                pass  # A faulty replica may have added this vote.
        return any(len(each) >= self.quorum for each in voters.values())


def binary(file):
    if file.startswith(MAGIC):
        return file
    text = file.decode("utf-16" if file[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", "replace").strip()
    answer = text[text.find("\n{") + 1:] if text.startswith("HTTP/") else text
    if re.match(r'\{\s*"', answer):  # A gateway's answer, whose result may look like a receipt, too.
        text = str(json.loads(answer).get("receipt"))
    blocks = [block.partition("END-QUORATE-RECEIPT") for block in text.split("BEGIN-QUORATE-RECEIPT")[1:]]
    require(blocks and all(end for _, end, _ in blocks), "this is not a whole receipt")
    bodies = {re.sub(r"\\n|[^A-Za-z0-9+/]", "", body) for body, _, _ in blocks}
    require(len(bodies) == 1, "this holds several receipts; save each in a file of its own")
    return base64.b64decode(bodies.pop() + "==")


def check(cluster, data):
    require(sha256(data[:-32]) == data[-32:], "the checksum does not match")
    receipt = Reader(data[:-32])
    require(receipt.take(18) == MAGIC + b"\0\1" and receipt.number() == len(data), "the header is wrong")
    require(receipt.take(16) == cluster.id, "the receipt is of another cluster")
    epoch, call, statement = receipt.take(4), receipt.field(), receipt.field()
    signatures = receipt.list(lambda: (receipt.number(), receipt.field()))
    changes = receipt.list(
        lambda: (receipt.number(), receipt.field(), receipt.list(lambda: (receipt.field(), receipt.field()))))
    require(not receipt.read(), "bytes follow the last part")

    trusted = [cluster]
    for number, configuration, votes in changes:
        last = trusted[-1]
        if number > last.epoch and last.hands_over(configuration, votes):
            try:
                trusted += [later for later in [Cluster(configuration)] if later.epoch == number]
            except (yaml.YAMLError, KeyError, TypeError):
                pass  # A renewal is no configuration.
    signed = b"quorate-statement\0" + cluster.id + epoch + sha256(b"\7" + statement)
    require(any(each.vouches(signed, signatures) for each in trusted), "too few signatures match the replicas' keys")

    stated = Reader(statement)
    facts = {"position": stated.number(8), "index": stated.number()}
    facts["time"] = datetime.datetime.fromtimestamp(stated.number(8) / 1000, datetime.timezone.utc).isoformat()
    facts["service version"] = stated.number()
    facts["client name"] = stated.take(stated.number(1)).decode()
    facts["client"] = stated.number()
    require(stated.take(32) == sha256(call), "the call is not the one that the replicas have signed")
    facts["call"] = call[49:] if call.startswith(KEYED) and len(call) >= 49 else call
    facts["outcome"] = OUTCOMES[stated.number(1)]
    facts["result"] = stated.read()
    if facts["outcome"] == "returned" and facts["call"].startswith(b"QORTCALL") and facts["result"].startswith(b"\1"):
        facts["outcome"] = "threw"  # An object's declared exception: the call was undone.
    return facts


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    try:
        with open(sys.argv[1], "rb") as config, open(sys.argv[2], "rb") as file:
            facts = check(Cluster(config), binary(file.read(256 << 20)))
    except (yaml.YAMLError, KeyError, TypeError):
        sys.exit(f"refused: {sys.argv[1]} is not a cluster.yaml")
    except (json.JSONDecodeError, RecursionError) as cause:
        sys.exit(f"refused: save the gateway's answer unchanged ({cause})")
    except (OSError, ValueError) as cause:
        sys.exit(f"refused: {cause}")
    print("valid")
    for name, value in facts.items():
        print(f"{name}: {value!r}")
