package fields

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Number is an integer field. Its offset converts it, for example from a log that counts from 0.
type Number struct {
	Path   Path
	Offset int64
}

// Read returns the number. It returns 0 for a missing field or a placeholder such as -1.
func (n Number) Read(from Source) int64 {
	value, ok := from.Get(n.Path).(int64)
	if !ok {
		return 0
	}
	return max(0, value+n.Offset)
}

// Sample is a value in which the field to find is known to equal Want.
type Sample struct {
	In   Copy
	Want int64
	// Situation separates samples that want the same number for different reasons.
	Situation string
}

// Search describes an integer field by its behavior.
type Search struct {
	Samples []Sample
	// Offsets lists the offsets to try, most likely first.
	Offsets []int64
	// Hint has parts of the usual names. It only decides between fields that behave alike.
	Hint string
	// Taken lists the fields that are known to mean something else.
	Taken []*Number
	// Limit is the highest meaningful number, if it is positive. A higher one stands for 0.
	Limit int64
}

// fits reports whether a number is right in most samples of every situation. A solution may, for
// example, retry a request with the values that it had at the first attempt.
func (s Search) fits(n Number) bool {
	margins := map[string]int{}
	for _, sample := range s.Samples {
		got := n.Read(sample.In)
		if s.Limit > 0 && got > s.Limit {
			got = 0
		}
		if group := fmt.Sprint(sample.Want, sample.Situation); got == sample.Want {
			margins[group]++
		} else {
			margins[group]--
		}
	}
	return slices.Min(slices.Collect(maps.Values(margins))) > 0
}

// matches reports whether a path contains one of a hint's words, which are separated by "|".
func matches(hint string, path Path) bool {
	name := strings.ToLower(string(path))
	return slices.ContainsFunc(strings.Split(hint, "|"), func(word string) bool { return strings.Contains(name, word) })
}

// ranked returns the paths in the copies, with those that match a hint first, and then by length.
func ranked(copies []Copy, hint string) []Path {
	ranks := map[Path]int{}
	for _, c := range copies {
		for path := range c {
			if _, isKnown := ranks[path]; isKnown {
				continue
			}
			ranks[path] = strings.Count(string(path), ".")
			if !matches(hint, path) {
				ranks[path] += maxDepth
			}
		}
	}
	return slices.SortedFunc(maps.Keys(ranks), func(a, b Path) int {
		return cmp.Or(ranks[a]-ranks[b], len(a)-len(b), cmp.Compare(a, b))
	})
}

// Find returns the field that behaves as described, or nil if there is none.
func (s Search) Find() *Number {
	var copies []Copy
	for _, sample := range s.Samples {
		if sample.Want > 0 {
			copies = append(copies, sample.In)
		}
	}
	// With only one value to go by, a constant such as the server's ID could fit.
	if !slices.ContainsFunc(s.Samples, func(each Sample) bool { return each.Want != s.Samples[0].Want }) {
		return nil
	}
	for _, path := range ranked(copies, s.Hint) {
		if slices.ContainsFunc(s.Taken, func(n *Number) bool { return n != nil && n.Path == path }) {
			continue
		}
		for _, offset := range s.Offsets {
			if n := (Number{path, offset}); s.fits(n) {
				return &n
			}
		}
	}
	return nil
}

// Flag is a field that has one value for yes, such as true or the constant for "OK".
type Flag struct {
	Path Path
	Yes  string
}

// Read returns true if the field has the value for yes.
func (f Flag) Read(from Source) bool { return fmt.Sprint(from.Get(f.Path)) == f.Yes }

// share returns the fraction of the copies in which the flag says yes, or 0 if there are none.
func (f Flag) share(copies []Copy) float64 {
	count := 0
	for _, c := range copies {
		if f.Read(c) {
			count++
		}
	}
	return float64(count) / float64(max(1, len(copies)))
}

// FindFlag returns the field that best separates yes from no, or nil if none does. The separation
// need not be perfect, because a faulty solution's wrong replies are for the checker to report.
func FindFlag(yes, no []Copy, hint string, taken *Number) *Flag {
	var best *Flag
	bestScore := 0.2
	for _, path := range ranked(yes, hint) {
		tried := map[Flag]bool{}
		for _, sample := range yes {
			flag := Flag{path, fmt.Sprint(sample[path])}
			if tried[flag] {
				continue
			}
			tried[flag] = true
			score := 0.0
			if len(no) > 0 {
				score = flag.share(yes) - flag.share(no)
			}
			if sample[path] == true && matches(hint, path) {
				score += 0.5
			}
			if score > bestScore && flag.share(yes) > 0.75 && (taken == nil || taken.Path != path) {
				best, bestScore = &flag, score
			}
		}
	}
	return best
}
