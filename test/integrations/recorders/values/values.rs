//! Records Rust's values for values.slow.test.ts, which describes the arguments.

#[allow(dead_code)] // this program uses only a part of the recorder
#[path = "../../../../integrations/recorders/rust/raft_trace.rs"]
mod raft_trace;

fn main() {
    let mut trace = raft_trace::Recorder::open("s1", &["s1"], "{}");
    if std::env::args().any(|argument| argument == "refuse") {
        trace.record("null");
    }
    let forms: [(&[u8], &str); 4] = [
        (b"ff", "ff"),
        (b"\xff", "0xff"),
        (b"0xff", "0x30786666"),
        (b"", ""),
    ];
    for (data, expected) in forms {
        let text = raft_trace::text(data);
        trace.record(format!(
            r#"{{"applied":[{{"index":1,"response":"{text}"}}],"note":"\"{expected}\""}}"#
        ));
    }
    trace.flush();
}
