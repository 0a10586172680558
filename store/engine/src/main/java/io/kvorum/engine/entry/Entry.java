package io.kvorum.engine.entry;

import io.kvorum.mvcc.Command;
import java.time.Instant;

/**
 * The payload of a Raft entry.
 *
 * @param id lets the proposing member match the entry to the waiting request
 * @param at when it was proposed, by the proposer's wall clock
 * @param fenceTerm the only term in which it may be committed; 0 means any
 */
public record Entry(Id id, Instant at, long fenceTerm, Command command) {
    /**
     * A globally unique entry ID.
     *
     * @param run a random number, generated at each start of a member
     * @param number the sequence number within that run
     */
    public record Id(long run, long number) {}
}
