package io.kvorum.backups.restore;

import io.kvorum.backups.state.BackupRecords;
import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The restores that are not done. */
public record RestoreQueue(List<RestoreRequest> requests) {
    static final String NAME = "restores";

    public static SharedRecord<RestoreQueue> in(Store store) {
        return BackupRecords.of(store, NAME, RestoreQueue.class, new RestoreQueue(List.of()));
    }

    /** Returns the requests whose volumes do not have their data yet. */
    public List<RestoreRequest> waiting() {
        return requests.stream()
                .filter(each -> each.stage() != RestoreRequest.Stage.CLEAN_UP)
                .toList();
    }

    RestoreQueue map(UnaryOperator<RestoreRequest> change) {
        return new RestoreQueue(requests.stream().map(change).toList());
    }

    RestoreQueue replacing(RestoreRequest changed) {
        return map(each -> each.id().equals(changed.id()) ? changed : each);
    }

    RestoreQueue without(RestoreRequest done) {
        return new RestoreQueue(
                requests.stream().filter(each -> !each.id().equals(done.id())).toList());
    }

    /** Cancels the earlier requests for the same claims. */
    RestoreQueue with(List<RestoreRequest> added) {
        Set<String> claims = added.stream().map(RestoreRequest::claim).collect(Collectors.toSet());
        return new RestoreQueue(Stream.concat(
                        requests.stream().map(each -> claims.contains(each.claim()) ? each.cancelled() : each),
                        added.stream())
                .toList());
    }
}
