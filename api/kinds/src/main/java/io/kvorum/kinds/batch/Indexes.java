package io.kvorum.kinds.batch;

import io.kvorum.apimachinery.validation.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * A list of completion indexes such as {@code 1,3-5}.
 *
 * @param problem why the text is malformed; empty if it is well-formed
 */
record Indexes(List<Interval> intervals, String problem) {
    private static final Pattern NUMBER = Pattern.compile("\\+?[0-9]{1,18}");

    /** Includes both ends. */
    record Interval(long first, long last) {}

    static Indexes parse(String text, long completions) {
        List<Interval> intervals = new ArrayList<>();
        long previous = -1;
        for (String fragment : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] ends = fragment.split("-", -1);
            if (ends.length > 2) {
                return malformed(
                        "the fragment \"%s\" violates the requirement that an index interval can have at most two parts separated by '-'"
                                .formatted(fragment));
            }
            for (String end : ends) {
                if (!NUMBER.matcher(end).matches()) {
                    return malformed("cannot convert string to integer for index: \"%s\"".formatted(end));
                }
                long index = Long.parseLong(end);
                if (index >= completions) {
                    return malformed("too large index: \"%s\"".formatted(end));
                }
                if (index <= previous) {
                    return malformed("non-increasing order, previous: %d, current: %d".formatted(previous, index));
                }
                previous = index;
            }
            intervals.add(new Interval(Long.parseLong(ends[0]), previous));
        }
        return new Indexes(List.copyOf(intervals), "");
    }

    private static Indexes malformed(String problem) {
        return new Indexes(List.of(), problem);
    }

    /** Parses a field and reports it if it is malformed. */
    static Indexes check(Field holder, String name, long completions) {
        Indexes indexes = parse(holder.get(name).text(), completions);
        if (!indexes.problem.isEmpty()) {
            holder.get(name).invalid("error parsing %s: %s".formatted(name, indexes.problem));
        }
        return indexes;
    }

    long count() {
        return intervals.stream().mapToLong(each -> each.last - each.first + 1).sum();
    }

    /** Returns the lowest index that is in both lists. */
    OptionalLong overlap(Indexes other) {
        int mine = 0;
        int theirs = 0;
        while (mine < intervals.size() && theirs < other.intervals.size()) {
            Interval one = intervals.get(mine);
            Interval two = other.intervals.get(theirs);
            if (one.last < two.first) {
                mine++;
            } else if (two.last < one.first) {
                theirs++;
            } else {
                return OptionalLong.of(Math.max(one.first, two.first));
            }
        }
        return OptionalLong.empty();
    }
}
