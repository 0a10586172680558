package io.kvorum.e2e.ha;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Measurements, as a Markdown table and as JSON. Not thread-safe. */
final class ResultTable {
    private static final long SECOND = 1000;

    /** The samples of one measurement. */
    private record Line(String what, List<Long> millis) {
        long median() {
            List<Long> sorted = millis.stream().sorted().toList();
            int middle = sorted.size() / 2;
            return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
        }

        String row() {
            return "| %s | %s | %s - %s | %d |%n"
                    .formatted(
                            what,
                            text(median()),
                            text(millis.stream().min(Long::compare).orElseThrow()),
                            text(millis.stream().max(Long::compare).orElseThrow()),
                            millis.size());
        }

        String json() {
            return "    {\"what\": \"%s\", \"medianMillis\": %d, \"millis\": %s}".formatted(what, median(), millis);
        }
    }

    private final Map<String, Line> lines = new LinkedHashMap<>();
    private final List<String> remarks = new ArrayList<>();
    private final Instant begun;
    private final String loadBefore = load();
    private int asked;
    private int answered;
    private int due;
    private int warned;

    ResultTable(InstantSource clock) {
        this.begun = clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    private static String text(long millis) {
        return millis < SECOND ? millis + " ms" : String.format(Locale.ROOT, "%.1f s", (double) millis / SECOND);
    }

    void add(String what, Duration found) {
        lines.computeIfAbsent(what, absent -> new Line(what, new ArrayList<>()))
                .millis()
                .add(found.toMillis());
        System.out.printf("%s: %d ms%n", what, found.toMillis());
    }

    /** Records a read from a server without quorum. All such reads must succeed. */
    void addLoneRead(boolean isAnswered) {
        asked++;
        answered += isAnswered ? 1 : 0;
    }

    /** Records whether a server that had detected the loss of quorum sent a Warning. */
    void addWarning(boolean isWarned) {
        due++;
        warned += isWarned ? 1 : 0;
    }

    void remark(String sentence) {
        remarks.add(sentence);
    }

    /** Writes {@code NAME.md} and {@code NAME.json}. */
    void write(Path directory, String name) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve(name + ".md"), markdown());
        Files.writeString(directory.resolve(name + ".json"), json());
    }

    private String markdown() {
        var page = new StringBuilder("# High availability benchmark\n\n");
        surroundings().forEach((name, value) -> page.append("- %s: %s%n".formatted(name, value)));
        page.append("\n");
        remarks.forEach(sentence -> page.append(sentence).append("\n"));
        page.append("\n| event | median | range | samples |\n|---|---|---|---|\n");
        lines.values().forEach(line -> page.append(line.row()));
        if (asked > 0) {
            page.append("| successful reads from the survivor without a quorum | %d of %d | | |%n"
                    .formatted(answered, asked));
            page.append("| reads with a `Warning` header after it detects the loss | %d of %d | | |%n"
                    .formatted(warned, due));
        }
        return page.toString();
    }

    private Map<String, String> surroundings() {
        Map<String, String> found = new LinkedHashMap<>();
        found.put("date", begun.toString());
        found.put("commit", commit());
        found.put("CPUs", Integer.toString(Runtime.getRuntime().availableProcessors()));
        found.put("kernel", System.getProperty("os.version"));
        found.put("JDK", Runtime.version().toString());
        found.put("load average before, after", loadBefore + ", " + load());
        return found;
    }

    private static String commit() {
        Shell.Outcome outcome = new Shell()
                .run(
                        Duration.ofSeconds(10),
                        List.of("git", "-C", Lab.repository().toString(), "rev-parse", "--short", "HEAD"));
        return outcome.exitCode() == 0 ? outcome.out().strip() : "unknown";
    }

    private static String load() {
        try {
            return Files.readString(Path.of("/proc/loadavg")).split(" ")[0];
        } catch (IOException e) {
            return "unknown";
        }
    }

    private String json() {
        var members = new ArrayList<String>();
        surroundings().forEach((name, value) -> members.add("  \"%s\": \"%s\"".formatted(name, value)));
        members.add("  \"loneReads\": {\"asked\": %d, \"answered\": %d, \"warningsDue\": %d, \"warned\": %d}"
                .formatted(asked, answered, due, warned));
        members.add("  \"lines\": [\n%s\n  ]"
                .formatted(String.join(
                        ",\n", lines.values().stream().map(Line::json).toList())));
        return "{\n" + String.join(",\n", members) + "\n}\n";
    }
}
