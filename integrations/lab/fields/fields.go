// Package fields reads a solution's structs by reflection, including their unexported fields.
package fields

import (
	"reflect"
	"strconv"
	"strings"
)

// Path leads from a value to one of its parts, as in "log.entries.0.Term". A number is the position
// in a slice or the key of a map. Pointers and interfaces are followed without being named.
type Path string

// Join returns the path of a part of the value at p.
func (p Path) Join(part string) Path {
	if p == "" || part == "" {
		return p + Path(part)
	}
	return p + "." + Path(part)
}

func follow(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

func hasIntegerKeys(v reflect.Value) bool {
	key := reflect.Zero(v.Type().Key())
	return key.CanInt() || key.CanUint()
}

func part(v reflect.Value, name string) reflect.Value {
	if v.Kind() == reflect.Struct {
		return v.FieldByName(name)
	}
	n, err := strconv.Atoi(name)
	switch {
	case err == nil && v.Kind() == reflect.Map && hasIntegerKeys(v):
		return v.MapIndex(reflect.ValueOf(n).Convert(v.Type().Key()))
	case err == nil && (v.Kind() == reflect.Slice || v.Kind() == reflect.Array) && n < v.Len():
		return v.Index(n)
	}
	return reflect.Value{}
}

// Source is a live value, or a copy of its fields.
type Source interface {
	// Get returns the int64, bool, string, []byte or Length at a path, or nil if there is none.
	Get(Path) any
}

// Length stands for a slice other than a []byte.
type Length int

func leaf(v reflect.Value) any {
	switch {
	case v.CanInt():
		return v.Int()
	case v.CanUint():
		return int64(v.Uint())
	case v.Kind() == reflect.Bool:
		return v.Bool()
	case v.Kind() == reflect.String:
		return v.String()
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return v.Bytes()
	case v.Kind() == reflect.Slice:
		return Length(v.Len())
	}
	return nil
}

// Live reads the current fields of a value.
type Live struct{ Value reflect.Value }

// Get implements Source.
func (l Live) Get(path Path) any {
	v := follow(l.Value)
	for name := range strings.SplitSeq(string(path), ".") {
		v = follow(part(v, name))
	}
	return leaf(v)
}

// Copy has all fields of a value at one time.
type Copy map[Path]any

// Get implements Source.
func (c Copy) Get(path Path) any { return c[path] }

// maxDepth limits the length of a path, which a linked list would otherwise determine.
const maxDepth = 8

// CopyOf returns the fields of a value and of everything that it refers to.
func CopyOf(v reflect.Value) Copy {
	c := Copy{}
	c.add("", v, maxDepth, map[uintptr]bool{})
	return c
}

// isForeign reports whether a type cannot hold the state of Raft.
func isForeign(t reflect.Type) bool {
	switch t.PkgPath() {
	case "context", "log", "log/slog", "math/rand", "math/rand/v2", "os", "sync", "time", "raftconformance/lab/sync":
		return true
	}
	return t.Name() == "Persister" || t.Name() == "ClientEnd"
}

func (c Copy) add(path Path, v reflect.Value, depth int, ancestors map[uintptr]bool) {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() == reflect.Pointer {
		// A logger, for example, may point back to its Raft.
		address := v.Pointer()
		if ancestors[address] {
			return
		}
		ancestors[address] = true
		defer delete(ancestors, address)
	}
	if v = follow(v); !v.IsValid() || depth == 0 || isForeign(v.Type()) {
		return
	}
	if value := leaf(v); value != nil {
		c[path] = value
	}
	_, isBytes := c[path].([]byte)
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for field, value := range v.Fields() {
			c.add(path.Join(field.Name), value, depth-1, ancestors)
		}
	case kind == reflect.Array || kind == reflect.Slice && !isBytes:
		for i := range v.Len() {
			c.add(path.Join(strconv.Itoa(i)), v.Index(i), depth-1, ancestors)
		}
	case kind == reflect.Map && hasIntegerKeys(v):
		for key, value := range v.Seq2() {
			c.add(path.Join(strconv.FormatInt(leaf(key).(int64), 10)), value, depth-1, ancestors)
		}
	}
}

// Under returns the fields of one part of the copied value.
func (c Copy) Under(prefix Path) Copy {
	inner := Copy{}
	for path, value := range c {
		if rest, ok := strings.CutPrefix(string(path), string(prefix)+"."); ok {
			inner[Path(rest)] = value
		}
	}
	return inner
}
