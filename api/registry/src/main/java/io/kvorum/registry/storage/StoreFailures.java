package io.kvorum.registry.storage;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import io.kvorum.registry.cache.UnreadableValue;
import io.kvorum.store.StoreException;
import java.util.List;
import java.util.function.Supplier;

/** Translates store exceptions to API errors. Stateless. */
public final class StoreFailures {
    /** Omits the Retry-After header, with which kubectl would retry ten times before it reports the error. */
    private static final int NO_RETRY = 0;

    private StoreFailures() {}

    public static <T> T translated(Supplier<T> work) {
        try {
            return work.get();
        } catch (StoreException e) {
            throw translate(e);
        } catch (UnreadableValue e) {
            ApiException answer = ApiException.internal(
                    "the stored object cannot be read: " + e.getMessage() + "; it can only be deleted");
            answer.initCause(e);
            throw answer;
        }
    }

    public static ApiException translate(StoreException failure) {
        ApiException answer = answer(failure);
        answer.initCause(failure);
        return answer;
    }

    /** @param largest the resources that take the most space */
    public static ApiException full(StoreException.Full failure, String largest) {
        ApiException answer = ApiException.internal(
                "etcdserver: mvcc: %s, then wait a minute or run 'etcdctl alarm disarm'. The largest resources are %s"
                        .formatted(failure.getMessage(), largest));
        answer.initCause(failure);
        return answer;
    }

    private static ApiException answer(StoreException failure) {
        String what = String.valueOf(failure.getMessage());
        return switch (failure) {
            case StoreException.NoQuorum e ->
                new ApiException(new ApiStatus(
                        503,
                        "ServiceUnavailable",
                        "etcdserver: no leader: " + what,
                        new Details(
                                "",
                                "",
                                "",
                                "",
                                List.of(new ApiStatus.Cause("NoQuorum", "no quorum since " + e.since(), "")),
                                NO_RETRY)));
            case StoreException.TimedOut _ -> ApiException.timeout("etcdserver: request timed out: " + what, 1);
            case StoreException.OutcomeUnknown _ -> ApiException.timeout("etcdserver: request timed out: " + what, 1);
            case StoreException.Busy _ -> ApiException.tooManyRequests("etcdserver: too many requests: " + what, 1);
            case StoreException.Full _ -> ApiException.internal("etcdserver: mvcc: " + what);
            case StoreException.TooLarge _ -> ApiException.tooLarge("etcdserver: " + what);
            case StoreException.ResponseTooLarge _ -> ApiException.internal(what);
            case StoreException.Deposed _ -> ApiException.unavailable("the writer is no longer the leader: " + what, 1);
            case StoreException.DiskFull _ -> ApiException.unavailable(what, 1);
            case StoreException.Stopped _ -> ApiException.unavailable(what, 1);
            case StoreException.Occupied _ -> ApiException.unavailable(what, 1);
            case StoreException.Compacted e ->
                ApiException.expired("The resourceVersion for the provided list is too old: history is compacted up to "
                        + e.compacted());
            case StoreException.FutureRevision _ -> ApiException.timeout("Too large resource version: " + what, 1);
            case StoreException.Invalid _ -> ApiException.internal(what);
            case StoreException.LeaseNotFound _ -> ApiException.internal(what);
            case StoreException.LeaseExists _ -> ApiException.internal(what);
            case StoreException.Corrupt _ -> ApiException.internal("etcdserver: " + what);
            case StoreException.AuthRejected _ -> ApiException.internal(what);
            case StoreException.MembersRejected _ -> ApiException.internal(what);
        };
    }
}
