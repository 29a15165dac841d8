"""A follower with a conflicting entry never catches up if it is several batches behind."""

from network import run


def scenario(net):
    # a keeps an uncommitted entry, while b commits three batches of the default size.
    net.partition("bc")
    net.put("a", "x")
    net.elect("b", "c")
    net.put("b", *(f"y{k}" for k in range(1, 10)), value=bytes(30_000))
    net.replicate("b", "c")

    # b fails, and a elects c. In every round, a rejects the first batch because of the conflict,
    # and the others because its log is too short. The last rejection decides the next index.
    net.stop("b")
    net.partition()
    net.elect("c", "a")
    net.put("c", "z")
    for _ in range(100):
        net.replicate("c", "a")
    return None if "z" in net.acknowledged else "a and c committed nothing in 800 heartbeats"


run(scenario, "abc")
