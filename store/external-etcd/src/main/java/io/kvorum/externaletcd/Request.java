package io.kvorum.externaletcd;

import io.grpc.MethodDescriptor;
import io.kvorum.model.Revision;
import java.time.Duration;

/**
 * One call to the cluster.
 *
 * @param about the revision it asks for, if any
 * @param limit how long it may take in all
 */
record Request<Q, A>(MethodDescriptor<Q, A> method, Q message, Kind kind, Revision about, Duration limit) {
    /** What may be done when a member fails underway. */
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
