//! Writes one Raft server's trace for `raft-conformance check`. See docs/check/instrument.md.
//!
//! Recording is enabled only if the `RAFT_TRACE` environment variable names a directory. Each
//! server writes its own trace file in that directory.
//!
//! A line can be any value that displays as a single-line JSON object, such as the result of
//! `serde_json::json!` or `format!`. The recorder panics if it cannot write the trace, because a
//! gap in the trace would look like a bug in the server.
//!
//! The recorder copies each line's text, so the caller encodes the values. Write bytes with
//! [`text`]. Write a float that may not be finite with `to_string`, because `serde_json` turns it
//! into `null`.

use std::cell::RefCell;
use std::fmt::Display;
use std::fs::{create_dir, create_dir_all, File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

static LATEST_RUN: Mutex<Option<PathBuf>> = Mutex::new(None);
thread_local!(static THREAD_RUN: RefCell<Option<PathBuf>> = const { RefCell::new(None) });

/// Starts a new run, so that one process can record many tests. Returns a new subdirectory of
/// `RAFT_TRACE`, or `None` if that variable is not set. The subdirectory's name ends in the first
/// unused number, so the traces of earlier runs are kept.
///
/// Recorders that this thread opens afterward write to the subdirectory, so tests can run in
/// parallel. A thread that has started no run uses the latest run of the process.
///
/// # Panics
///
/// Panics if the directory cannot be created.
#[allow(dead_code)] // a program with a single run does not need it
pub fn start_run(name: impl Display) -> Option<PathBuf> {
    let root = root()?;
    let mut n = 1;
    let run = loop {
        let run = root.join(format!("{}-{n}", file_name(&name)));
        match create_dir_all(&root).map(|()| create_dir(&run)) {
            Ok(Ok(())) => break run,
            Ok(Err(error)) if error.kind() == io::ErrorKind::AlreadyExists => n += 1,
            Ok(Err(error)) | Err(error) => panic!("RAFT_TRACE: {}: {}", run.display(), error),
        }
    };
    THREAD_RUN.with(|own| own.replace(Some(run.clone())));
    *LATEST_RUN.lock().unwrap() = Some(run.clone());
    Some(run)
}

/// Returns the string for a command, key or value. Unlike `from_utf8_lossy`, this function gives
/// different strings for different bytes. It returns UTF-8 unchanged unless that starts with `0x`,
/// and any other data as `0x` and hexadecimal digits.
#[allow(dead_code)] // a program whose values are all text does not need it
pub fn text(data: &[u8]) -> String {
    match std::str::from_utf8(data) {
        Ok(utf8) if !utf8.starts_with("0x") => utf8.into(),
        _ => data.iter().fold("0x".into(), |hex, byte| hex + &format!("{byte:02x}")),
    }
}

/// Writes one server's trace file.
///
/// Store the recorder with the server's state, so that the lines are in the same order as the
/// steps. Dropping the recorder discards any unflushed lines, as in a crash.
#[derive(Debug, Default)]
pub struct Recorder {
    file: Option<File>,
    server: String,
    lines: String,
    last_line: String,
}

impl Recorder {
    /// Creates a server's trace file, or reopens it for appending after a restart.
    ///
    /// `servers` must list every server in the run, including those that join later. `header` is a
    /// JSON object with additional header fields, or `"{}"`. It must be identical on every server.
    ///
    /// # Panics
    ///
    /// Panics if the file cannot be opened.
    pub fn open(server: impl Display, servers: &[impl Display], header: impl Display) -> Recorder {
        let Some(root) = root() else {
            return Recorder::default();
        };
        let run = THREAD_RUN.with(|own| own.borrow().clone());
        let dir = run.or_else(|| LATEST_RUN.lock().unwrap().clone()).unwrap_or(root);
        let path = dir.join(trace_name(&server));
        let opened = create_dir_all(&dir).and_then(|()| resume(&path));
        let (file, last_line) = opened.unwrap_or_else(|error| panic!("RAFT_TRACE: {}: {}", path.display(), error));
        let server = format!(r#""server":{}"#, quoted(server));
        let mut recorder = Recorder { file: Some(file), server, lines: String::new(), last_line };
        if !recorder.restarted() {
            let mut all: Vec<String> = servers.iter().map(quoted).collect();
            all.sort();
            let first = format!(r#""format":"raft-trace","version":1,"servers":[{}]"#, all.join(","));
            recorder.lines = recorder.merge_fields(&first, header);
            recorder.flush();
        }
        recorder
    }

    /// Returns `true` if recording is enabled. Check this before building an expensive line.
    pub fn on(&self) -> bool {
        self.file.is_some()
    }

    /// Returns `true` if the server has already run in this trace. If so, the caller must record a
    /// line with the `Restart` action first.
    pub fn restarted(&self) -> bool {
        !self.last_line.is_empty()
    }

    /// Returns the last line that the server wrote before it restarted, or `""` on its first start.
    #[allow(dead_code)] // only some recorders need it
    pub fn last_line_before_restart(&self) -> &str {
        &self.last_line
    }

    /// Buffers the trace line for one step until [`flush`](Self::flush) is called.
    ///
    /// # Panics
    ///
    /// Panics if the line is not a JSON object. The trace then fails `check`.
    pub fn record(&mut self, line: impl Display) {
        if self.on() {
            self.lines += &self.merge_fields(&self.server, line);
        }
    }

    /// Writes the buffered lines to the trace file. Call this after persisting the server's state
    /// and before sending any messages.
    pub fn flush(&mut self) {
        if let Some(file) = &mut self.file {
            file.write_all(self.lines.as_bytes()).expect("RAFT_TRACE: cannot write the trace file");
            self.lines.clear();
        }
    }

    /// Returns a JSON line that contains the fields in `first`, followed by the fields of `object`.
    fn merge_fields(&self, first: &str, object: impl Display) -> String {
        let object = object.to_string();
        let Some(rest) = object.trim().strip_prefix('{').map(str::trim_start) else {
            // A panic ends only this thread, and a trace that only lacks this line could pass.
            let error = format!("line is {object}, expected a JSON object");
            if let Some(mut file) = self.file.as_ref() {
                let _ = writeln!(file, r#"{{"recorderError":{}}}"#, quoted(&error));
            }
            panic!("RAFT_TRACE: cannot record a line: {}", error);
        };
        ["{", first, if rest == "}" { "" } else { "," }, rest, "\n"].concat()
    }
}

fn root() -> Option<PathBuf> {
    std::env::var_os("RAFT_TRACE").filter(|dir| !dir.is_empty()).map(PathBuf::from)
}

fn file_name(name: impl Display) -> String {
    name.to_string().replace(|c: char| !c.is_alphanumeric() && !".-".contains(c), "_")
}

/// Returns a distinct file name for each ID, by percent-encoding punctuation other than a colon.
fn trace_name(server: impl Display) -> String {
    let encode = |c: char| match c {
        ':' => "_".to_string(),
        _ if !c.is_ascii() || c.is_alphanumeric() || ".-".contains(c) => c.to_string(),
        _ => format!("%{:02x}", c as u32),
    };
    server.to_string().chars().map(encode).collect::<String>() + ".ndjson"
}

/// Opens a file for appending, after removing the partial line that a killed server may have left
/// at its end. Also returns the file's last complete line, which is empty if there is none.
fn resume(path: &Path) -> io::Result<(File, String)> {
    let mut old = vec![];
    let mut file = OpenOptions::new().create(true).truncate(false).read(true).write(true).open(path)?;
    file.read_to_end(&mut old)?;
    let complete_len = old.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
    file.set_len(complete_len as u64)?;
    let last_line = String::from_utf8_lossy(&old[..complete_len]).lines().last().unwrap_or_default().to_string();
    Ok((OpenOptions::new().append(true).open(path)?, last_line))
}

fn quoted(text: impl Display) -> String {
    let escaped = |c: char| match c {
        '"' | '\\' | '\0'..='\x1f' => format!("\\u{:04x}", c as u32),
        _ => c.to_string(),
    };
    format!("\"{}\"", text.to_string().chars().map(escaped).collect::<String>())
}
