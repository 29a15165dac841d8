"""Records Python's values for values.slow.test.ts, which describes the arguments."""

import sys

from raft_trace import Recorder

mode, argument = sys.argv[1:]
trace = Recorder("s1", ["s1"])

FORMS = [
    (None, "null"),
    ("é😀".encode(), '"é😀"'),
    (bytearray(b"\xc3\xa9\xc3\xff"), r'"é\udcc3\udcff"'),
    (memoryview(b"ab")[1:], '"b"'),
    (chr(0xD83D) + chr(0xDE00), r'"\udced\udca0\udcbd\udced\udcb8\udc80"'),
    (2**64 + 1, "18446744073709551617"),
    ((2.0**60, -0.0, 0.5, True), "[1152921504606846976,0,0.5,true]"),
    ({1: None, (2, 3): 4}, '{"1":null,"[2,3]":4}'),
    ({8, 0}, "[0,8]"),
    (frozenset([0, 8]), "[0,8]"),
]

cycle = []
cycle.append(cycle)

REFUSED = {
    "not-finite": float("inf"),
    "same-keys": {1: 1, "1": 2},
    "opaque": object(),
    "cycle": cycle,
}

if mode == "forms":
    for value, json in FORMS:
        trace.record(applied=[{"index": 1, "response": value}], note=json)
elif mode == "refuse":
    try:
        trace.record(applied=[{"index": 1, "response": REFUSED[argument]}])
    except (TypeError, ValueError, RecursionError) as error:
        print(*error.__notes__, error, file=sys.stderr)
else:
    writes = {b"\0\x80": 1, b"\0\x81": 2, "gone": 3}
    trace.record(applied=[{"index": 1, "response": {"x": [b"ok", 2**60]}, "writes": writes}])
    trace.record(applied=[{"index": 2, "writes": {"gone": None}}])
    trace.record(results={"succeeded": [{"command": "a", "value": {"x": [b"ok", int(argument)]}}]})
    served = [{"id": "q", "key": b"\0\x80", "value": 1}, {"id": "r", "key": "gone", "value": None}]
    trace.record(reads={"begun": ["q", "r"], "served": served})
trace.flush()
