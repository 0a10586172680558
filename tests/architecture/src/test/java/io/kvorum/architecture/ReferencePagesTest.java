package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of ports, paths and metrics in docs/reference from the code, and fails when they are stale. Run it with
 * {@code -Dupdate=true} to rewrite them. Ports and paths are described on their pages; a new one gets an empty row to fill in.
 */
class ReferencePagesTest {
    private static final String DATA = "/var/lib/rancher/k3s";
    private static final String TABLE_START = "---|\n";

    private static final Pattern PORT = Pattern.compile("PORT = (\\d+);|-port\"[^;]{0,200}?\\b(644\\d)\\b");
    private static final Pattern ABSOLUTE_PATH =
            Pattern.compile("\"(/(?:etc/rancher|var/lib/(?:rancher|kubelet|cni)|run/k3s)[\\w/.-]*)\"");
    private static final Pattern SERVER_PATH = Pattern.compile(
            "(?:server(?:Folder|Directory)(?:\\(\\))?\\s*\\.resolve\\(\"|\\.resolve\\(\"server/)(db/[\\w.-]+|[\\w.-]+)");
    private static final Pattern METRIC = Pattern.compile(
            "(apiserver|container|etcd|grpc|k3s|kubelet|kubernetes|kvorum|machine|node|pod|prober|process|resource|scrape)_[a-z_]*[a-z]{2}");

    /** The endpoints of the metrics that each source directory declares. */
    private static final Map<String, String> ENDPOINTS = Map.of(
            "api/apiserver/", "API server",
            "api/etcd-server/", "etcd",
            "app/server/", "API server",
            "cluster/", "API server",
            "node/kubelet/", "kubelet");

    private static final List<TextFile> SOURCES = Repository.productSources();

    @Test
    void portsAreCurrent() throws IOException {
        List<String> ports = matches(PORT)
                .map(Integer::valueOf)
                .distinct()
                .sorted()
                .map(String::valueOf)
                .toList();

        assertThat(ports).contains("2379", "6443", "10250");
        assertDescribed("ports.md", ports);
    }

    @Test
    void pathsAreCurrent() throws IOException, ReflectiveOperationException {
        SortedSet<String> paths = matches(ABSOLUTE_PATH).collect(Collectors.toCollection(TreeSet::new));
        matches(SERVER_PATH).forEach(path -> paths.add(DATA + "/server/" + path));
        for (Method method : NodePaths.class.getMethods()) {
            if (method.getReturnType() == Path.class && method.getParameterCount() == 0) {
                paths.add(method.invoke(NodePaths.under(Path.of(DATA))).toString());
            }
        }

        assertThat(paths).contains(DATA + "/server/token", DATA + "/agent/images", "/etc/rancher/k3s/k3s.yaml");
        assertDescribed("paths.md", paths);
    }

    @Test
    void metricsAreCurrent() throws IOException {
        SortedMap<String, String> rows = new TreeMap<>();
        ENDPOINTS.forEach((directory, endpoint) -> SOURCES.stream()
                .filter(file -> file.path().startsWith(directory))
                .filter(file ->
                        file.path().endsWith("Readings.java") || file.text().matches("(?s).*(Metric|prometheus).*"))
                .forEach(file -> addMetrics(file.literals(), endpoint, rows)));

        assertThat(rows.keySet()).contains("etcd etcd_server_has_leader", "API server apiserver_request_total");
        assertTable("metrics.md", rows.values().stream());
    }

    /** The description of a metric is the literal after its name, if that is a sentence. */
    private static void addMetrics(List<String> literals, String endpoint, Map<String, String> rows) {
        for (int i = 0; i < literals.size(); i++) {
            String name = literals.get(i);
            String next = i + 1 < literals.size() ? literals.get(i + 1) : "";
            String help = next.matches("[A-Z1]\\S* .*") ? next : "";
            if (METRIC.matcher(name).matches() && (!help.isEmpty() || name.matches(".*_.*_.*"))) {
                rows.merge(
                        endpoint + " " + name,
                        "| `%s` | %s | %s |".formatted(name, endpoint, help),
                        (one, other) -> one.length() >= other.length() ? one : other);
            }
        }
    }

    private static Stream<String> matches(Pattern pattern) {
        return SOURCES.stream()
                .flatMap(file -> pattern.matcher(file.text()).results())
                .map(found -> found.group(1) == null ? found.group(2) : found.group(1));
    }

    private static void assertDescribed(String name, Collection<String> keys) throws IOException {
        List<String> known = Files.readAllLines(page(name));
        List<String> rows = keys.stream()
                .map("| `%s` |"::formatted)
                .map(start -> known.stream()
                        .filter(line -> line.startsWith(start))
                        .findFirst()
                        .orElse(start + " |"))
                .toList();

        assertTable(name, rows.stream());
        assertThat(rows).as("rows of %s need a description", name).noneMatch(row -> row.endsWith("` | |"));
    }

    /** The generated table is the last one, and ends the page. */
    private static void assertTable(String name, Stream<String> rows) throws IOException {
        String text = Files.readString(page(name));
        String expected = text.substring(0, text.lastIndexOf(TABLE_START) + TABLE_START.length())
                + rows.collect(Collectors.joining("\n", "", "\n"));
        Repository.assertCurrent(page(name), expected);
    }

    private static Path page(String name) {
        return Repository.ROOT.resolve("docs/reference").resolve(name);
    }
}
