#!/usr/bin/env python3
"""Checks a Quorate receipt or proof with Ed25519 signatures: check_receipt.py cluster.yaml FILE [--no-strict] [--history FOLDER] [--decision FILE]...

Needs the packages ecdsa and PyYAML. Use the current cluster.yaml. The exit code is 0 if the call has returned or was answered,
3 if it threw, failed, was refused, has lost its result or shows that a single key is absent, and 1 if the file is invalid,
or may be forged or undone. --no-strict only warns of such a doubt, for old receipts that you trust.
"""
import base64, contextlib, copy, datetime, decimal, hashlib, io, json, math, pathlib, re, struct, sys, unicodedata, uuid

import yaml
from ecdsa import Ed25519, MalformedPointError
from ecdsa.ellipticcurve import PointEdwards

MAGIC, PROOF, TREE_PROOFS = b"quorate-receipt\0", b"QUORATE ENTRIES 2\n", (b"QUORATE ENTRIES 1\n", b"quorate-proof\0")
KEYED = bytes.fromhex("e7a41c90d35b6f28b1c4097e5ad2f38601")
OUTCOMES = {1: "answered", 2: "failed", 3: "too-large", 6: "refused"}
MALFORMED = (ValueError, LookupError, TypeError, AttributeError, ArithmeticError, RecursionError)


class Refusal(ValueError):
    """Has a message for the user."""


def require(holds, otherwise):
    if not holds:
        raise Refusal(otherwise)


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

    def varint(self, left=10):
        low = self.number(1)
        return low if low < 128 or left == 1 else low - 128 + (self.varint(left - 1) << 7)


def resume_sha256(omitted, state, suffix):
    """FIPS 180-4, section 6.2.2, from an intermediate hash value. hashlib cannot start from one."""
    primes = [p for p in range(2, 312) if all(p % q for q in range(2, p))]
    constants = [int(p ** (1 / 3) % 1 * 2**32) for p in primes]
    ror = lambda x, n: (x >> n | x << 32 - n) % 2**32
    padded = suffix + b"\x80" + bytes((55 - len(suffix)) % 64) + struct.pack(">Q", 8 * (omitted + len(suffix)))
    state = struct.unpack(">8I", state)
    for w in map(list, struct.iter_unpack(">16I", padded)):
        while len(w) < 64:
            x, y = w[-15], w[-2]
            w.append((w[-16] + (ror(x, 7) ^ ror(x, 18) ^ x >> 3) + w[-7] + (ror(y, 17) ^ ror(y, 19) ^ y >> 10)) % 2**32)
        a, b, c, d, e, f, g, h = state
        for k, word in zip(constants, w):
            t1 = h + (ror(e, 6) ^ ror(e, 11) ^ ror(e, 25)) + (e & f ^ ~e & g) + k + word
            t2 = (ror(a, 2) ^ ror(a, 13) ^ ror(a, 22)) + (a & b ^ a & c ^ b & c)
            a, b, c, d, e, f, g, h = (t1 + t2) % 2**32, a, b, c, (d + t1) % 2**32, e, f, g
        state = [(old + new) % 2**32 for old, new in zip(state, (a, b, c, d, e, f, g, h))]
    return struct.pack(">8I", *state)


class Cluster:
    """What a receipt needs of a cluster.yaml."""

    def __init__(self, text):
        file = yaml.load(text, yaml.BaseLoader)
        self.id = bytes.fromhex(file["clusterId"])
        self.epoch, self.level = int(file.get("epoch", {}).get("number", 0)), int(file.get("level", 1))
        self.begin = int(file.get("epoch", {}).get("begin", 0))  # 0 if the epoch is only planned.
        record = file.get("recoveries", {})
        self.recorded_epochs = range(int(record.get("since", 0)), self.epoch if self.level >= 6 else 0)
        self.recovered = {int(each["epoch"]): int(each["position"]) for each in record.get("checkpoints", [])}
        self.set_replicas(file["protocol"].lower(), [(r.get("number", r["id"]), r["key"]) for r in file["replicas"]])

    def set_replicas(self, protocol, keys):
        self.by_number = {int(number): bytes.fromhex(key) for number, key in keys}
        self.by_id = dict(enumerate(self.by_number.values()))
        self.digest = sha256((protocol + "".join(f" {n} {key.hex()}" for n, key in self.by_number.items())).encode())
        n = len(self.by_id)
        self.f = (n - 1) // {"pbft": 3, "minbft": 2}[protocol]
        self.quorum = (n + (self.f if protocol == "pbft" else 0)) // 2 + 1

    def signers(self, signed, signatures):
        """The numbers of the replicas that have signed."""
        return {n for n, s in signatures if n in self.by_number and verifies(self.by_number[n], signed, s)}

    def hands_over(self, epoch, digest, votes):
        """The position at which a quorum has ended the previous epoch with one root and this digest, or None."""
        voters = {}
        for signed, signature in votes:
            vote, fields = Reader(signed), {}
            try:
                require(vote.take(31) == b"quorate-v1\0" + self.id + b"\0\0\0\6", "not a CHECKPOINT")
                replica, _renewals, ended = vote.number(), vote.number(), vote.number()
                while vote.tell() < len(signed):  # Protobuf.
                    tag, value = vote.varint(), vote.varint()
                    fields[tag >> 3] = vote.take(value) if tag & 7 == 2 else value
                if ended == epoch - 1 and fields[4] == digest and verifies(self.by_id[replica], signed, signature):
                    voters.setdefault((fields[1], fields[2]), set()).add(replica)
            except (ValueError, KeyError, OverflowError, RecursionError):
                pass  # A faulty replica may have added this vote.
        return next((end for (end, _), each in voters.items() if len(each) >= self.quorum), None)

    def after(self, epoch, quoted, votes):
        """The cluster after a change, or None unless these replicas have voted for that change."""
        try:
            if self.level >= 5 and quoted.startswith(b"\1") and len(quoted) <= 1 << 14:
                excerpt = Reader(quoted[1:])
                omitted, state, suffix = excerpt.number(), excerpt.take(32), excerpt.read()
                line = re.search(rb"\n# signers: (\w+(?: \d+ \w+)+)\n\Z", suffix)
                if line and line.start() < 64 and omitted % 64 == 0 and (end := self.hands_over(epoch, resume_sha256(omitted, state, suffix), votes)):
                    later, words = copy.copy(self), line[1].decode().split()
                    later.epoch, later.begin = epoch, end
                    later.set_replicas(words[0], zip(words[1::2], words[2::2]))
                    return later
            elif (end := self.hands_over(epoch, sha256(quoted), votes)) and (later := Cluster(quoted)).epoch == epoch:
                later.begin = end
                return later
        except (yaml.YAMLError, ValueError, KeyError, TypeError):
            pass  # A renewal is no configuration.
        return None


