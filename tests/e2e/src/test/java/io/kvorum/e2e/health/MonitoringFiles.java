package io.kvorum.e2e.health;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the files in dist/monitoring and tests/monitoring. Stateless. */
final class MonitoringFiles {
    static final Path SHIPPED = Lab.repository().resolve("dist/monitoring");
    static final Path TESTS = Lab.repository().resolve("tests/monitoring");

    /** A row of mixin-metrics.txt. */
    record MixinMetric(String job, String name, String state) {}

    private MonitoringFiles() {}

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first group of each match in a file. */
    static List<String> find(Path file, String regex) {
        return Pattern.compile(regex)
                .matcher(read(file))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** The dashboard's queries, with values in place of Grafana's variables. */
    static List<String> dashboardQueries() {
        return JsonMapper.shared().readTree(read(SHIPPED.resolve("dashboard.json"))).findValues("expr").stream()
                .map(JsonNode::asString)
                .map(query -> query.replace("$cluster", ".*").replace("$__rate_interval", "5m"))
                .toList();
    }

    static List<MixinMetric> mixinMetrics() {
        return read(TESTS.resolve("mixin-metrics.txt"))
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +", 4))
                .map(columns -> new MixinMetric(columns[0], columns[1], columns[2]))
                .toList();
    }
}
