package io.kvorum.externaletcd;

import io.grpc.MethodDescriptor;
import io.kvorum.model.Revision;
import java.time.Duration;

/**
 * One request to the etcd cluster.
 *
 * @param about the requested revision, if any
 * @param limit the total timeout
 */
record Request<Q, A>(MethodDescriptor<Q, A> method, Q message, Kind kind, Revision about, Duration limit) {
    /** The retry policy for a member that fails during the request. */
    enum Kind {
        /** Served by one member; may be retried on any other. */
        LOCAL_READ,
        /** Served by a quorum; may be retried on any member. */
        READ,
        /** Retried only if it was never sent. */
        WRITE
    }

    boolean isRepeatable() {
        return kind != Kind.WRITE;
    }
}
