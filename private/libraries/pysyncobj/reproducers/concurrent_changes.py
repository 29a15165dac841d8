"""A leader accepts a second cluster change before the first is committed."""

from pysyncobj import SyncObj

from network import run


def scenario(net):
    # The caller does not wait for the first removal, although the documentation tells it to.
    net.partition("ab", "cde")
    net.change("a", SyncObj.removeNodeFromCluster, "e")
    net.change("a", SyncObj.removeNodeFromCluster, "d")

    # a and b are a majority of abc, while c, d and e are a majority of abcde.
    net.put("a", "x")
    net.replicate("a", "b")
    net.elect("c", "de")


run(scenario, "abcde")
