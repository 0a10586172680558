package io.kvorum.kubelet.linux;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the lines of {@code /proc/self/mountinfo}. Pure. */
final class MountTable {
    /** The octal escapes of space, tab, line feed and backslash. */
    private static final Pattern ESCAPED = Pattern.compile("\\\\([0-7]{3})");

    private static final int MOUNT_POINT = 4;

    private MountTable() {}

    /** The mount points at or under a directory, outer ones first. */
    static List<Path> below(String table, Path directory) {
        return table.lines()
                .filter(line -> line.contains(directory.toString()) || line.indexOf('\\') >= 0)
                .map(line -> line.split(" ", MOUNT_POINT + 2))
                .filter(fields -> fields.length > MOUNT_POINT + 1)
                .map(fields -> plain(fields[MOUNT_POINT]))
                // Filter first, because other names may not be valid paths.
                .filter(point -> point.startsWith(directory.toString()))
                .map(Path::of)
                .filter(point -> point.startsWith(directory))
                .sorted(Comparator.comparingInt(Path::getNameCount))
                .toList();
    }

    private static String plain(String escaped) {
        return ESCAPED.matcher(escaped)
                .replaceAll(match -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(match.group(1), 8))));
    }
}
