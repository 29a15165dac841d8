"""A leader counts a response from an earlier term, and commits without a majority."""

from network import run


def scenario(net):
    # b stores four entries from term 1. Its response stays in flight.
    net.partition("ab", "cde")
    net.put("a", "p1", "p2", "p3", "p4")
    net.heartbeat("a")
    net.deliver("a", "b")

    # c replaces those entries on a. Then a becomes the leader again.
    net.elect("c", "de")
    net.partition("ab", "acde")
    net.replicate("c", "ade")
    net.elect("a", "cde")

    # Only a and c store x, but the old response makes a count b as well.
    net.partition("ab", "ac", "de")
    net.put("a", "x")
    net.heartbeat("a")
    net.exchange("a", "c")
    net.deliver("b", "a")
    net.tick("a")

    net.partition("bde")
    net.elect("e", "bd")


run(scenario, "abcde")
