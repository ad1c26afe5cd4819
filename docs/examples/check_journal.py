#!/usr/bin/env python3
"""Checks a chained export of a Quorate journal, as docs/internals/journal-format.md describes. Needs check_receipt.py beside it,
and the packages ecdsa and PyYAML.

The exit code is 0 if the file has every entry of the period, 2 if it is refused, 3 if --no-strict accepts unsigned entries,
4 if the period may lack calls, through expiry, a restore or a later beginning of the journal, and 5 if entries are withheld.
"""
import argparse, base64, datetime, decimal, json, math, re, struct, sys, uuid

import yaml

import check_receipt as receipts
from check_receipt import BOXES, MALFORMED, Shape, Values, require, sha256, tokens_of

VALID, REFUSED, UNSIGNED, INCOMPLETE, WITHHELD = 0, 2, 3, 4, 5
OUTCOMES = ["answered", "refused", "failed", "too-large"]
MAX_LINE_CHARS = 1 << 28
SKIPPED_POSITIONS = 1 << 40  # By a restore, at least.


# From JSON to bytes. A mistake here can only refuse an honest line, because the bytes are decoded and compared with it afterwards.

def varint(n):
    return bytes([n]) if n < 128 else bytes([128 + n % 128]) + varint(n >> 7)


def zigzags(*numbers):
    return b"".join(varint(2 * n if n >= 0 else -2 * n - 1) for n in map(int, numbers))


def block(data):
    data = data.encode() if isinstance(data, str) else data
    return varint(len(data)) + data


