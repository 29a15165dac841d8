//! Writes the steps of one Raft server for `raft-conformance check`: docs/RecorderRust.md.
//!
//! RAFT_TRACE names the folder of a run, in which each server has a file. Without it nothing is recorded.
//!
//! A line is anything that displays as a JSON object on one line, as `serde_json::json!` and `format!` make them. A
//! trace that cannot be written is a panic: with a gap it would blame the server.

use std::fmt::Display;
use std::fs::{create_dir_all, File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::Path;

/// Keep it with the server's state, so that lines are in the order of steps. To drop it is a crash: what was not
/// flushed is lost.
#[derive(Debug, Default)]
pub struct Recorder {
    file: Option<File>,
    server: String,
    lines: String,
    restarted: bool,
}

impl Recorder {
    /// `servers`: the ids of all, also of those that join later. `header`: further fields of the trace's header, the
    /// same on every server; `"{}"` for none.
    pub fn open(server: impl Display, servers: &[impl Display], header: impl Display) -> Recorder {
        let Some(folder) = std::env::var_os("RAFT_TRACE").filter(|folder| !folder.is_empty()) else {
            return Recorder::default();
        };
        let name = server.to_string().replace(|c: char| !c.is_alphanumeric() && !".-".contains(c), "_");
        let path = Path::new(&folder).join(name + ".ndjson");
        let opened = create_dir_all(&folder).and_then(|()| resume(&path));
        let (file, restarted) = opened.unwrap_or_else(|error| panic!("RAFT_TRACE: {}: {}", path.display(), error));
        let server = format!(r#""server":{}"#, quoted(server));
        let mut recorder = Recorder { file: Some(file), server, lines: String::new(), restarted };
        if !restarted {
            let mut all: Vec<String> = servers.iter().map(quoted).collect();
            all.sort();
            let first = format!(r#""format":"raft-trace","version":1,"servers":[{}]"#, all.join(","));
            recorder.lines = joined(&first, header);
            recorder.flush();
        }
        recorder
    }

    /// Whether anything is recorded; ask before you build a costly line.
    pub fn on(&self) -> bool {
        self.file.is_some()
    }

    /// Whether the server ran before in this run, and so owes a line with the action Restart.
    #[allow(dead_code)] // not every Raft restarts
    pub fn restarted(&self) -> bool {
        self.restarted
    }

    /// Keeps the line of a step until `flush`.
    pub fn record(&mut self, line: impl Display) {
        if self.on() {
            self.lines += &joined(&self.server, line);
        }
    }

    /// Writes what was kept. Call it when the state is on disk, before messages leave.
    pub fn flush(&mut self) {
        if let Some(file) = &mut self.file {
            file.write_all(self.lines.as_bytes()).expect("RAFT_TRACE cannot be written");
            self.lines.clear();
        }
    }
}

/// Opens a file behind its last whole line, and says whether it has one. A server that was killed may have left half.
fn resume(path: &Path) -> io::Result<(File, bool)> {
    let mut old = vec![];
    let mut file = OpenOptions::new().create(true).truncate(false).read(true).write(true).open(path)?;
    file.read_to_end(&mut old)?;
    let whole = old.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
    file.set_len(whole as u64)?;
    Ok((OpenOptions::new().append(true).open(path)?, whole > 0))
}

/// A line with the fields `first`, and then those of an object.
fn joined(first: &str, object: impl Display) -> String {
    let object = object.to_string();
    let rest = object.trim().strip_prefix('{').expect("a line of a trace is a JSON object").trim_start();
    ["{", first, if rest == "}" { "" } else { "," }, rest, "\n"].concat()
}

fn quoted(text: impl Display) -> String {
    let escaped = |c: char| match c {
        '"' | '\\' | '\0'..='\x1f' => format!("\\u{:04x}", c as u32),
        _ => c.to_string(),
    };
    format!("\"{}\"", text.to_string().chars().map(escaped).collect::<String>())
}
