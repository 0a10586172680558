package io.kvorum.simulation;

import io.kvorum.model.Bytes;
import io.kvorum.raft.LogPosition;
import java.nio.file.Path;
import java.util.List;

/** A message between members. */
sealed interface Message {
    long term();

    record VoteAsked(long term, LogPosition last) implements Message {}

    record VoteGiven(long term, boolean isGranted) implements Message {}

    record Append(long term, LogPosition before, List<LogEntry> entries, long commit, long round) implements Message {}

    /** @param match on success, the last matching index; otherwise the index to retry from */
    record Appended(long term, boolean succeeded, long match, long round) implements Message {}

    record SnapshotSent(long term, LogPosition position, Membership membership, Path directory, long round)
            implements Message {}

    record Forward(long term, Bytes payload) implements Message {}

    record ForwardRejected(long term, Bytes payload) implements Message {}

    record BarrierAsked(long term, long number) implements Message {}

    /** @param index negative if no read barrier is available */
    record BarrierPassed(long term, long number, long index) implements Message {}

    record TakeOver(long term) implements Message {}
}
