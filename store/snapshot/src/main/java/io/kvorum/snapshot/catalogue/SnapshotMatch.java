package io.kvorum.snapshot.catalogue;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The result of looking up a snapshot by a name, part of a name, or a date. */
public sealed interface SnapshotMatch<S extends NamedSnapshot> {
    /**
     * A snapshot was found.
     *
     * @param isExact whether the name matches exactly; otherwise it is the newest match
     */
    record Found<S extends NamedSnapshot>(S snapshot, boolean isExact) implements SnapshotMatch<S> {}

    /**
     * No snapshot was selected.
     *
     * @param candidates the available snapshots, newest first
     */
    record Missing<S extends NamedSnapshot>(List<S> candidates) implements SnapshotMatch<S> {
        public Missing {
            candidates = List.copyOf(candidates);
        }
    }

    Pattern DATED = Pattern.compile("(.*?)-?(\\d{4}-\\d{2}-\\d{2})");

    /**
     * Selects the snapshot with that name, or else the newest with that prefix. Otherwise, if the text ends in a date such as {@code
     * 2026-02-09}, selects the newest of that day whose name starts with the text before the date.
     *
     * @param zone the time zone of the date
     */
    static <S extends NamedSnapshot> SnapshotMatch<S> of(String text, List<S> all, ZoneId zone) {
        return of(text, all, zone, NamedSnapshot::data);
    }

    /** @param versions looks up the data of a match, by which the newest is determined */
    static <S extends NamedSnapshot> SnapshotMatch<S> of(
            String text, List<S> all, ZoneId zone, Function<S, Optional<DataVersion>> versions) {
        for (S each : all) {
            if (each.name().text().equals(text)) {
                return new Found<>(each, true);
            }
        }
        Comparator<S> byTime = Comparator.comparing(NamedSnapshot::createdAt);
        List<S> matches = all.stream()
                .filter(each -> !text.isEmpty() && each.name().text().startsWith(text))
                .toList();
        if (matches.isEmpty()) {
            matches = all.stream().filter(each -> isOfDay(text, each, zone)).toList();
        }
        Optional<S> newest = SnapshotSelection.newest(matches, versions);
        return newest.<SnapshotMatch<S>>map(each -> new Found<>(each, false))
                .orElseGet(() ->
                        new Missing<>(all.stream().sorted(byTime.reversed()).toList()));
    }

    private static boolean isOfDay(String text, NamedSnapshot snapshot, ZoneId zone) {
        Matcher dated = DATED.matcher(text);
        if (!dated.matches() || !snapshot.name().text().startsWith(dated.group(1))) {
            return false;
        }
        try {
            return LocalDate.ofInstant(snapshot.createdAt(), zone).equals(LocalDate.parse(dated.group(2)));
        } catch (DateTimeException e) {
            return false;
        }
    }
}
