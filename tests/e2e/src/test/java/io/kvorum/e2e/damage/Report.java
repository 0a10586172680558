package io.kvorum.e2e.damage;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The results of one set-up, written line by line so that an interrupted run keeps them. Not thread-safe. */
final class Report {
    enum Result {
        /** Started with all data, and did not need the file. */
        STARTED,
        /** Started with all data, and wrote or removed the file. */
        REPAIRED,
        REFUSED,
        UNDETECTABLE,
        FAILED
    }

    private final Path directory;
    private final Map<Result, Integer> counts = new EnumMap<>(Result.class);
    private final List<String> failures = new ArrayList<>();
    private int starts;

    Report(String name) throws IOException {
        directory = Lab.repository()
                .resolve(System.getProperty("damage.results", "tests/e2e/target/damage"))
                .resolve(name.toLowerCase(Locale.ROOT));
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("results.txt"), "");
    }

    /** Keeps the log of a start. The results that follow refer to it by number. */
    void addStart(List<Case> batch, String outcome, String log) throws IOException {
        starts++;
        String cases = batch.stream().map(Case::toString).collect(Collectors.joining("\n"));
        Files.writeString(directory.resolve("start-" + starts + ".log"), cases + "\n\n" + log);
        append("# start %d, %d files: %s".formatted(starts, batch.size(), outcome));
    }

    void add(Case tested, Result result, String detail) throws IOException {
        counts.merge(result, 1, Integer::sum);
        String line = "%s %s (start %d) %s".formatted(result, tested, starts, detail);
        append(line);
        if (result == Result.FAILED) {
            failures.add(line);
        }
    }

    /** Records a failed start whose cases pass in smaller batches: the failure is intermittent, or {@link Batches} lacks a dependency. */
    void addUnexplained(String problem) throws IOException {
        String line = "UNEXPLAINED (before start %d) %s".formatted(starts, problem);
        append(line);
        failures.add(line);
    }

    /** Writes and returns the counts. */
    String finish(long seed) throws IOException {
        int cases = counts.values().stream().mapToInt(Integer::intValue).sum();
        String summary = "%d cases in %d starts with seed %d: %s".formatted(cases, starts, seed, counts);
        append("# " + summary);
        return directory + ": " + summary;
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    private void append(String line) throws IOException {
        Files.writeString(
                directory.resolve("results.txt"),
                line.strip().replaceAll("[\\s\\p{Cntrl}]+", " ") + "\n",
                StandardOpenOption.APPEND);
    }
}
