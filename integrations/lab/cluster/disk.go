package cluster

import (
	"bytes"
	"reflect"
)

// Disk is the contents of a persister.
type Disk struct{ State, Snapshot []byte }

// restorePersister creates the process's persister from the server's disk.
func (p *process) restorePersister() {
	s := p.server
	persister := invoke(reflect.ValueOf(s.cluster.host.MakePersister))[0]
	save := persister.MethodByName("Save")
	if !save.IsValid() {
		save = persister.MethodByName("SaveStateAndSnapshot") // its name until 2022
	}
	if s.Disk.State != nil {
		invoke(save, s.Disk.State, s.Disk.Snapshot)
	}
	p.persister = persister
}

// AfterSave is called at the end of each method that writes to the persister.
func AfterSave() {
	p := running.Load()
	if !p.persister.IsValid() || !p.server.step.mayOutput() {
		return
	}
	read := func(name string) []byte { return invoke(p.persister.MethodByName(name))[0].Bytes() }
	before, now := p.server.Disk, Disk{read("ReadRaftState"), read("ReadSnapshot")}
	p.server.Disk = now
	// Some solutions save their unchanged state on every tick.
	if !bytes.Equal(before.State, now.State) || !bytes.Equal(before.Snapshot, now.Snapshot) {
		p.activate()
	}
}
