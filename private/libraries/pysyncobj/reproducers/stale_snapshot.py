"""A second copy of a dump makes a follower delete entries that it has acknowledged."""

from network import run


def scenario(net):
    # The messages to b are lost, and a compacts the entries that b lacks.
    net.put("a", "y1", "y2", "y3")
    net.replicate("a", "c")
    net.compact("a")
    net.partition("ac")

    # b reconnects and rejects two requests.
    net.partition("ab")
    net.put("a", "x")
    net.heartbeat("a")
    net.heartbeat("a")
    net.deliver("a", "b")

    # After each rejection, a sends the dump and then x.
    net.deliver("b", "a", count=1)
    net.heartbeat("a")
    messages_per_copy = len(net.in_flight["a", "b"])
    net.deliver("b", "a")
    net.heartbeat("a")

    # b acknowledges the first copy, and a commits x.
    net.deliver("a", "b", count=messages_per_copy)
    net.deliver("b", "a")
    net.tick("a")

    # b receives the second dump, and a fails before x follows it.
    net.deliver("a", "b", count=messages_per_copy - 1)
    net.stop("a")


run(scenario, "abc")
