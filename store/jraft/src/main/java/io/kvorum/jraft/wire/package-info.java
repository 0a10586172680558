/** The peer transport: two gRPC streams of frames to each peer, with mutual TLS. */
@NullMarked
package io.kvorum.jraft.wire;

import org.jspecify.annotations.NullMarked;
