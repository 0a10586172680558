package io.kvorum.raft;

import io.kvorum.model.metrics.Histogram;

/**
 * The traffic between this member and one peer since this member started.
 *
 * @param roundTrips the peer's response times for the most frequent request
 * @param failures the number of failed sends and connection attempts
 */
public record PeerTraffic(Histogram roundTrips, long sentBytes, long receivedBytes, long failures) {}
