package layout

import (
	"maps"
	"slices"
)

// Unidentified returns the variables and message fields that the solution should have by now, but that
// the layout lacks. They have their names in the trace format, as in "AppendEntries.leaderCommit".
func (l *Layout) Unidentified() []string {
	hasLog := slices.Contains(l.Parts, "replication")
	missing := map[string]bool{
		"votedFor":    len(l.RPCs) > 0 && l.VotedFor == nil,
		"log":         hasLog && l.Log == nil,
		"commitIndex": hasLog && l.CommitIndex == nil,
		"matchIndex":  hasLog && l.MatchIndex == nil,
	}
	for _, rpc := range l.RPCs {
		for name, number := range rpc.Numbers {
			if number == nil && (hasLog || name == "term") {
				missing[rpc.Kind+"."+name] = true
			}
		}
		if rpc.ReplyTerm == nil {
			missing[rpc.Kind+".reply.term"] = true
		}
		if rpc.Success == nil && rpc.Kind != InstallSnapshot {
			missing[rpc.Kind+".reply.success"] = true
		}
	}
	maps.DeleteFunc(missing, func(_ string, isMissing bool) bool { return !isMissing })
	return append([]string{}, slices.Sorted(maps.Keys(missing))...)
}
