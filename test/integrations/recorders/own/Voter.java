import static rafttrace.Recorder.fields;

import java.util.List;
import rafttrace.Recorder;

/** The Java version of voter.py. */
final class Voter {
    public static void main(String[] args) throws Exception {
        String candidate = args[0];
        List<String> servers = List.of("s3", "s2", "s1");

        Recorder other = new Recorder(candidate, servers, fields("note", args[1]));
        other.record(fields("action", "Timeout"));
        other.flush();

        Recorder trace = new Recorder("s2", servers, fields());
        if (trace.restarted())
            trace.record(fields("action", "Restart", "state", fields("currentTerm", 1, "votedFor", null)));

        // At the end of each step: persist the state, record, flush, and then send messages.
        var message = fields("type", "RequestVoteRequest", "source", candidate, "dest", "s2", "term", 1);
        var state = fields("votedFor", candidate);
        trace.record(fields("action", "HandleRequestVoteRequest", "message", message, "state", state));
        trace.flush();

        trace.record(fields("note", "lost in the crash"));
        if (trace.on() && !trace.restarted()) new ProcessBuilder("sh", "-c", "kill -9 $PPID").start().waitFor();
        trace.close();

        for (int k = 0; k < 2; k++) {
            Recorder.startRun("a test");
            new Recorder("n:/_1", servers, fields()).close();
        }
    }
}
