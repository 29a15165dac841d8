"""A node that stops during log compaction restarts without the entries after its dump."""

from network import run


def scenario(net):
    net.put("a", "y1", "y2")
    net.replicate("a", "bc")

    # a commits x with b. b has not heard of the commit, so it has not applied x.
    net.partition("ab")
    net.put("a", "x")
    net.heartbeat("a")
    net.exchange("a", "b")
    net.tick("a")

    # b writes a dump, and restarts before the next tick trims its journal. Then a fails.
    net.nodes["b"].forceLogCompaction()
    net.tick("b")
    net.stop("b")
    net.start("b", "abc")
    net.stop("a")


run(scenario, "abc")
