"""A restarted follower takes the response to an earlier forwarded command for that of a new one."""

from network import run


def scenario(net):
    # a receives x from b. Before its next tick, it hears of an election, so x waits in its queue.
    net.put("b", "x")
    net.deliver("b", "a")
    net.tick("c", 1.5)
    net.deliver("c", "a")

    # b restarts, and a is elected again.
    net.stop("b")
    net.start("b", "abc")
    net.partition("ab")
    assert net.campaign("a", "b")
    net.deliver("a", "b")

    # b forwards y with the request ID of x, and gets the response to x. The connection then loses y.
    net.put("b", "y")
    net.tick("a")
    net.deliver("a", "b")
    net.partition("ac")
    net.partition()
    net.replicate("a", "bc")


run(scenario, "abc")
