package io.kvorum.simulation;

/** A deliberate bug in a member, to prove that the invariants detect it. */
enum Mutant {
    /** No bug. */
    NONE,
    /** The log reports a sync that it did not do. */
    DROPS_A_SYNC,
    /** The applied index survives a crash, the last changes do not. */
    FORGETS_WHAT_IT_APPLIED,
    /** The log is truncated up to the applied index, although the state is not on disk yet. */
    CUTS_THE_LOG_TOO_EARLY,
    /** A committed entry is applied twice. */
    APPLIES_TWICE,
    /** One member skips a committed entry. */
    SKIPS_AN_ENTRY,
    /** Reads skip the leader's read barrier. */
    READS_STALE,
    /** The leader's lease clock runs too fast. */
    EXPIRES_EARLY,
    /** A watch drops an event. */
    LOSES_AN_EVENT,
    /** A resumed watch starts one revision too late. */
    RESUMES_TOO_LATE,
    /** Writes of a deposed leader succeed. */
    IGNORES_THE_FENCE
}
