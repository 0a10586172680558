package io.kvorum.membership.succession;

import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;
import java.util.List;
import java.util.stream.Stream;

/** The IDs of the members that have served. A cluster that lacks an ID may only be an old copy, so absence alone proves no removal. */
record PastMembers(List<String> ids) {
    private static final int MAX_IDS = 200;

    static SharedRecord<PastMembers> in(Store store) {
        return new SharedRecord<>(store, "/kvorum/site/past-members", PastMembers.class, new PastMembers(List.of()));
    }

    PastMembers with(List<String> current) {
        return new PastMembers(Stream.concat(current.stream(), ids.stream())
                .distinct()
                .limit(MAX_IDS)
                .toList());
    }
}
