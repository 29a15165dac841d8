// This program runs a cluster on a random schedule or in a fixed scenario. It writes the recorder's
// trace to the directory RAFT_TRACE. With -trace-log, it instead writes the trace events that the
// library emits when it is built with the with_tla tag, to test their reader.
package main

import (
	"flag"
	"math/rand/v2"
	"os"
	"strings"

	"raft-conformance/libraries/adapter"
	"raft-conformance/libraries/etcd/node"
)

func main() {
	usesTraceLog := flag.Bool("trace-log", false, "write the library's trace events instead of using the recorder")
	size := flag.Uint64("servers", 3, "number of servers")
	steps := flag.Int("steps", 2000, "number of steps")
	seed := flag.Uint64("seed", 1, "random seed, which determines the entire run")
	options := flag.String("options", "", "comma-separated Raft options, Bootstrap, StartFromSnapshot, Reapply, Learners, Kills, Rejects, RejectsAlone, RejectsPartly, Drops or FilePerServer")
	scenario := flag.String("scenario", "", "name of a fixed scenario to run instead of a random schedule")
	heartbeats := flag.Int("heartbeats", 0, "number of heartbeats in a run without faults, instead of a random schedule")
	writes := flag.Int("writes", 0, "with -heartbeats, the number of writes, one before every second heartbeat")
	flag.Parse()

	c := &cluster{random: rand.New(rand.NewPCG(*seed, 0)), options: strings.Split(*options, ",")}
	c.log = &traceLog{perServer: c.has("FilePerServer"), files: map[string]*os.File{}}
	if *usesTraceLog {
		c.log.dir = os.Getenv("RAFT_TRACE")
		adapter.Check(os.Unsetenv("RAFT_TRACE")) // turns the recorder off
	}
	settings := node.Settings{
		PreVote: c.has("PreVote"), CheckQuorum: c.has("CheckQuorum"), ElectionTicks: 10,
		Bootstrap: c.has("Bootstrap"), StartFromSnapshot: c.has("StartFromSnapshot"), Reapply: c.has("Reapply"),
		RejectsPartly: c.has("RejectsPartly"),
	}
	if c.has("Drops") {
		settings.MaxUncommittedSize = 8
	}
	voters := *size
	if c.has("JointConsensus") || c.has("SingleServerChanges") {
		voters = *size/2 + 1
	}
	for id := range *size {
		if id < voters {
			settings.InitialVoters = append(settings.InitialVoters, id+1)
		} else {
			settings.Joining = append(settings.Joining, id+1)
		}
	}
	settings.Joint = c.has("JointConsensus")
	for id := range *size {
		settings.Rejects = c.has("Rejects") || c.has("RejectsAlone") && id == 1
		c.servers = append(c.servers, node.Start(id+1, settings, serverLog{c.log, id + 1}))
	}
	if *heartbeats > 0 {
		c.runSteadily(*heartbeats, *writes)
		return
	}
	if *scenario != "" {
		scenarios[*scenario](c)
		return
	}
	for c.steps < *steps {
		c.step()
	}
}
