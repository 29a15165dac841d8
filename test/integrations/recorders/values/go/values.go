// Command values records Go's values for values.slow.test.ts, which describes the arguments.
package main

import (
	"encoding/json"
	"errors"
	"math"
	"math/big"
	"os"
	"time"

	"values/rafttrace"
)

type object = rafttrace.Object

type envelope struct {
	Term int `json:"term"`
}

type tagged struct {
	envelope
	ID      int    `json:"id,string"`
	Absent  []int  `json:"absent,omitempty"`
	Zero    int    `json:"zero,omitzero"`
	Ignored string `json:"-"`
	Data    []byte
}

type hidden struct{ secret int }

func main() {
	trace := rafttrace.Open("s1", []string{"s1"}, nil)
	respond := func(value any, note string) {
		trace.Record(object{"applied": []object{{"index": 1, "response": value}}, "note": note})
	}
	switch argument := os.Args[2]; os.Args[1] {
	case "forms":
		respond([]any{nil, (*int)(nil), []byte(nil), []byte{}}, `[null,null,null,""]`)
		respond([]any{[]int(nil), map[string]int(nil)}, `[[],{}]`)
		respond([]byte("é😀\"\n\ufffd"), `"é😀\"\n\ufffd"`)
		respond("é\xc3\xff", `"é\udcc3\udcff"`)
		respond(uint64(math.MaxUint64), `18446744073709551615`)
		respond([]any{*big.NewInt(7), big.NewInt(7), json.Number("7")}, `[7,7,7]`)
		respond([]float64{1 << 60, math.Copysign(0, -1), 0.5}, `[1152921504606846976,0,0.5]`)
		respond(map[any]int{1: 2, [1]int{3}: 4}, `{"1":2,"[3]":4}`)
		respond(&tagged{envelope{1}, 2, []int{}, 0, "x", []byte{0x80}}, `{"term":1,"id":"2","Data":"\udc80"}`)
		respond(errors.New("full"), `"full"`)
		respond(time.Unix(0, 0).UTC(), `"1970-01-01T00:00:00Z"`)
	case "refuse":
		cycle := object{}
		cycle["next"] = cycle
		refused := object{
			"not-finite": math.NaN(),
			"same-keys":  map[any]int{1: 1, "1": 2},
			"opaque":     hidden{secret: 1},
			"function":   respond,
			"cycle":      cycle,
		}
		respond(refused[argument], argument)
	default:
		reply := func(number any) object { return object{"x": []any{[]byte("ok"), number}} }
		writes := map[string]int{"\x00\x80": 1, "\x00\x81": 2, "gone": 3}
		effect := object{"index": 1, "response": reply(uint64(1 << 60)), "writes": writes}
		// No note is refused.
		trace.Record(object{"applied": []object{effect}, "note": hidden{secret: 1}})
		trace.Record(object{"applied": []object{{"index": 2, "writes": object{"gone": nil}}}})
		trace.Record(object{"results": object{"succeeded": []object{{"command": "a", "value": reply(json.Number(argument))}}}})
		served := []object{{"id": "q", "key": []byte{0, 0x80}, "value": 1}, {"id": "r", "key": "gone", "value": []byte(nil)}}
		trace.Record(object{"reads": object{"begun": []string{"q", "r"}, "served": served}})
	}
	trace.Flush()
}
