#!/usr/bin/env python3
"""Checks a Quorate receipt with Ed25519 signatures: check_receipt.py cluster.yaml RECEIPT

Needs the packages cryptography and PyYAML. The exit code is 0 for a valid receipt, and 1 for any other.
"""
import base64, datetime, hashlib, io, re, sys

import yaml
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

MAGIC = b"quorate-receipt\0"
KEYED = bytes.fromhex("e7a41c90d35b6f28b1c4097e5ad2f38601")
OUTCOMES = {1: "returned", 2: "failed", 3: "too large", 6: "refused"}


def require(holds, otherwise):
    if not holds:
        raise ValueError(otherwise)


def sha256(data):
    return hashlib.sha256(data).digest()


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
        self.by_id = {int(r["id"]): r["key"] for r in file["replicas"]}
        self.by_number = {int(r.get("number", r["id"])): r["key"] for r in file["replicas"]}
        self.f = (len(self.by_id) - 1) // (2 if file["protocol"] == "minbft" else 3)

    def vouches(self, signatures):
        """Whether more than f different keys have signed. Takes (key or None, signed bytes, signature)."""
        signers = set()
        for key, signed, signature in signatures:
            try:
                if key is not None:
                    Ed25519PublicKey.from_public_bytes(bytes.fromhex(key)).verify(signature, signed)
                    signers.add(key)
            except InvalidSignature:
                pass
        return len(signers) > self.f

    def voter(self, signed, configuration):
        """The key of a vote's replica, if the vote is a CHECKPOINT that names this configuration."""
        vote = Reader(signed)
        try:
            require(vote.take(31) == b"quorate-v1\0" + self.id + b"\0\0\0\6", "not a CHECKPOINT")
            replica, _epoch = vote.number(), vote.number(8)
            while True:  # Protobuf: field 4 has the digest.
                tag, value = vote.varint(), vote.varint()
                content = vote.take(value) if tag & 7 == 2 else None
                if tag >> 3 == 4:
                    return self.by_id.get(replica) if content == sha256(configuration) else None
        except (ValueError, OverflowError, RecursionError):
            return None  # A faulty replica may have added it.


def binary(file):
    if file.startswith(MAGIC):
        return file
    text = file.decode("utf-16" if file[:2] in (b"\xff\xfe", b"\xfe\xff") else "latin-1")
    body, end, _ = text.partition("BEGIN-QUORATE-RECEIPT")[2].partition("END-QUORATE-RECEIPT")
    require(end, "this is not a whole receipt")
    return base64.b64decode(re.sub(r"\\n|[^A-Za-z0-9+/]", "", body) + "==")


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
        if number > last.epoch and last.vouches((last.voter(vote[0], configuration), *vote) for vote in votes):
            try:
                trusted += [later for later in [Cluster(configuration)] if later.epoch == number]
            except (yaml.YAMLError, KeyError, TypeError):
                pass  # A renewal is no configuration.
    signed = b"quorate-statement\0" + cluster.id + epoch + sha256(b"\7" + statement)
    require(any(each.vouches((each.by_number.get(n), signed, s) for n, s in signatures) for each in trusted),
            "too few signatures match the replicas' keys")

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
    return facts


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    try:
        with open(sys.argv[1], "rb") as config, open(sys.argv[2], "rb") as file:
            facts = check(Cluster(config), binary(file.read(256 << 20)))
    except (yaml.YAMLError, KeyError, TypeError):
        sys.exit(f"refused: {sys.argv[1]} is not a cluster.yaml")
    except (OSError, ValueError) as cause:
        sys.exit(f"refused: {cause}")
    print("valid")
    for name, value in facts.items():
        print(f"{name}: {value!r}")
