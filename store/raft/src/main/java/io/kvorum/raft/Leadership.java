package io.kvorum.raft;

import org.jspecify.annotations.Nullable;

/**
 * The current leader, as known to this member.
 *
 * @param leader null while there is no leader
 * @param isSelf whether this member is the leader and has applied all entries of earlier terms
 */
public record Leadership(long term, @Nullable MemberId leader, boolean isSelf) {}
