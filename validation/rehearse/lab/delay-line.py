"""Holds Ethernet frames for the time that their source address names; see slow-links.ts.

This is Python because Node lacks the ioctl that opens a TAP device.
"""
import fcntl
import heapq
import itertools
import os
import select
import struct
import sys
import time

TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
HOST_PREFIX = bytes.fromhex("0200000000")

device, address, tick_seconds = sys.argv[1:]
own_address = bytes.fromhex(address.replace(":", ""))
tap = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", device.encode(), IFF_TAP | IFF_NO_PI))
print("ready", flush=True)

held = []
arrivals = itertools.count()
while True:
    timeout = max(0, held[0][0] - time.monotonic()) if held else None
    if select.select([tap], [], [], timeout)[0]:
        frame = os.read(tap, 65536)
        if frame[:6] == own_address:
            ticks, sender, receiver = frame[7:10], frame[10:11], frame[11:12]
            due = time.monotonic() + int.from_bytes(ticks, "big") * float(tick_seconds)
            original = HOST_PREFIX + receiver + HOST_PREFIX + sender + frame[12:]
            heapq.heappush(held, (due, next(arrivals), original))
    while held and held[0][0] <= time.monotonic():
        os.write(tap, heapq.heappop(held)[2])
