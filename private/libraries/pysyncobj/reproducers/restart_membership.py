"""A restarted node ignores the cluster changes in its journal until it applies them again."""

from pysyncobj import SyncObj

from network import run


def scenario(net):
    net.put("a", "y1", "y2")
    net.replicate("a", "bc")
    net.compact("b")

    # d and e are added, one after the other, while c is partitioned.
    net.partition("abde")
    net.start("d", "abc")
    net.change_and_wait("a", SyncObj.addNodeToCluster, "d", "bd")
    net.start("e", "abcd")
    net.change_and_wait("a", SyncObj.addNodeToCluster, "e", "bde")

    # b restarts before it has saved its commit index, which it does once per second. The members
    # in its dump replace those that it is started with.
    net.partition("ade", "bc")
    net.stop("b")
    net.start("b", "abcde")
    print("the log of b says abcde, and b uses", net.members("b"))

    # a, d and e are a majority of abcde, while b and c are a majority of abc.
    net.put("a", "x")
    net.replicate("a", "de")
    net.campaign("b", "c")


run(scenario, "abc")
