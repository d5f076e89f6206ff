"""Passes frames between the taps of three sites, 20 ms late between east and west.

The file `cuts` lists the links that are down, such as `east-third`.
"""
import fcntl, heapq, itertools, os, select, struct, time

TUNSETIFF, TAP_WITHOUT_HEADER = 0x400454CA, 0x1002
taps = {}
for name in ["east", "west", "third"]:
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), TAP_WITHOUT_HEADER))
    taps[tap] = name
queue, numbers, places, cuts, read = [], itertools.count(), {}, "", 0
while True:
    now = time.monotonic()
    if now > read + 0.1 and os.path.exists("cuts"):
        cuts, read = open("cuts").read(), now
    while queue and queue[0][0] <= now:
        os.write(*heapq.heappop(queue)[2:])
    for tap in select.select(taps, [], [], queue[0][0] - now if queue else 0.1)[0]:
        frame = os.read(tap, 65536)
        places[frame[6:12]] = tap
        for other in taps:
            pair = (taps[tap], taps[other])
            is_cut = "-".join(pair) in cuts or "-".join(pair[::-1]) in cuts
            if other != tap and places.get(frame[:6], other) == other and not is_cut:
                heapq.heappush(queue, (time.monotonic() + (0 if "third" in pair else 0.02), next(numbers), other, frame))
