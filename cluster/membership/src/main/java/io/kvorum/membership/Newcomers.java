package io.kvorum.membership;

import io.kvorum.raft.MemberId;
import io.kvorum.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The servers that have joined last. A member publishes its own name only once it is a voter. */
record Newcomers(List<Entry> entries) {
    private static final int MAX_ENTRIES = 20;

    /** @param predecessor the ID of the voter that is removed for it; empty for none */
    record Entry(String member, String node, boolean isWitness, String predecessor, boolean isDismissed) {}

    static SharedRecord<Newcomers> in(Store store) {
        return new SharedRecord<>(store, "/kvorum/site/newcomers", Newcomers.class, new Newcomers(List.of()));
    }

    Optional<Entry> find(MemberId member) {
        return entries.stream()
                .filter(entry -> entry.member().equals(member.toString()))
                .findFirst();
    }

    Newcomers with(Entry changed) {
        return new Newcomers(Stream.concat(
                        Stream.of(changed),
                        entries.stream().filter(entry -> !entry.member().equals(changed.member())))
                .limit(MAX_ENTRIES)
                .toList());
    }
}
