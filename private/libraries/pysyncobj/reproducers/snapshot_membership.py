"""A dump contains a cluster change that is never committed."""

from pysyncobj import SyncObj

from network import run


def scenario(net):
    net.partition("abd")
    net.put("a", "y1", "y2")
    net.replicate("a", "bd")

    # a starts to remove d and writes a dump. c receives the dump, but not the removal after it.
    net.partition("ac")
    net.change("a", SyncObj.removeNodeFromCluster, "d")
    net.compact("a")
    net.heartbeat("a")
    net.deliver("a", "c", count=len(net.in_flight["a", "c"]) - 1)
    assert "y2" in net.nodes["c"].keys, "c did not load the dump"

    # b becomes the leader without the removal, so d stays in the cluster.
    net.partition("bcd")
    net.elect("b", "cd")
    print("the log of c says abcd, and c uses", net.members("c"))

    # b, d and e are a majority of abcde, while a and c are a majority of abc.
    net.partition("bde", "ac")
    net.start("e", "abcd")
    net.change_and_wait("b", SyncObj.addNodeToCluster, "e", "de")
    net.put("b", "x")
    net.replicate("b", "de")
    net.campaign("c", "a")


run(scenario, "abcd")
