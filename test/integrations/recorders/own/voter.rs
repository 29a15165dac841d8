//! The Rust version of voter.py.

#[path = "../../../../integrations/recorders/rust/raft_trace.rs"]
mod raft_trace;

fn main() {
    let [candidate, note] = [1, 2].map(|k| std::env::args().nth(k).expect("usage: voter CANDIDATE NOTE"));
    let servers = ["s3", "s2", "s1"];

    let mut other = raft_trace::Recorder::open(&candidate, &servers, format!(r#"{{"note":{note:?}}}"#));
    other.record(r#"{"action":"Timeout"}"#);
    other.flush();

    let mut trace = raft_trace::Recorder::open("s2", &servers, "{}");
    if trace.restarted() {
        trace.record(r#"{"action":"Restart","state":{"currentTerm":1,"votedFor":null}}"#);
    }

    // At the end of each step: persist the state, record, flush, and then send messages.
    let message = format!(r#"{{"type":"RequestVoteRequest","source":"{candidate}","dest":"s2","term":1}}"#);
    let state = format!(r#"{{"votedFor":"{candidate}"}}"#);
    trace.record(format!(r#"{{"action":"HandleRequestVoteRequest","message":{message},"state":{state}}}"#));
    trace.flush();

    trace.record(r#"{"note":"lost in the crash"}"#);
    if trace.on() && !trace.restarted() {
        std::process::Command::new("sh").args(["-c", "kill -9 $PPID"]).status().unwrap();
    }

    for _ in 0..2 {
        raft_trace::start_run("a test");
        raft_trace::Recorder::open("n:/_1", &servers, "{}");
    }
}
