// This program is the adapter for dragonboat. It drives the library's internal Raft package
// directly, without a NodeHost. See docs/reference/adapter-protocol.md for the protocol.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"

	"github.com/lni/dragonboat/v3/logger"
	pb "github.com/lni/dragonboat/v3/raftpb"
)

type object = map[string]any

var (
	fixedOptions     = []string{"LeaderNoOp", "ConfigurationAppliedLate"}
	optionalOptions  = []string{"CheckQuorum", "LeadershipTransfer", "SingleServerChanges", "Compaction", "ReadIndex"}
	automaticActions = []string{
		"UpdateTerm", "BecomeLeader", "AdvanceCommitIndex", "RequestVote", "AppendEntries",
		"InstallSnapshot", "TimeoutNow", "StepDown", "ServeRead",
	}
)

func name(id uint64) string { return fmt.Sprint("s", id) }

func idOf(name string) (id uint64) {
	if _, err := fmt.Sscanf(name, "s%d", &id); err != nil {
		log.Fatalf("found the server ID %q, expected s1, s2, and so on", name)
	}
	return id
}

type cluster struct {
	Servers, InitialVoters, Options []string
	servers                         map[string]*server
}

func (c *cluster) has(option string) bool { return slices.Contains(c.Options, option) }

// appliesOnRequest reports whether applying an entry is a separate event. A slow state machine
// matters only for membership changes.
func (c *cluster) appliesOnRequest() bool { return c.has("SingleServerChanges") }

// start replaces the servers and returns the response to init.
func (c *cluster) start() object {
	options := slices.Clone(fixedOptions)
	for _, option := range c.Options {
		if slices.Contains(optionalOptions, option) {
			options = append(options, option)
		} else if !slices.Contains(fixedOptions, option) {
			return object{"refused": "the adapter does not support " + option}
		}
	}
	members := newMembership()
	for _, server := range c.Servers {
		if c.InitialVoters == nil || slices.Contains(c.InitialVoters, server) {
			members.Addresses[idOf(server)] = server
		}
	}
	c.servers = map[string]*server{}
	for _, name := range c.Servers {
		empty := disk{snapshot: pb.Snapshot{Membership: members}, machine: machine{Members: members}}
		c.servers[name] = &server{cluster: c, id: idOf(name), disk: empty, terms: map[uint64]uint64{}}
		c.servers[name].start()
	}
	does := automaticActions
	if !c.appliesOnRequest() {
		does = append(slices.Clone(does), "ApplyEntry")
	}
	// A removed server cannot rejoin. After a membership change, the library may recheck its
	// commitIndex only at the next response.
	mayDecline := []string{}
	if c.has("SingleServerChanges") {
		mayDecline = []string{"AddServer", "AddLearner", "AdvanceCommitIndex"}
	}
	return object{
		"ready": true, "implementation": object{"name": "dragonboat", "version": "3.3.8"},
		"options": options, "does": does, "mayDecline": mayDecline, "can": []string{"crash", "meanwhile", "shorten"},
	}
}

func main() {
	logger.GetLogger("raft").SetLevel(logger.ERROR)
	logger.GetLogger("config").SetLevel(logger.ERROR)
	decoder, encoder := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var c *cluster
	for {
		var request struct {
			Init  *cluster
			Event *event
		}
		err := decoder.Decode(&request)
		if request.Init != nil {
			c = request.Init
		}
		switch {
		case errors.Is(err, io.EOF):
			return
		case err == nil && request.Event == nil:
			err = encoder.Encode(c.start())
		case err == nil:
			err = encoder.Encode(c.servers[request.Event.Server].handle(request.Event))
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
