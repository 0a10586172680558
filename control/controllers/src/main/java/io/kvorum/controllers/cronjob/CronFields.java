package io.kvorum.controllers.cronjob;

import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Rewrites the five fields of a schedule as lists of numbers, because the library rejects some valid ones, such as a step of 60 minutes. Pure. */
final class CronFields {
    private record Field(int min, int max, List<String> names) {}

    private static final List<Field> FIELDS = List.of(
            new Field(0, 59, List.of()),
            new Field(0, 23, List.of()),
            new Field(1, 31, List.of()),
            new Field(
                    1, 12, List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")),
            new Field(0, 6, List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat")));

    private CronFields() {}

    /** @throws IllegalArgumentException if the schedule is malformed */
    static String expand(String schedule) {
        String[] fields = schedule.split("\\s+", -1);
        if (fields.length != FIELDS.size()) {
            throw new IllegalArgumentException("expected exactly 5 fields, found " + fields.length);
        }
        return IntStream.range(0, fields.length)
                .mapToObj(index -> expand(fields[index], FIELDS.get(index)))
                .collect(Collectors.joining(" "));
    }

    /** A star stays one: a day must match both day fields if one is a star, and either of them otherwise. */
    private static String expand(String text, Field field) {
        NavigableSet<Integer> values = new TreeSet<>();
        for (String part : text.split(",", -1)) {
            if (part.isEmpty()) {
                continue;
            }
            String[] stepped = part.split("/", 2);
            String[] ends = stepped[0].split("-", 2);
            int step = stepped.length == 2 ? Integer.parseInt(stepped[1]) : 1;
            boolean isStar = ends[0].equals("*") || ends[0].equals("?");
            if (isStar && step == 1) {
                return "*";
            }
            int first = isStar ? field.min : value(ends[0], field);
            boolean isOpen = isStar || (ends.length == 1 && stepped.length == 2);
            int last = isOpen ? field.max : value(ends[ends.length - 1], field);
            if (step < 1 || first > last) {
                throw new IllegalArgumentException("invalid range " + part);
            }
            IntStream.rangeClosed(first, last)
                    .filter(value -> (value - first) % step == 0)
                    .forEach(values::add);
        }
        return values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static int value(String text, Field field) {
        int position = field.names.indexOf(text.toLowerCase(Locale.ROOT));
        int value = position < 0 ? Integer.parseInt(text) : field.min + position;
        if (value > field.max + 1) { // the library checks the exact range, and accepts 7 for Sunday in stored schedules
            throw new IllegalArgumentException("%s is above the maximum %d".formatted(text, field.max));
        }
        return value;
    }
}
