package cluster

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// Service is the state machine that reads applyCh. Its snapshots are its JSON encoding.
type Service struct {
	// Applied is the CommandIndex of the last message.
	Applied int64 `json:"applied"`
	// Executed is the last command, or nil if there was none.
	Executed *string `json:"executed"`
	// Digest is a hash of all commands.
	Digest string `json:"digest"`
}

// DecodeSnapshot returns the service that took a snapshot. For any other bytes, it returns a new one.
func DecodeSnapshot(snapshot []byte) Service {
	var service Service
	if json.Unmarshal(snapshot, &service) != nil {
		return Service{}
	}
	return service
}

// Started has the results of Start.
type Started struct {
	Index, Term int64
	IsLeader    bool
}

func (p *process) start(command string) Started {
	results := invoke(p.raft.MethodByName("Start"), command)
	started := Started{results[0].Int(), results[1].Int(), results[2].Bool()}
	indexes := p.server.cluster.promised[command]
	if started.IsLeader {
		indexes = append(indexes, started.Index)
	}
	p.server.cluster.promised[command] = indexes
	return started
}

func (p *process) takeSnapshot() {
	if takeSnapshot := p.raft.MethodByName("Snapshot"); takeSnapshot.IsValid() {
		snapshot, _ := json.Marshal(p.server.Service)
		invoke(takeSnapshot, p.server.Service.Applied, snapshot)
	}
}

// serve reads applyCh, as the lab's tests do.
func (p *process) serve(applyCh reflect.Value) {
	for m, ok := applyCh.Recv(); ok; m, ok = applyCh.Recv() {
		if valid := m.FieldByName("SnapshotValid"); valid.IsValid() && valid.Bool() {
			p.applySnapshot(m.FieldByName("SnapshotTerm").Int(), m.FieldByName("SnapshotIndex").Int(), m.FieldByName("Snapshot").Bytes())
		} else if m.FieldByName("CommandValid").Bool() {
			p.applyCommand(m.FieldByName("CommandIndex").Int(), m.FieldByName("Command").Interface())
		}
	}
}

// condInstallSnapshot returns the method with which the editions until 2022 vet a snapshot.
func (p *process) condInstallSnapshot() reflect.Value {
	return p.raft.MethodByName("CondInstallSnapshot")
}

func (p *process) applySnapshot(term, index int64, snapshot []byte) {
	if vet := p.condInstallSnapshot(); vet.IsValid() && !invoke(vet, term, index, snapshot)[0].Bool() {
		return
	}
	restored := DecodeSnapshot(snapshot)
	if restored.Applied != index {
		p.server.cluster.host.abort("wrong-snapshot",
			"a message on applyCh has SnapshotIndex %d, but its snapshot ends at index %d", index, restored.Applied)
	}
	p.server.Service, p.server.Installed = restored, index
	p.activate()
}

func (p *process) applyCommand(index int64, value any) {
	service, c := &p.server.Service, p.server.cluster
	// The service of the 2021 edition skips the commands that it already has.
	if index <= service.Applied && p.condInstallSnapshot().IsValid() {
		return
	}
	if index != service.Applied+1 {
		c.host.abort("applied-out-of-order",
			"a message on applyCh has CommandIndex %d, expected %d", index, service.Applied+1)
	}
	service.Applied = index
	p.activate()
	command, _ := value.(string)
	if !c.IsCommand(command) {
		return
	}
	if promised := c.promised[command]; len(promised) == 0 {
		c.host.abort("wrong-result-of-start", "Start returned false for the command that is applied at index %d", index)
	} else if !slices.Contains(promised, index) {
		c.host.abort("wrong-result-of-start",
			"Start returned index %d for the command that is applied at index %d", promised[0], index)
	}
	hash := sha256.Sum256([]byte(service.Digest + command))
	service.Executed, service.Digest = &command, fmt.Sprintf("%x", hash[:6])
}
