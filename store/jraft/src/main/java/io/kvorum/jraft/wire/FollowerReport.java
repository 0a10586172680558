package io.kvorum.jraft.wire;

import java.time.Duration;

/**
 * The latest response of a follower to AppendEntries.
 *
 * @param lastIndex of its log
 * @param silence the time since that response
 */
public record FollowerReport(long lastIndex, Duration silence, boolean isConnected) {}
