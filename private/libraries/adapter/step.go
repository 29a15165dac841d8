package adapter

import (
	"fmt"
	"hash/crc32"
)

// Machine is a state machine that remembers its last command and a checksum of all commands.
type Machine struct {
	Last     *string
	Checksum uint32
}

// Execute applies a command.
func (m *Machine) Execute(command []byte) {
	m.Last, m.Checksum = new(string(command)), crc32.Update(m.Checksum, crc32.IEEETable, command)
}

// Response returns the response to an event in which the server took a step. reads may be nil.
func Response(state Object, sent []Object, m Machine, reads Object) Object {
	response := Object{"state": state, "sent": sent, "executed": m.Last, "digest": fmt.Sprint(m.Checksum)}
	if reads != nil {
		response["reads"] = reads
	}
	return response
}