def content(noun, data):
    """A reader for what stands between the header and the checksum."""
    require(sha256(data[:-32]) == data[-32:], "the checksum does not match")
    reader, header = Reader(data[:-32]), b"quorate-" + noun + b"\0\0\1"
    require(reader.take(len(header)) == header and reader.number() == len(data), "the header is wrong")
    return reader


def last_changes(reader):
    """The list of changes with which a receipt and a handover end."""
    changes = reader.list(lambda: (reader.number(), reader.field(), reader.list(lambda: (reader.field(), reader.field()))))
    require(not reader.read(), "bytes follow the last part")
    return changes


def files_in(folder, extension):
    return {int(name[1]): path for path in pathlib.Path(folder).iterdir()
            if (name := re.fullmatch(r"epoch-(0|[1-9][0-9]{0,9})\." + extension, path.name)) and path.is_file()}


def follow(cluster, folder):
    """Verifies a history from the trusted cluster on, and returns the cluster of each epoch."""
    files = files_in(folder, "handover")
    history = {cluster.epoch: cluster}
    for epoch in sorted(each for each in files if each > cluster.epoch):
        try:
            with files[epoch].open("rb") as file:
                changes = last_changes(content(b"handover", file.read((1 << 20) + 1)))
            later = [change[0] for change in changes] == [epoch] and cluster.after(*changes[0])
            require(later, f"no quorum of epoch {cluster.epoch} has signed it")
        except ValueError as cause:
            raise ValueError(f"{files[epoch].name}: {cause}") from cause
        cluster = history[epoch] = later
    return history


def vouch(cluster, history, epoch, signed, signatures, changes):
    """Requires more than f signatures with trusted keys, and returns these keys and remarks on them."""
    if history and epoch > cluster.epoch:
        require(epoch in history or epoch > max(history), f"the receipt names epoch {epoch}, which the history lacks")
        cluster = history[min(epoch, max(history))]
    remarks = {"epoch": epoch} if epoch <= cluster.epoch else {"epoch": epoch, "epoch verified": False}
    signers = cluster.signers(signed, signatures)
    for change in changes:
        if len(signers) <= cluster.f and cluster.epoch < change[0] <= epoch and (later := cluster.after(*change)):
            cluster, signers = later, later.signers(signed, signatures)
    require(len(signers) > cluster.f, "too few signatures match the replicas' keys")
    if history:
        for n in sorted(signers):
            if without := [e for e in history if e > epoch and history[e].by_number.get(n) != cluster.by_number[n]]:
                remarks[f"key of replica-{n} replaced in epoch"] = without[0]
        remarks["last known epoch"] = max(history)
        remarks["last known keys"] = history[max(history)].digest.hex()
    return {cluster.by_number[n] for n in signers}, remarks


class Shape:
    """A type, parsed from the tokens of its description. Its kind is the bracket that follows its name."""

    def __init__(self, tokens, labelled=True, depth=0):
        require(depth <= 65, "types are nested too deeply")
        self.name, self.labels, self.parts = tokens.pop(), [], []
        self.kind = tokens.pop() if tokens and tokens[-1] in BRACKETS else ""
        while self.kind and tokens[-1] != BRACKETS[self.kind]:
            if self.kind == "[" or (self.kind == "(" and labelled):
                self.labels.append(tokens.pop())
            if self.kind != "[":
                self.parts.append(Shape(tokens, depth=depth + 1))
        if self.kind:
            tokens.pop()
        require(len(set(self.labels)) == len(self.labels), "a description names something twice")
        self.named = dict(zip(self.labels or [part.name for part in self.parts], self.parts))
        self.is_scalar = not self.kind and BOXES.get(self.name, self.name) in SCALARS
        self.is_optional = (self.name, self.kind) == ("Optional", "<")

    def declares(self, name, *labels):
        return (self.name == name and set(labels) <= set(self.labels)) or any(part.declares(name, *labels) for part in self.parts)


def tokens_of(description):
    return re.findall(r"byte\[\]|[^][<>(){}|, ]+|[][<>(){}]", description)[::-1]


def base64_text(data):
    return base64.b64encode(data).decode()


def year_text(year):
    return f"{year:04}" if 0 <= year <= 9999 else f"{year:+05}"


