import io.microraft.statemachine.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A state machine that keeps a hash of its commands and the last command, and returns the previous one. Each is one chunk of a snapshot. */
final class Machine implements StateMachine {
    /** The operations other than commands, which are strings. */
    enum Operation { NEW_TERM, READ }

    int digest;
    String executed;

    static String format(Object operation) {
        return operation instanceof String command ? command : null;
    }

    @Override
    public Object runOperation(long index, Object operation) {
        String previous = executed;
        if (operation instanceof String command) {
            digest = 31 * digest + command.hashCode();
            executed = command;
        }
        return previous;
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
        chunks.accept(digest);
        chunks.accept(Optional.ofNullable(executed));
    }

    @Override
    public void installSnapshot(long index, List<Object> chunks) {
        digest = (int) chunks.get(0);
        executed = (String) ((Optional<?>) chunks.get(1)).orElse(null);
    }

    @Override
    public Object getNewTermOperation() {
        return Operation.NEW_TERM;
    }
}
