package io.kvorum.externaletcd;

import io.grpc.Status;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.auth.AuthProblem;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.store.StoreException;
import java.util.Optional;
import java.util.function.Supplier;

/** An etcd error, classified by the codes and messages that etcd's own clients match. */
final class EtcdError {
    private static final String PREFIX = "etcdserver: ";

    private final Status status;

    EtcdError(Status status) {
        this.status = status;
    }

    /** Returns the error as a single line. */
    String text() {
        String message = status.getDescription();
        Throwable cause = status.getCause();
        String text = message == null ? status.getCode().toString() : message;
        return cause == null || cause.getMessage() == null ? text : text + " (" + cause.getMessage() + ")";
    }

    private boolean says(String what) {
        return String.valueOf(status.getDescription()).contains(what);
    }

    /** Returns true if the member has no leader, so the request had no effect. */
    boolean isLeaderless() {
        return says("etcdserver: no leader");
    }

    boolean isTimeout() {
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    /**
     * Returns the exception for a definite rejection by the cluster; empty if the cluster was unreachable or could not process the
     * request.
     *
     * @param about the requested revision
     * @param compacted looks up the compaction revision
     */
    Optional<StoreException> decision(Revision about, Revision newest, Supplier<Revision> compacted) {
        return switch (status.getCode()) {
            case OUT_OF_RANGE ->
                says("compacted")
                        ? Optional.of(new StoreException.Compacted(compacted.get()))
                        : Optional.of(new StoreException.FutureRevision(about, newest));
            case RESOURCE_EXHAUSTED -> Optional.of(exhausted());
            case INVALID_ARGUMENT -> Optional.of(invalid());
            case NOT_FOUND -> Optional.of(new StoreException.LeaseNotFound());
            case FAILED_PRECONDITION -> Optional.of(unmet());
            case DATA_LOSS -> Optional.of(new StoreException.Corrupt());
            case PERMISSION_DENIED -> Optional.of(new StoreException.AuthRejected(AuthProblem.PERMISSION_DENIED));
            case UNAUTHENTICATED -> Optional.of(new StoreException.AuthRejected(AuthProblem.INVALID_TOKEN));
            case UNIMPLEMENTED ->
                Optional.of(new StoreException.Stopped("the external datastore is not etcd 3.4 or later: " + text()));
            default -> Optional.empty();
        };
    }

    private StoreException exhausted() {
        if (says("space exceeded")) {
            return new StoreException.DiskFull(
                    "the external etcd has exceeded its space quota; compact and defragment it, then disarm its alarm");
        }
        if (says("exceeds maximum size") || says(ReadBudget.EXCEEDED)) { // from gRPC, or from Kvorum's etcd
            return new StoreException.ResponseTooLarge("the response of the external etcd is too large: " + text());
        }
        return says("larger than max") ? new StoreException.TooLarge(text()) : new StoreException.Busy();
    }

    private StoreException invalid() {
        if (says("too large")) {
            return new StoreException.TooLarge("the request is too large for the external etcd");
        }
        if (says("user name is empty") || says("authentication failed")) {
            return new StoreException.AuthRejected(AuthProblem.AUTH_FAILED);
        }
        String text = text();
        return new StoreException.Invalid(text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : text);
    }

    private StoreException unmet() {
        return says("lease already exists")
                ? new StoreException.LeaseExists()
                : new StoreException.Stopped("the external etcd rejected the request: " + text());
    }
}
