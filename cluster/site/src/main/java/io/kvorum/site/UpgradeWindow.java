package io.kvorum.site;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The local times at which a scheduled upgrade may begin, such as {@code Mon-Fri 02:00-04:00}. It may span midnight. Immutable. */
public record UpgradeWindow(Set<DayOfWeek> days, LocalTime start, Duration length) {
    private static final Pattern FORMAT =
            Pattern.compile("(?:(\\S+) +)?([01]?\\d|2[0-3]):([0-5]\\d)-([01]?\\d|2[0-4]):([0-5]\\d)");

    /** @throws IllegalArgumentException if the text has another format */
    public static UpgradeWindow parse(String text) {
        Matcher found = FORMAT.matcher(text.strip());
        if (!found.matches()) {
            throw new IllegalArgumentException(text);
        }
        int from = Integer.parseInt(found.group(2)) * 60 + Integer.parseInt(found.group(3));
        int to = Integer.parseInt(found.group(4)) * 60 + Integer.parseInt(found.group(5));
        return new UpgradeWindow(
                days(Objects.requireNonNullElse(found.group(1), "Mon-Sun")),
                LocalTime.MIDNIGHT.plusMinutes(from),
                Duration.ofMinutes(Math.floorMod(to - from - 1, 24 * 60) + 1));
    }

    private static Set<DayOfWeek> days(String text) {
        Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
        for (String range : text.split(",", -1)) {
            List<String> ends = List.of(range.split("-", 2));
            DayOfWeek last = day(ends.getLast());
            for (DayOfWeek day = day(ends.getFirst()); day != last; day = day.plus(1)) {
                days.add(day);
            }
            days.add(last);
        }
        return days;
    }

    private static DayOfWeek day(String name) {
        return Stream.of(DayOfWeek.values())
                .filter(day -> day.name().substring(0, 3).equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name));
    }

    /** Returns the time since the window has opened; empty if it is closed. */
    Optional<Duration> openFor(LocalDateTime now) {
        LocalDateTime opened = now.toLocalDate()
                .minusDays(now.toLocalTime().isBefore(start) ? 1 : 0)
                .atTime(start);
        return Optional.of(Duration.between(opened, now))
                .filter(time -> days.contains(opened.getDayOfWeek()) && time.compareTo(length) < 0);
    }

    /** Returns the time after the opening at which a cluster first checks its channel, so that a fleet's downloads are spread. */
    Duration delayOf(String clusterId) {
        return Duration.ofMinutes(Math.floorMod(clusterId.hashCode(), Math.clamp(length.toMinutes() / 3, 1, 60)));
    }
}
