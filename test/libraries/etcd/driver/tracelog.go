package driver

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// TraceLog writes the events of a library that is built with the with_tla tag. Like the logger of an
// application, it also writes lines with other tags and lines that are not JSON. The methods of a
// nil TraceLog do nothing.
type TraceLog struct {
	dir       string
	perServer bool
	files     map[string]*os.File
}

// newTraceLog returns a log that writes to dir, or nil if dir is empty.
func newTraceLog(dir string, perServer bool) *TraceLog {
	if dir == "" {
		return nil
	}
	return &TraceLog{dir, perServer, map[string]*os.File{}}
}

// Event writes a trace event of server id.
func (l *TraceLog) Event(id uint64, event any) {
	l.write(id, object{"level": "debug", "tag": "trace", "event": event})
}

// Fault notes a fault that the driver injected at server id.
func (l *TraceLog) Fault(id uint64, fault string) {
	l.write(id, object{"level": "warn", "tag": "fault", "fault": fault})
}

func (l *TraceLog) write(id uint64, line object) {
	if l == nil {
		return
	}
	base := "run"
	if l.perServer {
		base = name(id)
	}
	if l.files[base] == nil {
		file, err := os.Create(filepath.Join(l.dir, base+".ndjson"))
		check(err)
		_, err = file.WriteString("INFO: logging started\n")
		check(err)
		l.files[base] = file
	}
	check(json.NewEncoder(l.files[base]).Encode(line))
}
