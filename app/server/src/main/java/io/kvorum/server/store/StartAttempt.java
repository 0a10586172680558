package io.kvorum.server.store;

import io.kvorum.raft.MemberDamaged;
import org.jspecify.annotations.Nullable;

/**
 * One start of a server within its process.
 *
 * @param damage the damage that ended the previous attempt; null for none
 * @param stopCheck runs while the start waits, and throws to end the wait
 */
public record StartAttempt(@Nullable MemberDamaged damage, Runnable stopCheck) {}
