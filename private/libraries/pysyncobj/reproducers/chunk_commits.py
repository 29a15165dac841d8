"""The first chunk of a dump makes a follower commit entries that the leader does not have."""

from network import run


def scenario(net):
    # x reaches no other node. Meanwhile, b commits other entries and compacts its log.
    net.partition("bc")
    net.put("a", "x")
    net.elect("b", "c")
    net.put("b", "y1", "y2", "y3")
    net.replicate("b", "c")
    net.compact("b")

    # a receives the first chunk of b's dump, applies x, and reports SUCCESS.
    net.partition()
    net.heartbeat("b")
    net.deliver("b", "a", count=1)
    net.tick("a")


run(scenario, "abc")
