"""A resent batch makes a follower delete entries that it has acknowledged."""

from network import run


def scenario(net):
    net.partition("ab")
    # Nine writes of 30 KB fill three batches of the default size.
    net.put("a", *(f"x{k}" for k in range(1, 10)), value=bytes(30_000))
    net.heartbeat("a")
    net.deliver("a", "b")

    # The first response moves the next index back, so a sends the second and third batches again.
    net.deliver("b", "a", count=1)
    net.heartbeat("a")

    # The other responses arrive, and a commits all nine writes.
    net.deliver("b", "a")
    net.tick("a")

    # b receives the second batch again and deletes the third. Then a fails.
    net.deliver("a", "b", count=1)
    net.stop("a")


run(scenario, "abc")
