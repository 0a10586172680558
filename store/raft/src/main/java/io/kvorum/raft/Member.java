package io.kvorum.raft;

import java.net.InetSocketAddress;

/**
 * A member in the Raft configuration.
 *
 * @param isLearner whether it receives entries without voting
 */
public record Member(MemberId id, InetSocketAddress peerAddress, boolean isLearner) {}
