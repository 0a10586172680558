package io.kvorum.membership.formation;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state that a new host broadcasts. A host is a candidate while it votes for itself.
 *
 * @param host a random ID, which is stored with the host's first vote
 * @param round increases when the host withdraws as a candidate
 * @param candidate the host that it votes for; empty for none
 * @param backup the time, in epoch seconds, of the backup that the host would restore; or {@link #NO_BACKUP} or {@link #UNDECIDED}
 */
public record Vote(String host, int round, String candidate, int candidateRound, long backup) {
    public static final long NO_BACKUP = 0;

    /** The host still looks into its targets, or may not restore what it has found. No cluster is created meanwhile. */
    public static final long UNDECIDED = Long.MAX_VALUE / 10;

    /** The first one should create the cluster. */
    static final Comparator<Vote> PRECEDENCE =
            Comparator.comparingLong(Vote::backup).reversed().thenComparing(Vote::host);

    private static final Pattern FORMAT =
            Pattern.compile("(\\p{XDigit}{1,32}),(\\d{1,9}),(\\p{XDigit}{0,32}),(\\d{1,9})(?:,(\\d{1,18}))?");

    /** @param random 32 hex digits */
    public static Vote first(String random, boolean isWitness) {
        // A witness must not have precedence, because it never becomes a candidate.
        return new Vote(isWitness ? "ffffffff" + random.substring(8) : random, 0, "", 0, NO_BACKUP);
    }

    static Optional<Vote> parse(String text) {
        return Optional.of(FORMAT.matcher(text))
                .filter(Matcher::matches)
                .map(found -> new Vote(
                        found.group(1),
                        Integer.parseInt(found.group(2)),
                        found.group(3),
                        Integer.parseInt(found.group(4)),
                        found.group(5) == null ? NO_BACKUP : Long.parseLong(found.group(5))));
    }

    String text() {
        return host + "," + round + "," + candidate + "," + candidateRound + (backup == NO_BACKUP ? "" : "," + backup);
    }

    Vote to(Vote other) {
        return new Vote(host, round, other.host, other.round, backup);
    }

    /** Ends the vote. A candidate thereby releases its voters. */
    Vote withdrawn() {
        return new Vote(host, isFor(this) ? round + 1 : round, "", 0, backup);
    }

    Vote with(long otherBackup) {
        return new Vote(host, round, candidate, candidateRound, otherBackup);
    }

    boolean isFor(Vote other) {
        return candidate.equals(other.host) && candidateRound == other.round;
    }
}
