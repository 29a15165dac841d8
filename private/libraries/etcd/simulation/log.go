package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/raft/v3"

	"raft-conformance/libraries/adapter"
)

type object = map[string]any

// traceLog writes the library's trace events. Like the logger of an application, it also writes
// lines with other tags and lines that are not JSON.
type traceLog struct {
	dir       string
	perServer bool
	files     map[string]*os.File
}

// serverLog implements raft.TraceLogger for one server.
type serverLog struct {
	*traceLog
	id uint64
}

func (l serverLog) TraceEvent(event *raft.TracingEvent) {
	l.write(l.id, object{"level": "debug", "tag": "trace", "event": event})
}

// fault notes a fault that was injected at server id.
func (l *traceLog) fault(id uint64, fault string) {
	l.write(id, object{"level": "warn", "tag": "fault", "fault": fault})
}

func (l *traceLog) write(id uint64, line object) {
	if l.dir == "" {
		return
	}
	base := "run"
	if l.perServer {
		base = fmt.Sprint("s", id)
	}
	if l.files[base] == nil {
		l.files[base] = adapter.Must(os.Create(filepath.Join(l.dir, base+".ndjson")))
		adapter.Must(l.files[base].WriteString("INFO: logging started\n"))
	}
	adapter.Check(json.NewEncoder(l.files[base]).Encode(line))
}
