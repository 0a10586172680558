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
        /** Answered by one member alone; any other may be asked again. */
        LOCAL_READ,
        /** Answered by a majority; any member may be asked again. */
        READ,
        /** Asked again only if it never left. */
        WRITE
    }

    boolean isRepeatable() {
        return kind != Kind.WRITE;
    }
}
