package io.kvorum.membership.formation;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state that a new host broadcasts. A host is a candidate while it votes for itself.
 *
 * @param host a random ID, which is stored with the host's first vote
 * @param round increases when the host withdraws as a candidate
 * @param candidate the host that it votes for; empty for none
 */
record Vote(String host, int round, String candidate, int candidateRound) {
    private static final Pattern FORMAT =
            Pattern.compile("(\\p{XDigit}{1,32}),(\\d{1,9}),(\\p{XDigit}{0,32}),(\\d{1,9})");

    static Vote none(String host, int round) {
        return new Vote(host, round, "", 0);
    }

    static Optional<Vote> parse(String text) {
        return Optional.of(FORMAT.matcher(text))
                .filter(Matcher::matches)
                .map(found -> new Vote(
                        found.group(1),
                        Integer.parseInt(found.group(2)),
                        found.group(3),
                        Integer.parseInt(found.group(4))));
    }

    String text() {
        return host + "," + round + "," + candidate + "," + candidateRound;
    }

    Vote to(Vote other) {
        return new Vote(host, round, other.host, other.round);
    }

    boolean isFor(Vote other) {
        return candidate.equals(other.host) && candidateRound == other.round;
    }
}
