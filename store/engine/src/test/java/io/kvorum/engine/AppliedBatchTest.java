package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.entry.Entry;
import io.kvorum.engine.entry.EntryCodec;
import io.kvorum.engine.request.ProposalResult;
import io.kvorum.engine.request.Waiters;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Operation;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests failures that occur on only one member. */
class AppliedBatchTest {
    private static final Operation.Txn PUT =
            new Operation.Txn(List.of(), List.of(new Operation.Put(Key.of("a"), Bytes.utf8("1"))), List.of());

    @TempDir
    Path directory;

    private final Waiters waiters = new Waiters(1, 1024, Duration.ofSeconds(1));
    private final List<AppliedBatch.Result> results = new ArrayList<>();
    private CurrentReplica replica;

    @BeforeEach
    void open() {
        replica = new CurrentReplica(EngineConfig.in(directory), _ -> {});
    }

    @AfterEach
    void close() {
        replica.close();
    }

    /** Applies a put that a caller waits for. The state machine fails after the write if the predicate accepts {@code isAwaited}. */
    private void applyFailing(Predicate<Boolean> fails) {
        Entry.Id id = waiters.nextId();
        Bytes entry = EntryCodec.encode(new Entry(id, Instant.EPOCH, 0, new Command.Transact(PUT)), true);
        List<StateMachine.Committed> entries = List.of(new StateMachine.Committed(new LogPosition(1, 1), entry));
        try (var _ = waiters.enter(id, entry, false)) {
            replica.get().write(writer -> {
                var batch = new AppliedBatch(entries, 0, writer, waiters, (command, changes, isAwaited) -> {
                    Applied applied = writer.apply(command, changes, isAwaited);
                    if (fails.test(isAwaited)) {
                        throw new IllegalStateException("a bug");
                    }
                    return applied;
                });
                batch.apply();
                writer.publish();
                results.addAll(batch.results());
            });
        }
    }

    @Test
    void entryThatFailsAgainIsNotSkipped() {
        assertThatThrownBy(() -> applyFailing(_ -> true)).hasMessage("a bug");

        assertThat(replica.get().applied().index()).isZero();
    }

    @Test
    void failureInTheResponseDoesNotChangeWhatIsWritten() {
        applyFailing(isAwaited -> isAwaited);

        assertThat(replica.get().newest()).isEqualTo(new Revision(2));
        assertThat(results)
                .singleElement()
                .extracting(AppliedBatch.Result::result)
                .isInstanceOf(ProposalResult.Lost.class);
    }
}
