package io.kvorum.raft;

/** This member was removed from its cluster. Its log and state are stale and receive no more updates. */
public final class MemberRemoved extends RuntimeException {
    public MemberRemoved(MemberId member) {
        super("member %s was removed from its cluster and no longer serves requests".formatted(member));
    }
}
