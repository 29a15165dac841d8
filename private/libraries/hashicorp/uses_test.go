package hashicorp

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestUses records a batch of commands, and membership changes that are refused or change nothing. It also
// tries the uses that the recorder must refuse.
func TestUses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startScripted(t)
		s1 := c.servers[0]
		failsWith := func(expected string, err error) {
			if err == nil || !strings.Contains(err.Error(), expected) {
				t.Errorf("the error is %v, want it to contain %q", err, expected)
			}
		}
		time.Sleep(3 * time.Second)
		for range 5 {
			s1.Apply(c.nextCommand(), 0)
		}
		c.must(s1.Barrier(0).Error())
		failsWith("configuration changed", s1.RemoveServer("s3", 99, 0).Error())
		c.must(s1.AddVoter("s2", "s2", 0, 0).Error())
		c.must(s1.RemoveServer("absent", 0, 0).Error())
		c.must(s1.DemoteVoter("s3", 0, 0).Error())

		failsWith("cannot record Restore", s1.Restore(&raft.SnapshotMeta{Version: 1}, strings.NewReader(""), 0))
		_, err := c.members.NewRaft(&raft.Config{ProtocolVersion: 1}, nil, nil, nil, nil, nil)
		failsWith("cannot record ProtocolVersion 1", err)
		c.must(s1.Apply(c.nextCommand(), 0).Error())
	})
}