def date_text(day):
    cycles, day = divmod(day, 146097)  # The calendar repeats every 400 years, and Python's ends with 9999.
    date = datetime.date(1970, 1, 1) + datetime.timedelta(day)
    return f"{year_text(date.year + 400 * cycles)}-{date:%m-%d}"


def fraction_text(nanos, digits=1):
    return re.sub(f"({'0' * digits})+$", "", f".{nanos:09}").rstrip(".")


def time_text(nanos, digits=1):
    s, nanos = divmod(nanos, 10**9)
    return f"{s // 3600:02}:{s // 60 % 60:02}:{s % 60:02}{fraction_text(nanos, digits)}"


def instant_text(nanos):
    day, nanos = divmod(nanos, 86400 * 10**9)
    return f"{date_text(day)}T{time_text(nanos, 3)}Z"


def duration_text(total):
    s, nanos = divmod(abs(total), 10**9)
    parts = zip([str(s // 3600), str(s // 60 % 60), f"{s % 60}{fraction_text(nanos)}"], "HMS")
    return "PT" + ("".join("-" * (total < 0) + count + unit for count, unit in parts if count != "0") or "0S")


def offset_text(seconds):
    return "+-"[seconds < 0] + re.sub(":00$", "", time_text(abs(seconds) * 10**9)) if seconds else "Z"


def decimal_text(scale, unscaled):
    return format(decimal.Decimal(f"{unscaled}E{-scale}"), "f" if 0 <= scale <= 100 else "")


BRACKETS = {"[": "]", "<": ">", "(": ")", "{": "}"}
BOXES = {"Boolean": "boolean", "Byte": "byte", "Short": "short", "Integer": "int", "Long": "long",
         "Character": "char", "Float": "float", "Double": "double"}
SCALARS = {
    "boolean": lambda v: v.flag(),
    "byte": lambda v: (v.signed() + 2**7) % 2**8 - 2**7,
    "short": lambda v: (v.signed() + 2**15) % 2**16 - 2**15,
    "int": lambda v: v.signed(),
    "long": lambda v: str(v.signed(64)),
    "char": lambda v: chr(v.unsigned(16)),
    "float": lambda v: struct.unpack("<f", v.take(4))[0],
    "double": lambda v: struct.unpack("<d", v.take(8))[0],
    "String": lambda v: v.string(),
    "byte[]": lambda v: base64_text(v.block()),
    "BigInteger": lambda v: str(v.integer()),
    "BigDecimal": lambda v: decimal_text(v.signed(), v.integer()),
    "UUID": lambda v: str(uuid.UUID(bytes=v.take(8)[::-1] + v.take(8)[::-1])),
    "Instant": lambda v: instant_text(v.nanos()),
    "Duration": lambda v: duration_text(v.nanos()),
    "LocalDate": lambda v: date_text(v.signed(64)),
    "LocalTime": lambda v: time_text(v.unsigned(64)),
    "LocalDateTime": lambda v: f"{date_text(v.signed(64))}T{time_text(v.unsigned(64))}",
    "time:OffsetDateTime": lambda v: SCALARS["LocalDateTime"](v) + offset_text(v.signed()),
    "time:YearMonth": lambda v: f"{year_text(v.signed())}-{v.signed():02}",
    "time:Period": lambda v: "P" + ("".join(f"{n}{unit}" for unit in "YMD" if (n := v.signed())) or "0D"),
}


class Values(Reader):
    """Reads the values of a replicated object into the form that they have in JSON."""

    def unsigned(self, bits=32):
        return self.varint() % 2**bits  # Replicas ignore further bits, too.

    def signed(self, bits=32):
        zigzag = self.unsigned(bits)
        return (zigzag >> 1) ^ -(zigzag & 1)

    def flag(self):
        return self.unsigned(64) != 0

    def nanos(self):
        return self.signed(64) * 10**9 + (self.unsigned() + 2**31) % 2**32 - 2**31

    def block(self):
        return self.take(self.unsigned())

    def text(self):
        return self.block().decode(errors="replace")

    def string(self):
        """Even a malformed string must be read as in Java, or one client could spoil an export."""
        is_utf8, data = self.flag(), self.block()
        if is_utf8:
            return re.sub(rb"\xed[\xa0-\xbf][\x80-\xbf]?", b"\xff", data).decode(errors="replace")  # One U+FFFD for a whole surrogate.
        return data[:len(data) // 2 * 2].decode("utf-16-be", "surrogatepass")

    def integer(self):
        return decimal.Decimal(int.from_bytes(self.block(), "big", signed=True))  # str(int) refuses long numbers.

    def at_end(self):
        return self.tell() == len(self.getvalue())

    def blocks(self):
        return list(iter(lambda: None if self.at_end() else self.block(), None))

    def last(self, value):
        require(self.at_end(), "bytes follow the last value")
        return value

    def values(self, shapes):
        return [self.value(shape) for shape in shapes]

    def value(self, shape):
        is_primitive = shape.is_scalar and shape.name in BOXES.values()
        return self.content(shape) if is_primitive or self.flag() else None

    def content(self, shape):
        if shape.is_scalar:
            source = Values(self.block()) if shape.name.startswith("time:") else self
            return SCALARS[BOXES.get(shape.name, shape.name)](source)
        if shape.kind in ("", "["):
            return self.block().decode()
        if shape.kind in ("(", "{"):
            require(all(len(name) <= 255 for name in shape.named), "a name is too long")
            if shape.kind == "(":
                return dict(zip(shape.labels, self.values(shape.parts)))
            chosen = shape.parts[self.unsigned()]
            return {chosen.name: self.value(chosen)}
        first = shape.parts[0]
        if shape.is_optional:
            return ([self.content(first)] if self.flag() else None) if first.is_optional else self.value(first)
        self.flag()  # Whether it is sorted.
        elements = [self.values(shape.parts) for _ in range(self.unsigned())]
        if len(shape.parts) == 1:
            return [element for element, in elements]
        if first.is_scalar and first.name == "String" and len(dict(elements)) == len(elements):
            if all(key is not None and not re.search("[\ud800-\udfff]", key) for key, _ in elements):
                return dict(elements)
        return [{"key": key, "value": value} for key, value in elements]


class Call:
    """The method, arguments and outcome of a call, in `facts`. What cannot be decoded stays bytes."""

    def __init__(self, operation, outcome, reply):
        self.facts, self.expected, self.written = {}, None, None
        with contextlib.suppress(*MALFORMED):
            self.read_call(Values(operation))
        if "arguments" not in self.facts:
            self.facts["call"] = operation
        self.facts["outcome"] = outcome
        if outcome == "refused":
            self.facts["reason"] = reply.decode(errors="replace")
        elif outcome == "answered":
            try:
                require("method" in self.facts, "another kind of service")
                self.read_reply(Values(reply))
            except MALFORMED:
                self.facts["result"] = reply

    def read_call(self, values):
        require(values.take(8) == b"QORTCALL", "another kind of service")
        tokens = tokens_of(values.text())
        method = Shape(tokens, labelled=False)
        self.expected = Shape(tokens) if tokens else None
        require(method.kind == "(" and method.name.count(".") == 1 and not tokens, "not a method")
        self.facts["method"] = method.name
        self.facts["arguments"] = values.last(values.values(method.parts))

    def read_reply(self, values):
        if not values.flag():
            description = values.text()
            self.written = Shape(tokens_of(description)) if description else self.expected
            self.facts.update(outcome="returned", result=values.last(self.written and values.value(self.written)))
            return
        self.facts["outcome"] = "threw"
        description, has_message = re.subn(r"^([^(]*\()message", r"\1", values.text())
        self.written, text = Shape(tokens_of(description), labelled=False), Shape(["String"])
        message = values.value(text) if has_message else None
        fields = values.values(self.written.parts)
        self.facts.update(exception={self.written.name: fields}, reason=message if values.at_end() else values.value(text))


DAYS, SECOND = range(-365243219162, 365241780472), range(10**9)
KEYS = {
    "boolean": lambda k: bool(k.ordered(range(2))),
    "byte": lambda k: k.ordered(range(-2**7, 2**7)),
    "short": lambda k: k.ordered(range(-2**15, 2**15)),
    "int": lambda k: k.ordered(range(-2**31, 2**31)),
    "long": lambda k: str(k.ordered()),
    "char": lambda k: chr(k.ordered(range(2**16))),
    "String": lambda k: k.string(),
    "byte[]": lambda k: base64_text(k.string().encode("latin-1")),
    "BigDecimal": lambda k: k.decimal(),
    "UUID": lambda k: str(uuid.UUID(bytes=struct.pack(">qq", k.ordered(), k.ordered()))),
    "Instant": lambda k: instant_text(k.ordered(range(-31557014167219200, 31556889864403200)) * 10**9 + k.ordered(SECOND)),
    "Duration": lambda k: duration_text(k.ordered() * 10**9 + k.ordered(SECOND)),
    "LocalDate": lambda k: date_text(k.ordered(DAYS)),
    "LocalTime": lambda k: time_text(k.ordered(range(86400 * 10**9))),
    "LocalDateTime": lambda k: KEYS["LocalDate"](k) + "T" + KEYS["LocalTime"](k),
    "time:OffsetDateTime": lambda k: k.offset_date_time(),
    "time:YearMonth": lambda k: f"{year_text(k.ordered(range(1 - 10**9, 10**9)))}-{k.ordered(range(1, 13)):02}",
}


class Keys(Values):
    """Reads keys, and no other spelling of them. A client chooses the bounds of a range, and another spelling would sort elsewhere."""

    def ordered(self, allowed=range(-2**63, 2**63)):
        require((number := self.number(8) - 2**63) in allowed, "not a key")
        return number

    def string(self):
        units = bytearray()
        while first := self.number(1):
            more, mark, allowed = (0, 0, range(0x80)) if first < 0x80 else (
                (1, 0x80, range(0x80, 0x4000)) if first < 0xc0 else (2, 0xc0, range(0x4000, 0x10001)))
            require((unit := (first - mark << 8 * more) + self.number(more)) in allowed, "not a key")
            units += struct.pack(">H", unit - 1)
        return units.decode("utf-16-be", "surrogatepass")

    def decimal(self):
        if (sign := self.number(1) - 1) == 0:
            return "0"
        byte = lambda: self.number(1) ^ (0xff if sign < 0 else 0)
        exponent, digits = (byte() << 8) + byte() - 0x8000, bytes(iter(byte, 0)).decode()
        require(sign <= 1 and abs(exponent) <= 1000 and re.fullmatch("(?!0)[0-9]*[1-9]", digits), "not a key")
        return decimal_text(max(0, len(digits) - exponent), "-" * (sign < 0) + digits.ljust(exponent, "0"))

    def offset_date_time(self):
        seconds, nanos, offset = self.ordered(), self.ordered(SECOND), self.ordered(range(-64800, 64801))
        day, seconds = divmod(seconds + offset, 86400)
        require(day in DAYS, "not a key")
        return f"{date_text(day)}T{time_text(seconds * 10**9 + nanos)}{offset_text(offset)}"

    def key(self, shape):
        if shape.kind == "(":
            return {label: self.key(part) for label, part in shape.named.items()}
        return KEYS[BOXES.get(shape.name, shape.name) if shape.is_scalar else "String"](self)


def key_type(shape):
    """The description without the constants of enums."""
    return shape.name + (f"({', '.join(f'{label} {key_type(part)}' for label, part in shape.named.items())})" if shape.kind == "(" else "")


def end_of(prefix):
    stem = prefix.rstrip(b"\xff")
    return stem[:-1] + bytes([stem[-1] + 1])


class Declared:
    """One version of a stored collection."""

    def __init__(self, declaration):
        self.name, description = declaration.decode().split(" ", 1)
        self.keys, self.values = Shape(tokens_of(description)).parts
        self.prefix = b"\2" + sha256(f"{self.name} {key_type(self.keys)}".encode())[:8] + b"\0"

    def entry(self, key, value):
        with contextlib.suppress(*MALFORMED):
            return {"key": Keys(key[10:]).key(self.keys), "value": Values(value[12:]).value(self.values)}
        return None

    def range(self, start, end):
        if start != self.prefix and end == end_of(start):
            with contextlib.suppress(*MALFORMED):
                keys = Keys(start[10:])
                return {"prefix": keys.last([keys.key(part) for part in self.keys.parts if not keys.at_end()])}
        shown = {}
        for bound, at_key, after_key in (start, "from", "after"), (end, "to", "through"):
            try:
                if not (keys := Keys(bound[10:])).at_end():
                    key = keys.key(self.keys)
                    shown[at_key if keys.at_end() else after_key] = key  # No key begins with another.
            except MALFORMED:
                shown[at_key + "Bytes"] = base64_text(bound)
        return shown


class Page:
    """A read of a stored collection. There are no other entries from `start` up to `end`."""

    def __init__(self, operation, reply):
        call, result = Values(operation), Values(reply)
        require(call.take(8) == b"QORTPAGE", "another call")
        first, end, cursor, _limit = call.block(), call.block(), call.block(), call.last(call.unsigned())
        self.is_complete, blocks = not result.flag(), result.blocks()
        self.entries = [(blocks[i], blocks[i + 1]) for i in range(0, len(blocks), 2)]
        self.start, self.end = cursor + b"\0" if cursor else first, end if self.is_complete else self.entries[-1][0] + b"\0"
        require(first <= self.start < self.end <= end, "not a range")
        self.is_absence = not self.entries and end == self.start + b"\0"

    def facts(self, declarations):
        """Shows bytes if the declarations are None, as for a bare receipt."""
        versions = {sha256(each)[:12]: each for each in declarations or []}
        require(declarations is None or versions.keys() == {value[:12] for _, value in self.entries},
                "the proof's declarations are not those of its values")
        versions = {version: Declared(each) for version, each in versions.items()}
        owner = next((each for each in versions.values() if each.prefix <= self.start and self.end <= end_of(each.prefix)), None)
        shown = {"collection": owner.name, "range": owner.range(self.start, self.end)} if owner else {
            "range": {"fromBytes": base64_text(self.start), "toBytes": base64_text(self.end)}}
        entries = [owner and versions[value[:12]].entry(key, value) or {"keyBytes": base64_text(key), "valueBytes": base64_text(value)}
                   for key, value in self.entries]
        return {"outcome": "returned", **shown, "entries": entries, "complete": self.is_complete, "is_absence": self.is_absence}


def split_proof(data):
    """The receipt and the declarations of a proof. A bare receipt has None."""
    require(not data.startswith(TREE_PROOFS), "this is a proof of a release up to 1.0: check it with 'check-proof'")
    if not data.startswith(PROOF):
        return data, None
    blocks = Values(data[len(PROOF):]).blocks()
    shortest = len(PROOF) + sum(len(each) + (len(each).bit_length() + 6) // 7 for each in blocks)
    order = [each.decode(errors="replace").encode("utf-16-be") for each in blocks[1:]]
    require(blocks and len(data) == shortest and order == sorted(set(order)), "the proof is cut or changed: copy it again")
    return blocks[0], blocks[1:]


REFUSED, UNREADABLE = ("refused", "409", "refused"), ("no-result", "502", "executed")
PROBLEMS = {  # The title, status and outcome with which a gateway may answer.
    "returned": [UNREADABLE],
    "threw": [("exception", "409", "refused"), REFUSED],
    "refused": [REFUSED],
    "failed": [("service-failed", "500", "refused")],
    "too-large": [UNREADABLE, ("no-result", "502", "unknown")],
    "answered": [UNREADABLE, REFUSED],
}


VERIFIED, UNVERIFIED, CONTRADICTED = range(3)  # The worst verdict on a part holds for the whole.


def verified_if(holds):
    return VERIFIED if holds else CONTRADICTED


def unverified_if(holds):
    return UNVERIFIED if holds else CONTRADICTED


class Numeral(str):
    """A number in JSON, as the text spells it."""


def single(number):
    """Rounds to an odd double first, because rounding to the nearest twice can miss the nearest float."""
    near, exact = float(number), decimal.Decimal(number)
    if math.isfinite(near) and near != exact and struct.pack("<d", near)[0] % 2 == 0:
        near = math.nextafter(near, math.inf if exact > near else -math.inf)
    return struct.pack("<f", near)


def shows_float(shown, is_number, value, is_single):
    """Compares bits, because Java's versions print some numbers with different digits."""
    if not math.isfinite(value):
        return shown == json.dumps(value)
    bits = single if is_single else lambda number: struct.pack("<d", float(number))
    with contextlib.suppress(ArithmeticError):
        return is_number and bits(shown) == bits(value)
    return False


class Comparison:
    """Compares a gateway's answer with its call. A difference is a contradiction unless another version of the types explains it."""

    def __init__(self, answer, call):
        self.answer, self.call, self.misses_left = answer, call, 1_000_000
        self.expected = call.expected if call.facts["outcome"] == "returned" else None
        self.lists_renames = isinstance(answer.get("signedAs"), dict)
        self.names = answer["signedAs"] if self.lists_renames else {}

    def member(self, member):
        shown, call, facts, outcome = self.answer[member], self.call, self.call.facts, self.call.facts["outcome"]
        if member == "result" and outcome == "returned":
            return self.value(call.written, facts["result"], shown) if call.expected else verified_if(shown is None)
        if member == "exception" and outcome == "threw":
            return self.exception(call.written, facts["exception"], shown) if "exception" in facts else UNVERIFIED
        if member == "detail" and "title" in self.answer and type(shown) is str:
            reason = facts.get("reason") if outcome == "refused" or "exception" in self.answer else None
            start = re.sub("[\ud800-\udbff]$", "", shown[:-3])
            if reason is None:
                return UNVERIFIED
            return verified_if(reason == shown or (len(shown) > 1000 and shown.endswith("...") and reason.startswith(start)))
        if (member, outcome) == ("result", "answered"):
            return UNVERIFIED
        if member == "receipt":  # Tools read a missing result as null, and an answer without a problem as a success.
            is_shown = ("result" if outcome in ("returned", "answered") else "title") in self.answer
            return VERIFIED if is_shown or (outcome == "returned" and facts.get("result") is None) else UNVERIFIED
        return verified_if(member == "signedAs" or isinstance(shown, Numeral) == (member == "status") and any(
            (member, shown) in [("type", "urn:quorate:problem:" + title), ("title", title), ("status", status), ("outcome", effect)]
            for title, status, effect in PROBLEMS[outcome]))

    def exception(self, shape, signed, shown):
        if not isinstance(shown, dict) or [type(fields) for fields in shown.values()] != [dict]:
            return CONTRADICTED
        (name, fields), = shown.items()
        rest = zip(shape.parts, signed[shape.name])  # The names of fields are not signed.
        found = all(any(self.value(part, value, field) != CONTRADICTED for part, value in rest) for field in fields.values())
        return max(self.name("", [], shape.name, name), unverified_if(found) if shape.parts else verified_if(found))

    def signed_name(self, owner, known, shown):
        signed = self.names.get(f"{owner}.{shown}")
        return shown if signed is None or shown in known else signed  # A signed name stands only for itself.

    def name(self, owner, known, signed, shown):
        if signed == self.signed_name(owner, known, shown):
            return VERIFIED if signed == shown else UNVERIFIED
        return unverified_if(not self.lists_renames and (not self.expected or self.expected.declares(owner)) and shown not in known)

    def value(self, shape, signed, shown):
        if signed is None or shown is None:
            return verified_if(signed is shown)
        if shape.kind == "<":
            return self.container(shape, signed, shown)
        if shape.kind == "(" and isinstance(shown, dict):
            return max(self.components(shape, signed, shown), default=VERIFIED)
        if shape.kind == "{" and isinstance(shown, dict) and len(shown) == 1 and len(shape.named) == len(shape.parts):
            (case,), (name,) = signed, shown
            return max(self.name(shape.name, shape.named, case, name), self.value(shape.named[case], signed[case], shown[name]))
        if isinstance(signed, dict) or isinstance(shown, (dict, list)):
            return CONTRADICTED
        if not shape.is_scalar:
            return self.name(shape.name, shape.labels, signed, shown)
        if isinstance(signed, float):
            return verified_if(shows_float(shown, isinstance(shown, Numeral), signed, shape.name.lower() == "float"))
        is_number = shape.name.lower() in ("byte", "short", "int", "integer")
        return verified_if(shown == (signed if isinstance(signed, bool) else str(signed)) and isinstance(shown, Numeral) == is_number)

    def components(self, shape, signed, shown):
        labels = [self.signed_name(shape.name, shape.labels, name) for name in shown]
        missing = [label for label in shape.labels if label not in labels]
        for name, label in zip(shown, labels):
            if label in shape.labels or missing:
                label = label if label in shape.labels else missing.pop(0)
                yield max(self.name(shape.name, shape.labels, label, name), self.value(shape.named[label], signed[label], shown[name]))
            else:
                yield unverified_if(label in self.names.values())  # A default.
        for label in missing:
            yield unverified_if(not (self.expected and self.expected.declares(shape.name, label)))

    def container(self, shape, signed, shown):
        first, is_map = shape.parts[0], len(shape.parts) == 2 and not shape.is_optional
        if shape.is_optional and not first.is_optional:
            return self.value(first, signed, shown)
        signed, shown = ([{"key": key, "value": value} for key, value in each.items()] if is_map and isinstance(each, dict) else each
                         for each in (signed, shown))
        if not isinstance(shown, list) or len(shown) != len(signed):
            return CONTRADICTED
        if not is_map and not shape.name.endswith("Set"):
            return max((self.value(first, *pair) for pair in zip(signed, shown)), default=VERIFIED)
        # Sorting lines up equal elements, so that only those of another version need a search.
        signed, shown = (sorted(each, key=lambda element: repr(element).replace("'", "")) for each in (signed, shown))
        worst = VERIFIED
        for i, element in enumerate(shown):
            for j in range(i, min(len(signed), i + self.misses_left)):
                verdict = self.entry(shape, signed[j], element) if is_map else self.value(first, signed[j], element)
                if verdict != CONTRADICTED:
                    signed[j], worst = signed[i], max(worst, verdict)
                    break
                self.misses_left -= 1
            else:
                return unverified_if(self.misses_left <= 0)
        return worst

    def entry(self, shape, signed, shown):
        if not isinstance(shown, dict) or shown.keys() != signed.keys():
            return CONTRADICTED
        return max(self.value(part, signed[name], shown[name]) for part, name in zip(shape.parts, signed))


def unique(members):
    require(len(dict(members)) == len(members), "a member occurs twice")
    return dict(members)


def pasted(text):
    invisible = {ord(c): None for c in set(text) if unicodedata.category(c) == "Cf"}
    return text.translate(invisible).replace("\xa0", " ")


def members_of(text):
    with contextlib.suppress(*MALFORMED):  # int refuses NaN and Infinity, which are not JSON.
        return dict(json.loads(text, object_pairs_hook=unique, parse_int=Numeral, parse_float=Numeral, parse_constant=int))
    return {}


def unwrap(file, doubt=lambda text: None):
    """The bytes of the receipt or proof in a file, and the gateway's answer that holds it, if any."""
    if file.startswith((MAGIC, PROOF, *TREE_PROOFS)):
        return file, {}
    text = file.decode("utf-16" if file[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", "replace")
    start, end, line_break = max(0, text.find("{")), text.rfind("}") + 1, re.compile(r"[\r\n][\s>|]*", re.ASCII)
    answer = members_of(text[start:end]) or members_of(line_break.sub("", pasted(text[start:end])))
    if isinstance(answer.get("receipt"), str):
        # A space in place of each break changes nothing between two values, but shows up within one.
        spaced = line_break.sub(" ", re.sub(r"(?<=[^\\]\\)" + line_break.pattern, "", text[start:end], flags=re.ASCII))
        if {**members_of(spaced), "receipt": answer["receipt"]} != answer:
            doubt("the gateway's answer may be forged: its values have line breaks or invisible characters that are not signed")
        text = text[:start] + answer["receipt"] + text[end:]  # Without the result, which may look like a receipt.
    else:
        answer = {}
        if "{" in text and re.search(r'"|^\{\s*}', text[start:end] or text[start:]):  # No parser finds a member without a quote.
            doubt("the text in braces may be forged: it is not a gateway's answer. Check a file with only the receipt")
    text = pasted(text)
    require(not re.search(r'"receipt"\s*:', text), "save the gateway's answer unchanged")
    require(not re.search(r'"proof"\s*:', text), "this is a gateway's answer: check the output of 'jq -r .proof', or use 'check-proof'")
    blocks = [block.partition(f"END-QUORATE-{noun}") for noun in ("RECEIPT", "PROOF") for block in text.split(f"BEGIN-QUORATE-{noun}")[1:]]
    require(blocks and all(end for _, end, _ in blocks), "this is not a whole receipt or proof")
    bodies = {re.sub(r"[\s>|]", "", body, flags=re.ASCII) for body, _, _ in blocks}
    require(len(bodies) == 1, "this holds several receipts or proofs; save each in a file of its own")
    body = bodies.pop()
    return base64.b64decode(body + "=" * (-len(body) % 4), validate=True), answer


def binary(file):
    return unwrap(file)[0]


class Decision:
    """A recovery's decision. Its signatures do not matter, because a forged one cannot make a receipt valid."""

    def __init__(self, path, is_named):
        with open(path, "rb") as file:
            text = file.read(1 << 20)
        terms = re.search(rb"quorate-decision [12]\nepoch (\d+)\nup-to (\d+)\nrefuse (.*)\nrevoke .*\nchanges (.*)\n.*\n.*\n\n", text)
        try:
            self.next, self.end = Cluster(text[terms.end():]), int(re.search(rb"\nend (\d+)\nstate ", text)[1])
        except (yaml.YAMLError, *MALFORMED) as cause:
            raise Refusal(f"{path} is not a decision of this cluster, or is damaged") from cause
        self.path, self.is_named, self.epoch, self.up_to = path, is_named, int(terms[1]) % 2**32, int(terms[2])
        self.refused, self.changed = ([(int(client or 0), int(first), int(last or (2**63 if dash else first)))
                                       for client, first, dash, last in re.findall(rb"(?:(\d+)@)?(\d+)(-?)(\d*)", line)]
                                      for line in terms.group(3, 4))

    def withdraws(self, client, at):
        """A refusal undoes nothing up to the checkpoint. Below level 6, only an upper bound for that is known."""
        bound = min([self.up_to] + [first - 1 for _, first, _ in self.changed] + [last - 1 for _, _, last in self.refused])
        checkpoint = self.next.recovered.get(self.epoch, -1 if self.is_named else bound)
        return at > self.up_to or any(first <= at <= last for _, first, last in self.changed) or (
            at > checkpoint and any(whose == client and first <= at <= last for whose, first, last in self.refused))

    def withdraws_state(self, at):
        """A state vouches for all earlier calls, so it falls with any of them. The state at the epoch's end is the recovery's own."""
        undone = [self.up_to + 1] + [first for _, first, _ in self.changed] + [last for _, _, last in self.refused]
        return at >= min(undone) and at != self.end


def judge(trusted, known, decisions, keys, facts, is_state):
    """The rule for old signatures. Refuses a receipt that is certainly false, and yields the doubts about any other."""
    epoch, at, newest = facts["epoch"], facts["position"], known[max(known)]
    has_ended = epoch < newest.epoch
    for decision in decisions:
        require(decision.next.id == trusted.id or not decision.is_named, f"{decision.path} is not a decision of this cluster")
        if (decision.next.id, decision.epoch) == (trusted.id, epoch):
            is_withdrawn = decision.withdraws_state(at) if is_state else decision.withdraws(facts["client"], at)
            require(not is_withdrawn, f"a recovery has withdrawn this receipt, as {decision.path} says")
            has_ended = True
    for later in known.values():
        require(later.epoch <= epoch or not 0 < later.begin < at, f"the receipt is forged: epoch {epoch} had ended by position {later.begin}")
    afresh = "Ask for a new " + ("proof or export" if is_state else "receipt, or confirm a journalled call with 'check-receipt --journal EXPORT'")
    remedy = "Check it with the current cluster.yaml" if max(epoch, newest.epoch) > trusted.epoch else afresh
    if short := [each.epoch for each in (newest, trusted) if len(keys & set(each.by_number.values())) <= each.f]:
        yield f"the receipt may be forged: its signatures would not suffice in epoch {short[0]}. {afresh if short[0] > epoch else remedy}"
    if has_ended and (epoch not in trusted.recorded_epochs or at > trusted.recovered.get(epoch, at)):
        yield f"the receipt may have been undone: its epoch has ended, and your cluster.yaml does not rule out a recovery. {remedy}"


def require_certain(warnings, strict):
    require(not (strict and warnings), "; ".join(warnings) + ". To accept it anyway, pass --no-strict")


def check(cluster, data, history=None, answer=(), decisions=(), strict=True, doubts=(), is_state=False):
    data, declarations = split_proof(data)
    receipt = content(b"receipt", data)
    require(receipt.take(16) == cluster.id, "the receipt is of another cluster")
    epoch, call, statement = receipt.take(4), receipt.field(), receipt.field()
    signatures = receipt.list(lambda: (receipt.number(), receipt.field()))
    signed = b"quorate-statement\0" + cluster.id + epoch + sha256(b"\7" + statement)
    keys, remarks = vouch(cluster, history, int.from_bytes(epoch, "big"), signed, signatures, last_changes(receipt))

    stated = Reader(statement)
    facts = {**remarks, "position": stated.number(8), "index": stated.number()}
    facts["time"] = datetime.datetime.fromtimestamp(stated.number(8) / 1000, datetime.timezone.utc).isoformat()
    facts["service version"] = stated.number()
    facts["client name"] = stated.take(stated.number(1)).decode()
    facts["client"] = stated.number()
    require(stated.take(32) == sha256(call), "the call is not the one that the replicas have signed")
    operation, outcome, reply = call[49:] if call.startswith(KEYED) and len(call) >= 49 else call, OUTCOMES[stated.number(1)], stated.read()
    decoded, page = Call(operation, outcome, reply), None
    with contextlib.suppress(*MALFORMED):
        page = outcome == "answered" and Page(operation, reply)
    require(page or declarations is None, "the proof's receipt is not of a read of entries")
    shown = page.facts(declarations) if page else decoded.facts
    for member in answer:
        verdict = Comparison(answer, decoded).member(member)
        require(verdict != CONTRADICTED, f"the member {member!r} contradicts the receipt")
        if verdict == UNVERIFIED:
            shown["answerVerified"] = False
    warnings = [*doubts, *judge(cluster, history or {cluster.epoch: cluster}, decisions, keys, facts, is_state or bool(page))]
    if "answerVerified" in shown:
        warnings.append("the gateway's answer may be forged. Check the output of 'jq -r .receipt', and rely only on that")
    require_certain(warnings, strict)
    return {**({"warnings": warnings} if warnings else {}), **facts, **shown}


if __name__ == "__main__":
    strict, sys.argv = "--no-strict" not in sys.argv, [each for each in sys.argv if each not in ("--strict", "--no-strict")]
    options = list(zip(sys.argv[3::2], sys.argv[4::2]))
    if len(sys.argv) != 3 + 2 * len(options) or set(dict(options)) - {"--history", "--decision"}:
        sys.exit(__doc__)
    doubts = []
    try:
        with open(sys.argv[1], "rb") as config, open(sys.argv[2], "rb") as file:
            cluster, (data, answer) = Cluster(config), unwrap(file.read(256 << 20), doubts.append)
        folder = dict(options).get("--history")
        decisions = [Decision(path, True) for name, path in options if name == "--decision"]
        decisions += [Decision(path, False) for path in files_in(folder, "decision").values()] if folder else []
        facts = check(cluster, data, folder and follow(cluster, folder), answer, decisions, strict, doubts)
    except (yaml.YAMLError, KeyError, TypeError, RecursionError):
        sys.exit(f"refused: {sys.argv[1]} is not a cluster.yaml")
    except (OSError, ValueError) as cause:
        sys.exit(f"refused: {cause}")
    for warning in facts.pop("warnings", []):
        print(f"warning: {warning}")
    has_result, is_absence = facts["outcome"] in ("returned", "answered"), facts.pop("is_absence", False)
    verdict = "valid, and the key is ABSENT" if is_absence else "valid" if has_result else "valid, but the call has NO RESULT"
    print(verdict if facts.get("answerVerified", True) else "UNVERIFIED answer: only the following is signed")
    for name, value in facts.items():
        print(f"{name}: {value!r}", flush=True)
    if answer:
        print("rely on this output only: the other members of the gateway's answer are not signed", file=sys.stderr)
    sys.exit(0 if has_result and not is_absence else 3)
