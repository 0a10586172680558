package io.kvorum.etcdserver.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvorum.mvcc.auth.AuthProblem;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates store exceptions to etcd errors. Stateless. */
public final class ErrorTranslator {
    private static final Logger log = LoggerFactory.getLogger(ErrorTranslator.class);

    private ErrorTranslator() {}

    public static StatusRuntimeException answer(RuntimeException failure) {
        return switch (failure) {
            case StatusRuntimeException status -> status;
            case StoreException rejected -> answer(rejected);
            case LogUnavailable ignored -> EtcdError.STOPPED.exception();
            default -> {
                log.atError().setCause(failure).log("etcd API request failed");
                yield Status.INTERNAL
                        .withDescription("etcdserver: " + failure)
                        .withCause(failure)
                        .asRuntimeException();
            }
        };
    }

    private static StatusRuntimeException answer(StoreException rejected) {
        return switch (rejected) {
            case StoreException.Compacted ignored -> EtcdError.COMPACTED.exception();
            case StoreException.FutureRevision ignored -> EtcdError.FUTURE_REVISION.exception();
            case StoreException.NoQuorum ignored -> EtcdError.NO_LEADER.exception();
            case StoreException.OutcomeUnknown ignored -> EtcdError.TIMED_OUT.exception();
            case StoreException.TimedOut ignored -> EtcdError.TIMED_OUT.exception();
            case StoreException.Busy ignored -> EtcdError.TOO_MANY_REQUESTS.exception();
            case StoreException.Full ignored -> EtcdError.NO_SPACE.exception();
            case StoreException.DiskFull ignored -> EtcdError.NO_SPACE.exception();
            case StoreException.TooLarge ignored -> EtcdError.REQUEST_TOO_LARGE.exception();
            case StoreException.ResponseTooLarge large ->
                Status.RESOURCE_EXHAUSTED
                        .withDescription("etcdserver: " + large.getMessage())
                        .asRuntimeException();
            case StoreException.Invalid invalid ->
                Status.INVALID_ARGUMENT
                        .withDescription("etcdserver: " + invalid.getMessage())
                        .asRuntimeException();
            case StoreException.Deposed ignored -> EtcdError.LEADER_CHANGED.exception();
            case StoreException.LeaseNotFound ignored -> EtcdError.LEASE_NOT_FOUND.exception();
            case StoreException.LeaseExists ignored -> EtcdError.LEASE_EXISTS.exception();
            case StoreException.Corrupt ignored -> EtcdError.CORRUPT.exception();
            case StoreException.AuthRejected auth -> of(auth.problem()).exception();
            case StoreException.MembersRejected members -> answer(members);
            case StoreException.Occupied occupied ->
                Status.UNAVAILABLE
                        .withDescription("etcdserver: " + occupied.getMessage())
                        .asRuntimeException();
            case StoreException.Stopped ignored -> EtcdError.STOPPED.exception();
        };
    }

    private static StatusRuntimeException answer(StoreException.MembersRejected rejected) {
        return switch (rejected.reason()) {
            case NOT_FOUND -> EtcdError.MEMBER_NOT_FOUND.exception();
            case BAD_ADDRESS -> EtcdError.BAD_MEMBER_URLS.exception();
            case ADDRESS_TAKEN -> EtcdError.PEER_URL_EXISTS.exception();
            case NOT_A_LEARNER -> EtcdError.NOT_A_LEARNER.exception();
            case LEARNER_NOT_READY -> EtcdError.LEARNER_NOT_READY.exception();
            case BAD_SUCCESSOR -> EtcdError.BAD_TRANSFEREE.exception();
            case NOT_LEADER -> EtcdError.NOT_LEADER.exception();
            case UNAVAILABLE ->
                Status.UNAVAILABLE
                        .withDescription(EtcdError.UNHEALTHY.text() + ": " + rejected.getMessage())
                        .asRuntimeException();
        };
    }

    private static EtcdError of(AuthProblem problem) {
        return switch (problem) {
            case ROOT_USER_MISSING -> EtcdError.ROOT_USER_MISSING;
            case ROOT_ROLE_MISSING -> EtcdError.ROOT_ROLE_MISSING;
            case USER_EXISTS -> EtcdError.USER_EXISTS;
            case USER_EMPTY -> EtcdError.USER_EMPTY;
            case USER_NOT_FOUND -> EtcdError.USER_NOT_FOUND;
            case ROLE_EXISTS -> EtcdError.ROLE_EXISTS;
            case ROLE_EMPTY -> EtcdError.ROLE_EMPTY;
            case ROLE_NOT_FOUND -> EtcdError.ROLE_NOT_FOUND;
            case NAME_TOO_LONG -> EtcdError.NAME_TOO_LONG;
            case AUTH_FAILED -> EtcdError.AUTH_FAILED;
            case PERMISSION_DENIED -> EtcdError.PERMISSION_DENIED;
            case ROLE_NOT_GRANTED -> EtcdError.ROLE_NOT_GRANTED;
            case PERMISSION_NOT_GRANTED -> EtcdError.PERMISSION_NOT_GRANTED;
            case NOT_ENABLED -> EtcdError.AUTH_NOT_ENABLED;
            case INVALID_TOKEN -> EtcdError.INVALID_TOKEN;
            case INVALID_MANAGEMENT -> EtcdError.INVALID_MANAGEMENT;
            case OLD_REVISION -> EtcdError.OLD_AUTH_REVISION;
        };
    }
}
