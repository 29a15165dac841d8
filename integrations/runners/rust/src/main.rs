//! Runs the Raft test vectors against your implementation. See docs/check/test-vectors.md.
//!
//! Usage: `cargo run FILE...`
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::{env, error::Error, fs, process::ExitCode};

mod raft; // You provide `raft::play`, which returns a vector's resulting state and messages.

/// The options that your implementation enables.
const OPTIONS: &[&str] = &[];
/// The fields to leave out of the comparison, because your implementation does not report them.
const IGNORED: &[&str] = &["durable", "applied"];
/// Whether denying a vote may reset the election timer.
const ACCEPT_RESET_ON_DENIED_VOTE: bool = false;

const RESET: &str = "electionTimerReset";

/// Maps each heading of the summary to the names that follow it.
type Notes = BTreeMap<&'static str, BTreeSet<String>>;

fn note(notes: &mut Notes, heading: &'static str, name: &str) {
    notes.entry(heading).or_default().insert(name.into());
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Describes the first place where `got` differs from `expected`, or returns `None` if they match.
/// Extra fields in `got` are allowed.
fn difference(expected: &Value, got: &Value, path: &str) -> Option<String> {
    match (expected, got) {
        (Value::Object(fields), Value::Object(_)) => fields
            .iter()
            .filter(|(key, _)| !IGNORED.contains(&key.as_str()) && *key != RESET)
            .find_map(|(key, part)| difference(part, &got[key], &format!("{path}/{key}"))),
        (Value::Array(a), Value::Array(b)) if a.len() == b.len() => {
            (0..a.len()).find_map(|k| difference(&a[k], &b[k], &format!("{path}/{k}")))
        }
        _ => (expected != got).then(|| format!("{path}: expected {expected}, got {got}")),
    }
}

fn denies_vote_in_same_term(vector: &Value) -> bool {
    text(&vector["input"]["action"]).ends_with("VoteRequest")
        && vector["before"]["currentTerm"] == vector["expect"]["after"]["currentTerm"]
        && vector["expect"]["sent"][0]["voteGranted"] != true
}

/// Describes a missing reset of the election timer, or a reset on a denied vote.
fn timer_fault(vector: &Value, result: &Value, notes: &mut Notes) -> Option<String> {
    let (expected, got) = (vector["expect"][RESET].as_bool()?, &result[RESET]);
    if *got == expected || IGNORED.contains(&RESET) {
        return None;
    }
    if got.is_null() {
        note(notes, "Untested fields", RESET);
    } else if expected || (denies_vote_in_same_term(vector) && !ACCEPT_RESET_ON_DENIED_VOTE) {
        return Some(format!("/{RESET}: expected {expected}, got {got}"));
    } else {
        note(notes, "Allowed extra timer resets on", text(&vector["input"]["action"]));
    }
    None
}

fn verdict(vector: &Value, notes: &mut Notes) -> &'static str {
    let has = |option| OPTIONS.contains(&text(option));
    for option in items(&vector["options"]).filter(|&option| !has(option)) {
        note(notes, "Skipped the vectors that need", text(option));
    }
    if !items(&vector["options"]).all(has) || items(&vector["unless"]).any(has) {
        return "skipped";
    }
    let result = raft::play(vector);
    let differs = difference(&vector["expect"], &result, "");
    let is_allowed = differs.is_some() && vector["level"] == "may";
    let Some(found) = differs.or_else(|| timer_fault(vector, &result, notes)) else {
        return "passed";
    };
    let [id, why] = ["id", "why"].map(|key| text(&vector[key]));
    let outcome = if is_allowed { "differed" } else { "failed" };
    println!("{id} {outcome} at {found}\n  {why}");
    outcome
}

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let mut verdicts = vec![];
    let mut notes = Notes::new();
    for file in env::args().skip(1) {
        let vectors = serde_json::from_slice(&fs::read(file)?)?;
        verdicts.extend(items(&vectors).map(|vector| verdict(vector, &mut notes)));
    }
    for field in IGNORED {
        note(&mut notes, "Untested fields", field);
    }
    for (heading, names) in notes {
        println!("{heading}: {}", Vec::from_iter(names).join(", "));
    }
    let count = |outcome| verdicts.iter().filter(|&&verdict_name| verdict_name == outcome).count();
    let totals = ["passed", "failed", "differed", "skipped"].map(|w| format!("{} {w}", count(w)));
    println!("{}", totals.join(", "));
    Ok(u8::from(count("failed") > 0 || count("passed") == 0).into())
}
