"""Applying a cluster change undoes a later change that is already in the log."""

from pysyncobj import FAIL_REASON, SyncObj

from network import run


def scenario(net):
    # e is added while b is partitioned.
    net.partition("acde")
    net.start("e", "abcd")
    net.change_and_wait("a", SyncObj.addNodeToCluster, "e", "cde")

    # e is removed again. b receives both changes, but only the first is committed so far.
    net.partition()
    removal = net.change("a", SyncObj.removeNodeFromCluster, "e")
    net.heartbeat("a")
    net.exchange("a", "bcd")
    net.tick("a")
    assert removal == [FAIL_REASON.SUCCESS], "the removal of e was not committed"
    net.tick("b")
    print("the log of b says abcd, and b uses", net.members("b"))

    # a and c are a majority of abc, while b, d and e are a majority of abcde.
    net.partition("ac", "bde")
    net.change_and_wait("a", SyncObj.removeNodeFromCluster, "d", "c")
    net.put("a", "x")
    net.replicate("a", "c")
    net.campaign("b", "de")


run(scenario, "abcd")
