package io.kvorum.raft;

/**
 * The traffic between this member and one peer since this member started.
 *
 * @param roundTrips the peer's response times for the most frequent request
 * @param failures the number of failed sends and connection attempts
 */
public record PeerTraffic(DurationHistogram roundTrips, long sentBytes, long receivedBytes, long failures) {}
