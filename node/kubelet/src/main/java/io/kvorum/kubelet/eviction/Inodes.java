package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.network.Command;
import io.kvorum.network.CommandFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Counts the inodes of file systems with {@code stat}, because Java has no API for it. Stateless. */
final class Inodes {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final Level UNKNOWN = new Level(0, 0);

    private Inodes() {}

    /**
     * Returns the available and total inodes for each directory, in the order of the directories. The level is unknown for file systems
     * without a fixed number of inodes.
     */
    static List<Level> of(List<Path> directories) {
        List<String> words = new ArrayList<>(List.of("stat", "-f", "-c", "%d %c"));
        directories.forEach(directory -> words.add(directory.toString()));
        try {
            return parse(new Command(words, "", DEADLINE).runOrThrow(), directories.size());
        } catch (CommandFailed unknown) {
            return Collections.nCopies(directories.size(), UNKNOWN);
        }
    }

    static List<Level> parse(String output, int expected) {
        try {
            List<Level> levels = output.lines()
                    .map(line -> line.split(" "))
                    .map(pair -> new Level(Long.parseLong(pair[0]), Long.parseLong(pair[1])))
                    .toList();
            return levels.size() == expected ? levels : Collections.nCopies(expected, UNKNOWN);
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException malformed) {
            return Collections.nCopies(expected, UNKNOWN);
        }
    }
}
