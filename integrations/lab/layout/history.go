package layout

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"raftconformance/lab/fields"
)

// history is the one log of which all logs in the run are prefixes.
type history struct {
	*observations
	// hiddenNoOps is the number of entries per leader that command indexes do not count.
	hiddenNoOps int64
}

// logIndex converts a command index to an index of the log.
func (h history) logIndex(commandIndex int64) int64 {
	for _, c := range h.commands {
		if c.Index == commandIndex {
			return c.Index + h.hiddenNoOps*c.elections
		}
	}
	return commandIndex
}

// termAt returns the term of an entry. A no-op has the term of the command after it.
func (h history) termAt(index int64) int64 {
	for _, c := range h.commands {
		if index > 0 && h.logIndex(c.Index) >= index {
			return c.Term - h.firstTerm
		}
	}
	return 0
}

// A term differs from the paper's only by the first term. An index may also count from 0, or be a length.
func (h history) termOffsets() []int64 { return []int64{-h.firstTerm} }

var indexOffsets = []int64{0, 1, -1}

// sighting is a command in a slice of entries.
type sighting struct {
	command
	position int
}

// entryPath splits the path of a command at the last position in a slice.
var entryPath = regexp.MustCompile(`^(.*)\.(\d+)(?:\.(.*))?$`)

// sightings returns the commands in each slice of a value, in order.
func (h history) sightings(in fields.Copy) map[Entries][]sighting {
	found := map[Entries][]sighting{}
	for path, value := range in {
		text, _ := value.(string)
		k := slices.IndexFunc(h.commands, func(c command) bool { return c.text == text })
		if k < 0 {
			continue
		}
		if match := entryPath.FindStringSubmatch(string(path)); match != nil && in[fields.Path(match[1])] != nil {
			position, _ := strconv.Atoi(match[2])
			at := Entries{Path: fields.Path(match[1]), Command: fields.Path(match[3])}
			found[at] = append(found[at], sighting{h.commands[k], position})
		}
	}
	for _, all := range found {
		slices.SortFunc(all, func(a, b sighting) int { return a.position - b.position })
	}
	return found
}

// findEntries returns the slice that has the most commands in some values, or nil if none has any.
func (h history) findEntries(values []fields.Copy) *Entries {
	samples := map[Entries][]fields.Sample{}
	for _, in := range values {
		for at, all := range h.sightings(in) {
			for _, s := range all {
				entry := in.Under(at.Path.Join(strconv.Itoa(s.position)))
				samples[at] = append(samples[at], fields.Sample{In: entry, Want: s.Term - h.firstTerm})
			}
		}
	}
	if len(samples) == 0 {
		return nil
	}
	best := slices.MaxFunc(slices.Collect(maps.Keys(samples)), func(a, b Entries) int {
		return cmp.Or(len(samples[a])-len(samples[b]), cmp.Compare(b.Path, a.Path))
	})
	// The empty entry lets the search succeed even if all commands so far have the same term.
	terms := append(samples[best], fields.Sample{})
	best.Term = fields.Search{Samples: terms, Offsets: h.termOffsets(), Hint: "term"}.Find()
	return &best
}

// indexBefore returns the log index that precedes a slice's first element. It returns false if the
// slice has no command.
func (h history) indexBefore(entries *Entries, in fields.Copy) (int64, bool) {
	if entries == nil {
		return 0, false
	}
	all := h.sightings(in)[Entries{Path: entries.Path, Command: entries.Command}]
	if len(all) == 0 {
		return 0, false
	}
	return h.logIndex(all[0].Index) - int64(all[0].position) - 1, true
}

// committedBefore returns the commitIndex of a leader that sends the commands that no follower has
// yet. It returns false for any other request.
func (h history) committedBefore(e *exchange) (int64, bool) {
	for _, all := range h.sightings(e.args) {
		if all[0].Index == e.applied+1 && all[0].text == h.commands[min(e.replicated, len(h.commands)-1)].text {
			return h.logIndex(all[0].Index) - 1, true
		}
	}
	return 0, false
}
