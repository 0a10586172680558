package io.kvorum.nodestate.replaced;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The latest subjects whose kept data was erased before its time, for the status. Thread-safe; concurrent writers may lose a line. */
record EarlyErasures(ReplacedData store) {
    private static final int MAX_LINES = 20;

    void add(String subject) {
        String line = store.clock().instant().getEpochSecond() + " " + subject.replaceAll("\\s", "_");
        record().write(Stream.concat(Stream.of(line), lines().filter(each -> !each.endsWith(" " + subject)))
                .limit(MAX_LINES)
                .collect(Collectors.joining("\n")));
    }

    /** Returns the subjects of the last seven days, the latest first. */
    List<String> subjects() {
        return lines().map(line -> line.split(" ", 2)[1]).toList();
    }

    private Stream<String> lines() {
        Instant now = store.clock().instant();
        return (record().exists() ? record().read().orElse("") : "")
                .lines()
                .filter(line -> line.matches("\\d{1,12} .+"))
                .filter(line -> Duration.between(Instant.ofEpochSecond(Long.parseLong(line.split(" ", 2)[0])), now)
                                .abs()
                                .toHours()
                        < ReplacedData.HOURS);
    }

    private NodeRecord record() {
        return NodeRecord.in(store.dataDirectory(), NodeFile.REPLACED_EARLY);
    }
}
