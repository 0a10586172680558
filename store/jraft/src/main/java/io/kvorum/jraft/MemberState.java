package io.kvorum.jraft;

/** The lifecycle state of a {@link RunningMember}, whose class comment lists the transitions. */
sealed interface MemberState {
    /** JRaft's node is being initialized. Requests of peers are rejected. */
    record Starting() implements MemberState {}

    record Running() implements MemberState {}

    /** The log storage or the state machine has failed. The first reason is kept. */
    record Failed(String reason) implements MemberState {}

    /** The cluster has removed this member. */
    record Removed(String reason) implements MemberState {}

    /** The member is stopping or has stopped. */
    record Closed() implements MemberState {}

    default boolean canBecome(MemberState next) {
        return switch (next) {
            case Starting _ -> false;
            case Running _ -> this instanceof Starting;
            case Failed _ -> this instanceof Starting || this instanceof Running;
            case Removed _ -> this instanceof Running || this instanceof Failed;
            case Closed _ -> !(this instanceof Closed);
        };
    }
}
