//! Reads a server's trace back, so that the adapter reports exactly the recorder's view.

use crate::adapter_loop::{items, name};
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::PathBuf;

pub struct Recording {
    file: BufReader<File>,
    /// The state in the last line, with the last `logTail` that has not been reported.
    state: Value,
    /// The recorded messages that the server has not sent yet.
    unsent: VecDeque<Value>,
    /// The number of lines read.
    pub lines: usize,
}

fn directory() -> PathBuf {
    std::env::var_os("RAFT_TRACE")
        .expect("RAFT_TRACE should be set")
        .into()
}

fn path(id: u64) -> PathBuf {
    directory().join(name(id) + ".ndjson")
}

fn torn_marker() -> PathBuf {
    directory().join("torn")
}

impl Recording {
    /// Deletes the traces of the previous run.
    pub fn delete_all() {
        for file in (1..)
            .map(path)
            .take_while(|file| file.exists())
            .chain(Some(torn_marker()).filter(|file| file.exists()))
        {
            std::fs::remove_file(file).expect("trace should be removable");
        }
    }

    /// Tells the runner not to check the recorder's trace of this run.
    pub fn mark_torn() {
        std::fs::write(torn_marker(), "").expect("marker should be writable");
    }

    pub fn open(id: u64) -> Recording {
        let mut file = BufReader::new(File::open(path(id)).expect("trace should exist"));
        file.skip_until(b'\n').expect("trace should have a header");
        let state =
            json!({"currentTerm": 0, "role": "Follower", "commitIndex": 0, "lastLogIndex": 0});
        Recording {
            file,
            state,
            unsent: VecDeque::new(),
            lines: 0,
        }
    }

    pub fn read_new_lines(&mut self) {
        for line in (&mut self.file).lines() {
            let line = line.expect("trace should be readable");
            // The recorder takes only a term's first entry for a no-op. A sole voter that crashes
            // between its writes appends a second one, and the adapter proposes no empty command.
            let line = line.replace(r#""value":"""#, r#""value":null"#);
            let mut line: Value = serde_json::from_str(&line).expect("line should be JSON");
            if line["action"] == "Restart" {
                self.unsent.clear();
            }
            let has_same_end = |field| line["state"][field] == self.state[field];
            if has_same_end("lastLogIndex")
                && has_same_end("lastLogTerm")
                && let Some(tail) = self.state.get("logTail")
            {
                line["state"]["logTail"] = tail.clone();
            }
            self.state = line["state"].take();
            self.unsent.extend(items(&line["sent"]).iter().cloned());
            self.lines += 1;
        }
    }

    pub fn next_sent(&mut self) -> Value {
        self.unsent
            .pop_front()
            .expect("every message should be recorded")
    }

    pub fn report_state(&mut self) -> Value {
        let state = self.state.clone();
        self.state
            .as_object_mut()
            .expect("state should be an object")
            .remove("logTail");
        state
    }
}
