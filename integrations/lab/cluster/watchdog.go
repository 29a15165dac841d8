package cluster

import (
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"raftconformance/lab/stacks"
)

// progress counts the steps, and the times that a server's clock has advanced.
var progress atomic.Int64

// maxSpinTime is the CPU time that a step may take without blocking. Elapsed time would also count
// the work of other processes.
const maxSpinTime = time.Second

func cpuTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano())
}

// Watch reports the reason if a step does not end. Run it in a goroutine of its own.
func (h *Host) Watch() {
	seen, since, cpuSince := progress.Load(), time.Now(), cpuTime()
	for range time.Tick(maxSpinTime / 10) {
		if now := progress.Load(); now != seen || running.Load() == nil {
			seen, since, cpuSince = now, time.Now(), cpuTime()
		}
		if cpuTime()-cpuSince >= maxSpinTime {
			h.reportSpinning()
		} else if time.Since(since) >= maxSpinTime {
			h.refuseSharedChannel()
			since = time.Now()
		}
	}
}

func (h *Host) reportSpinning() {
	for _, g := range stacks.All() {
		if at := g.Positions(h.Module); len(at) > 0 && g.CanRun() {
			h.abort("spinning", "a loop never sleeps or blocks; its goroutine is at %s", strings.Join(at, ", called from "))
		}
	}
}

// refuseSharedChannel gives up if nothing can run, and a goroutine waits on a channel that belongs to
// no server. That is legal, but synctest does not count it as blocked.
func (h *Host) refuseSharedChannel() {
	at := ""
	for _, g := range stacks.All() {
		if g.CanRun() && g.ID != stacks.CurrentID() {
			return
		}
		if g.WaitsOutsideBubble() {
			at = max(at, g.Position(h.Module))
		}
	}
	if at != "" {
		h.Refuse(at + " waits on a channel from outside of Make, which --lab does not support; give each server its own")
	}
}
