package hashicorp

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// TestKills kills servers after a write and before its trace line. Each one then replays its log.
//
// Killed servers leave blocked goroutines behind, so the test ends by exiting the process.
func TestKills(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startScripted(t)
		s1, s2, s3 := c.servers[0], c.servers[1], c.servers[2]
		submit := func() { s1.Apply(c.nextCommand(), 0) }
		killAfterNextWrite := func(s *server, causeWrite func()) {
			s.mount.killIn.Store(1)
			go causeWrite()
			time.Sleep(5 * time.Second)
			if !s.mount.crashed.Load() {
				t.Fatalf("%s made no write", s.id)
			}
			c.crashAndRestart(s)
			time.Sleep(5 * time.Second)
		}
		time.Sleep(3 * time.Second)
		killAfterNextWrite(s2, submit)
		killAfterNextWrite(s3, func() { s3.Snapshot() })
		killAfterNextWrite(s1, submit)
		killAfterNextWrite(s1, func() { s1.RemoveServer("s3", 0, 0) })
		c.must(s1.Apply(c.nextCommand(), 0).Error())
		switch last := s2.LastIndex(); *forget {
		case "vote":
			c.must(s2.disk.stable.SetUint64([]byte("LastVoteTerm"), 0))
		case "entry":
			c.must(s2.disk.logs.DeleteRange(last, last))
		}
		c.partition("s2")
		c.crashAndRestart(s2)
		synctest.Wait()
		os.Exit(0)
	})
}
