package io.kvorum.torture.history;

import io.kvorum.simulation.linearizability.Transactions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One call of one client, with its request and response. Times are from this process's monotonic clock.
 *
 * @param group calls on keys of different groups are independent
 * @param life the host and process incarnation that was called; empty if the process restarted meanwhile
 * @param isSerializable true if the member may respond with stale data
 * @param echo the response; null if the outcome is unknown
 */
public record Operation(
        int client,
        String group,
        Optional<Life> life,
        boolean isSerializable,
        Transactions.Input input,
        long calledAt,
        @Nullable Echo echo,
        long answeredAt) {
    /** One incarnation of a member's process. */
    public record Life(int host, int starts) {}

    /** The response. */
    public record Echo(long revision, boolean succeeded, List<Optional<Versioned>> values) {
        public Echo {
            values = List.copyOf(values);
        }

        public Transactions.Output output() {
            return new Transactions.Output(
                    succeeded,
                    values.stream().map(each -> each.map(Versioned::value)).toList());
        }
    }

    /** A value and the revision that wrote it. */
    public record Versioned(String value, long modRevision) {}

    public boolean isWrite() {
        return !input.writes().isEmpty();
    }
}
