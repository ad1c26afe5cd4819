"""Usage: router.py PORTS DELAY_MILLIS LOSS

Forwards IPv4 packets between the tun devices port0, port1 and so on, late or not at all, because not every kernel has netem.
The host at portN has an address that ends in N+1. Answers each input line with the number of lost packets, and ends with its input.
"""

import collections
import fcntl
import os
import random
import select
import struct
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
LAST_BYTE_OF_DESTINATION = 19


def open_port(number):
    port = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(port, TUNSETIFF, struct.pack("16sH22x", b"port%d" % number, IFF_TUN | IFF_NO_PI))
    return port


def forward(ports, delay_seconds, loss):
    in_transit = collections.deque()
    lost = 0
    while True:
        wait = max(0, in_transit[0][0] - time.monotonic()) if in_transit else None
        for source in select.select([sys.stdin, *ports.values()], [], [], wait)[0]:
            if source is sys.stdin:
                if not sys.stdin.readline():
                    return
                print(lost, flush=True)
                continue
            packet = os.read(source, 65536)
            target = ports.get(packet[LAST_BYTE_OF_DESTINATION])
            if packet[0] >> 4 != 4 or target is None:
                continue
            if random.random() < loss:
                lost += 1
            else:
                in_transit.append((time.monotonic() + delay_seconds, target, packet))
        while in_transit and in_transit[0][0] <= time.monotonic():
            _, target, packet = in_transit.popleft()
            os.write(target, packet)


forward({n + 1: open_port(n) for n in range(int(sys.argv[1]))}, int(sys.argv[2]) / 1000, float(sys.argv[3]))