def integer(number):
    n = int(number)
    return block(n.to_bytes(max(n, ~n).bit_length() // 8 + 1, "big", signed=True))


def scaled(text):
    sign, digits, exponent = decimal.Decimal(text).as_tuple()
    return zigzags(-exponent) + integer(decimal.Decimal((sign, digits, 0)))


def days(text):
    year, month, day = map(int, text.partition("T")[0].rsplit("-", 2))
    cycles, year = divmod(year - 2000, 400)
    return 146097 * cycles + (datetime.date(2000 + year, month, day) - datetime.date(1970, 1, 1)).days


def nanos(hours, minutes, seconds):
    return (int(hours) * 60 + int(minutes)) * 60 * 10**9 + int(decimal.Decimal(seconds) * 10**9)


def clock(text):
    return nanos(*re.search(r"(\d\d):(\d\d):?([\d.]{2,12})?", text).groups("0"))


def instant(text):
    return days(text) * 86400 * 10**9 + clock(text)


def span(total):
    return zigzags(total // 10**9) + varint(total % 10**9)


def amounts(text, units):
    found = {unit: amount for amount, unit in re.findall(r"([-\d.]{1,30})([A-Z])", text)}
    return [found.get(unit, 0) for unit in units]


def offset(text):
    zone = re.search(r"Z$|[+-][\d:]+$", text)[0]
    return 0 if zone == "Z" else int(zone[0] + "1") * clock(zone) // 10**9


ENCODERS = {
    **dict.fromkeys(["byte", "short", "int", "long"], lambda v: zigzags(str(v))),
    "boolean": lambda v: bytes([v]),
    "char": lambda v: varint(ord(v)),
    "float": receipts.single,
    "double": lambda v: struct.pack("<d", float(v)),
    "String": lambda v: b"\1" + block(v),
    "byte[]": lambda v: block(base64.b64decode(v)),
    "BigInteger": lambda v: integer(decimal.Decimal(re.fullmatch(r"-?\d{1,10000}", v)[0])),
    "BigDecimal": lambda v: scaled(v[:10000]),
    "UUID": lambda v: struct.pack("<QQ", *divmod(uuid.UUID(v).int, 2**64)),
    "Instant": lambda v: span(instant(v)),
    "Duration": lambda v: span(nanos(*amounts(v, "HMS"))),
    "LocalDate": lambda v: zigzags(days(v)),
    "LocalTime": lambda v: varint(clock(v)),
    "LocalDateTime": lambda v: zigzags(days(v)) + varint(clock(v)),
    "time:OffsetDateTime": lambda v: block(ENCODERS["LocalDateTime"](v) + zigzags(offset(v))),
    "time:YearMonth": lambda v: block(zigzags(*v.rsplit("-", 1))),
    "time:Period": lambda v: block(zigzags(*amounts(v, "YMD"))),
}


def encode_all(shapes, values):
    return b"".join(map(encode, shapes, values))


def encode(shape, value):
    if shape.is_optional:
        inner, = shape.parts
        return b"\1" + (b"\0" if value is None else encode(inner, value[0] if inner.is_optional else value))
    if value is None:
        return b"\0"
    if shape.is_scalar:
        return b"\1" * (shape.name not in BOXES.values()) + ENCODERS[BOXES.get(shape.name, shape.name)](value)
    if shape.kind in ("", "["):
        return b"\1" + block(value)
    if shape.kind == "(":
        return b"\1" + encode_all(shape.parts, [value[label] for label in shape.labels])
    if shape.kind == "{":
        (name, content), = value.items()
        index = [part.name for part in shape.parts].index(name)
        return b"\1" + varint(index) + encode(shape.parts[index], content)
    elements = value.items() if isinstance(value, dict) else ([each] if len(shape.parts) == 1 else [each["key"], each["value"]] for each in value)
    is_sorted = shape.name.startswith(("Sorted", "Navigable", "Tree"))
    return bytes([1, is_sorted]) + varint(len(value)) + b"".join(encode_all(shape.parts, each) for each in elements)


def encode_reply(line, declared):
    written = line.get("replyType", "")
    if "exception" not in line:
        tokens = tokens_of(written) or declared
        return b"\0" + block(written) + (encode(Shape(tokens), line["result"]) if tokens else b"")
    description, has_message = re.subn(r"^([^(]*\()message", r"\1", written)
    shape, message = Shape(tokens_of(description), labelled=False), encode(Shape(["String"]), line["reason"])
    fields = encode_all(shape.parts, line["exception"][shape.name])
    return b"\1" + block(written) + (message + fields if has_message else fields + message * (line["reason"] is not None))


def encode_entry(line, previous):
    """The shared part and the own part."""
    if "entryBytes" in line:
        return map(base64.b64decode, line["entryBytes"])
    if tokens := tokens_of(line.get("types", "")):
        start, rest = b"QORTCALL" + block(line["types"]), encode_all(Shape(tokens, labelled=False).parts, line["arguments"])
    else:
        start, rest = b"", base64.b64decode(line["callBytes"])
    outcome = OUTCOMES.index(line["outcome"]) if line["outcome"] in OUTCOMES else 0
    return block(line["method"]) + block(start), b"".join([
        varint(instant(line["time"]) // 10**6), varint(line["client"]), varint(whole(line["position"])), block(line["clientName"] or ""),
        varint(line["serviceVersion"]), varint(line["timer"]), block(rest), varint(outcome),
        block(line.get("reason", "") if outcome else encode_reply(line, tokens)), previous, base64.b64decode(line["inputs"])])


# From bytes to JSON.

class Single(float):
    """A float of 32 bits. Its JSON has only enough digits to tell it from other such floats."""


receipts.SCALARS.update(float=lambda values: Single(*struct.unpack("<f", values.take(4))))


def whole(text):
    return int(re.fullmatch(r"[0-9]{1,18}|-1", text)[0])


def time_text(millis):
    return receipts.instant_text(millis * 10**6)


def decode_entry(shared, own, line):
    """The members that show an entry, its time, and the link before it."""
    common, values = Values(shared), Values(own)
    method, start, time, client = common.text(), common.block(), values.unsigned(64), values.unsigned()
    shown = {"position": str(values.unsigned(64)), "time": time_text(time), "client": client, "clientName": values.text() or None,
             "serviceVersion": values.unsigned(), "timer": values.flag(), "method": method}
    call, outcome, reply = start + values.block(), OUTCOMES[values.unsigned()], values.block()
    previous, inputs = values.read(32), values.read()
    require(len(inputs) >= 29, "the entry is not chained")
    # Java leaves arguments undecoded that are outside their types' ranges, such as a 13th month. Such a call was refused.
    is_decoded = start and not (outcome == "refused" and "callBytes" in line)
    for name, value in receipts.Call(call if is_decoded else b"", outcome, reply).facts.items():
        shown[name + "Bytes" * isinstance(value, bytes)] = call if name == "call" else value
    if "entryBytes" in line:
        return {**shown, "entryBytes": [shared, own]}, time, previous
    if start:
        shown["types"] = Values(start[8:]).text()
    if outcome == "answered" and (written := Values(reply[1:]).text()):
        shown["replyType"] = written
    return {**shown, "inputs": inputs}, time, previous


def shows(given, value):
    """Whether parsed JSON is exactly this value. Python's == would take true for 1."""
    if isinstance(value, bytes):
        value = base64.b64encode(value).decode()
    elif isinstance(value, str) and re.search("[\ud800-\udfff]", value):
        value = {"utf16Bytes": value.encode("utf-16-be", "surrogatepass")}
    elif isinstance(value, float):
        return receipts.shows_float(given, type(given) in (int, decimal.Decimal), value, isinstance(value, Single))
    if type(given) is not type(value):
        return False
    if isinstance(value, dict):
        return given.keys() == value.keys() and all(shows(given[name], value[name]) for name in value)
    return len(given) == len(value) and all(map(shows, given, value)) if isinstance(value, list) else given == value


# The chain.

class Head:
    """What a receipt for the journal's head claims. Its signatures are checked when its stretch ends."""

    def __init__(self, receipt):
        self.receipt, parts = receipt, receipts.content(b"receipt", receipt)
        _cluster, self.epoch, call, stated = parts.take(16), parts.number(), parts.field(), receipts.Reader(parts.field())
        require(call == b"QORTHEAD", "it is signed as a page, not chained. Check this file with 'kv check-journal'")
        self.position, _index, self.time, _version, name_length = struct.unpack(">QIQIB", stated.take(25))
        stated.take(name_length + 36)
        require(stated.number(1) == 1, "the replicas have refused to give the head")
        self.first, self.end, self.expired_until, self.link = struct.unpack(">qqq32s", stated.read())


class Export:
    """Follows an export line by line. Times are in milliseconds, and `verify` returns the warnings about a receipt."""

    def __init__(self, cluster, verify, start, until):
        self.cluster, self.verify, self.start, self.until, self.warnings = cluster.id.hex(), verify, start, until, {}
        self.head = self.reached = self.link = self.first = self.next = self.began = self.position_after = None
        self.position_before = 0
        self.pending = self.unsigned = self.withheld = self.withheld_in_period = self.expired = self.expired_end = 0
        self.follows_entry = self.has_earlier = self.is_over = self.lacks_expired = False

    def read(self, line):
        number, missed, is_entry = whole(line["number"]), whole(line.get("missed", "1")), "missed" not in line
        require(line["cluster"] == self.cluster, "it is of another cluster, or from before a restore")
        head = Head(base64.b64decode(line["receipts"][0])) if "receipts" in line else self.head
        require(head, "it has no head. Check an export from before level 6 with 'kv check-journal'")
        if not self.head:
            self.first = self.next = max(0, number + 1 - missed)
        require(missed >= 0 and number + 1 - missed == self.next, f"expected entry {self.next}: entries are missing, duplicated or reordered")
        require(head.epoch >= (self.head or head).epoch, "its head is of an earlier epoch than the one before")
        require(number < head.end, "no head vouches for this entry")
        has_head = not (is_entry and self.head and self.head.receipt == head.receipt)
        shown = {"cluster": self.cluster, "exportEpoch": str(head.epoch), "number": str(number)}
        shown |= self.entry(line, number, has_head or not self.follows_entry) if is_entry else self.marker(number, missed)
        require(shows(line, shown | ({"receipts": [head.receipt]} if has_head else {})), "it differs from what the replicas have signed")
        self.head, self.next, self.follows_entry = head, number + 1, is_entry
        if self.next == head.end:
            self.require_link(head.link)
            self.link, self.reached, self.pending = head.link, head, 0

    def entry(self, line, number, has_previous):
        previous, is_withheld = bytes.fromhex(line["previous"]) if has_previous else self.link, "withheld" in line
        if is_withheld:
            time, digest = instant(line["time"]) // 10**6, bytes.fromhex(line["withheld"])
            shown = {"time": time_text(time), "withheld": digest.hex()}
        else:
            shared, own = encode_entry(line, previous)
            shown, time, previous = decode_entry(shared, own, line)
            digest = sha256(sha256(shared) + own)
            if time <= self.start:
                self.position_before = int(shown["position"])
            elif time >= self.until and self.position_after is None:
                self.position_after = int(shown["position"])
        require(len(previous) == len(digest) == 32, "a digest has the wrong length")
        self.require_link(previous)
        self.began = time if number == 0 else self.began
        self.link = sha256(previous + struct.pack(">qq", number, time) + digest)
        self.pending, self.withheld, self.is_over = self.pending + 1, self.withheld + is_withheld, time >= self.until
        if time < self.start:  # Agreed time never decreases, so any gap so far is before the period, too.
            self.has_earlier, self.lacks_expired = True, False
        elif is_withheld and not self.is_over:
            self.withheld_in_period += 1
        return shown | ({"previous": previous.hex()} if has_previous else {})

    def marker(self, number, missed):
        if missed:
            self.end_stretch()
            self.expired, self.expired_end = self.expired + missed, number + 1
            self.lacks_expired |= not self.is_over
        return {"missed": str(missed)}

    def require_link(self, expected):
        require(self.link in (None, expected), "the chain is broken: an entry up to here was changed, by an edit or a recovery")

    def end_stretch(self):
        if self.reached:
            self.warnings |= dict.fromkeys(self.verify(self.reached.receipt))
        self.unsigned += self.pending
        self.link, self.reached, self.pending = None, None, 0

    def finish(self):
        """Returns the exit code and its meaning."""
        head = self.head
        require(head and self.next == head.end, "the file ends early. Run export-journal again")
        self.end_stretch()
        require(head.time >= (self.start if self.until == math.inf else self.until), "the file was exported before the period was over")
        require(self.expired_end <= head.first, f"entry {self.expired_end - 1} is said to have expired, but the replicas still had it")
        if self.unsigned:
            self.warnings[f"{self.unsigned} entries are unsigned. Export the journal to a new file"] = None
            return UNSIGNED, "UNSIGNED: anyone could have written some entries"
        expired_earlier = head.expired_until < self.start
        if self.withheld_in_period or (not self.has_earlier and self.first > (head.first if expired_earlier else 0)):
            return WITHHELD, "INCOMPLETE: entries of the period are withheld"
        if self.lacks_expired and not expired_earlier:
            return INCOMPLETE, "INCOMPLETE: entries of the period may have expired"
        is_early = self.began is not None and (-math.inf < self.start < self.began or self.until < self.began)
        if is_early or (head.end == 0 and self.start > -math.inf):
            return INCOMPLETE, "INCOMPLETE: the period begins before the journal's first entry, so calls may not have been journalled"
        if (self.position_after or head.position) - self.position_before >= SKIPPED_POSITIONS:
            return INCOMPLETE, "INCOMPLETE: the cluster was restored, and may have lost calls of the period"
        return VALID, "valid"


def check(options):
    with open(options.cluster, "rb") as file:
        cluster = receipts.Cluster(file)
    history, decisions = None, [receipts.Decision(path, True) for path in options.decision]
    if options.history:
        history = receipts.follow(cluster, options.history)
        decisions += [receipts.Decision(path, False) for path in receipts.files_in(options.history, "decision").values()]
    require(options.start < options.until, "--until is exclusive, and must be after --from")
    export = Export(cluster, lambda head: receipts.check(cluster, head, history, decisions=decisions, strict=False, is_state=True).get("warnings", []),
                    options.start, options.until)
    with open(options.export, encoding="utf-8-sig", newline="\n") as file:
        for count, text in enumerate(iter(lambda: file.readline(MAX_LINE_CHARS), ""), 1):
            try:
                require(len(text) < MAX_LINE_CHARS, "it is too long")
                if text.strip():
                    export.read(json.loads(text, object_pairs_hook=receipts.unique, parse_float=decimal.Decimal))
            except (struct.error, *MALFORMED) as cause:
                reason = cause if isinstance(cause, receipts.Refusal) else "it was edited or reformatted, or is not a line of a chained export"
                raise ValueError(f"line {count}: {reason}") from cause
    code, verdict = export.finish()
    warnings = [each.replace("the receipt", "a head") for each in export.warnings]
    receipts.require_certain(warnings, options.strict)
    require(options.until < math.inf or not options.strict, "the file may lack its last runs. "
            f"Name the end of the period with --until, at the latest {time_text(export.head.time)}, or pass --no-strict")
    print(*(f"warning: {each}" for each in warnings), verdict, sep="\n")
    print(f"verified: {max(0, export.next - export.first - export.expired - export.unsigned - export.withheld)}")
    print(f"expired: {export.expired}\nwithheld: {export.withheld}\nwithheld in the period: {export.withheld_in_period}\nfirst number: {export.first}")
    if export.began is not None:
        print(f"journal began at: {time_text(export.began)}")
    print(f"complete at: {time_text(export.head.time)}, position {export.head.position} in epoch {export.head.epoch}")
    return code


def moment(text):
    text = text if "T" in text else text + "T00:00Z"
    require(datetime.datetime.fromisoformat(re.sub(r"\.\d+", "", text).replace("Z", "+00:00")).tzinfo and ":" in text, "no zone")
    return decimal.Decimal(instant(text)) / 10**6 - 1000 * offset(text)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cluster", help="the current cluster.yaml, from a source that you trust")
    parser.add_argument("export", help="a file from export-journal or redact-journal")
    parser.add_argument("--strict", action=argparse.BooleanOptionalAction, default=True, help="require --until, and refuse instead of warning")
    parser.add_argument("--history", metavar="FOLDER", help="a copy of a replica's history")
    parser.add_argument("--decision", metavar="FILE", action="append", default=[], help="a recovery's decision; repeatable")
    parser.add_argument("--from", metavar="TIME", dest="start", type=moment, default=-math.inf, help="2030-01-01, or 2030-01-01T09:00:00Z")
    parser.add_argument("--until", metavar="TIME", type=moment, default=math.inf, help="the end of the period, exclusive")
    arguments = parser.parse_args()
    try:
        sys.exit(check(arguments))
    except UnicodeDecodeError:
        parser.exit(REFUSED, f"refused: {arguments.export} is not in UTF-8. Ask for the file as it was exported\n")
    except (OSError, ValueError) as cause:
        parser.exit(REFUSED, f"refused: {cause}\n")
    except (yaml.YAMLError, *MALFORMED):
        parser.exit(REFUSED, f"refused: {arguments.cluster} is not a cluster.yaml, or a head or decision is damaged\n")
