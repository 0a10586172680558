package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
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
 * {@code -Dupdate=true} to rewrite them. Ports and paths are described on their pages; a new one gets an empty cell to fill in.
 */
class ReferencePagesTest {
    private static final String DATA = NodeFile.DEFAULT_DATA_DIRECTORY;
    private static final String TABLE_START = "---|\n";

    private static final Pattern PORT = Pattern.compile("PORT = (\\d+);|-port\"[^;]{0,200}?\\b(644\\d)\\b");
    private static final Pattern ABSOLUTE_PATH =
            Pattern.compile("\"(/(?:etc/rancher|var/lib/(?:rancher|kubelet|cni)|run/k3s)[\\w/.-]*)\"");
    private static final Pattern SERVER_PATH = Pattern.compile(
            "(?:server(?:Folder|Directory)(?:\\(\\))?\\s*\\.resolve\\(\"|\\.resolve\\(\"server/)(db/[\\w.-]+|[\\w.-]+)");
    private static final Pattern AGENT_PATH = Pattern.compile(
            "(?:agent(?:Directory)?(?:\\(\\))?\\s*\\.resolve\\(\"|\"agent/)(etc/[\\w.-]+(?=\")|(?!etc/|client-|serving-)[\\w.-]+)");
    private static final Pattern METRICS_CODE = Pattern.compile("Metric|[Pp]rometheus");
    private static final Pattern METRIC = Pattern.compile(
            "(aggregator|apiserver|authentication|authorization|container|etcd|grpc|k3s|kubelet|kubeproxy|kubernetes|kvorum"
                    + "|leader|machine|node|pod|prober|process|resource|rest|scheduler|scrape|storage|volume|workqueue)_[a-z0-9_]*[a-z]{2}");

    /** The endpoints of the metrics that each source directory declares. */
    private static final Map<String, String> ENDPOINTS = Map.of(
            "api/apiserver/", "control plane",
            "api/etcd-server/", "etcd",
            "api/registry/", "control plane",
            "app/", "control plane",
            "client/", "control plane",
            "cluster/", "control plane",
            "control/", "control plane",
            "node/", "kubelet");

    private static final List<TextFile> SOURCES = Repository.productSources();

    @Test
    void portReferenceIsUpToDate() throws IOException {
        List<String> ports = matches(PORT)
                .map(Integer::valueOf)
                .distinct()
                .sorted()
                .map("| `%s` |"::formatted)
                .toList();

        assertThat(ports).contains("| `2379` |", "| `6443` |", "| `10250` |");
        assertDescribed("ports.md", ports);
    }

    @Test
    void pathReferenceIsUpToDate() throws IOException {
        assertDescribed(
                "paths.md",
                Stream.of(NodeFile.values())
                        .sorted(Comparator.comparing(file -> file.path().toString()))
                        .map(ReferencePagesTest::pathCells)
                        .toList());
    }

    private static String pathCells(NodeFile file) {
        return Stream.of(file.owner(), file.protection(), file.whenMissing(), file.whenFull())
                .map(value -> value.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .collect(Collectors.joining(" | ", "| `%s` | ".formatted(file.path()), " |"));
    }

    @Test
    void everyPathInTheCodeHasARowInTheTable() throws ReflectiveOperationException {
        SortedSet<String> paths = matches(ABSOLUTE_PATH).collect(Collectors.toCollection(TreeSet::new));
        matches(SERVER_PATH).forEach(path -> paths.add(DATA + "/server/" + path));
        matches(AGENT_PATH).forEach(path -> paths.add(DATA + "/agent/" + path));
        for (Method method : NodePaths.class.getMethods()) {
            if (method.getReturnType() == Path.class && method.getParameterCount() == 0) {
                paths.add(method.invoke(NodePaths.under(Path.of(DATA))).toString());
            }
        }

        assertThat(paths).contains(DATA + "/server/token", DATA + "/agent/images");
        Stream.of(NodeFile.values()).forEach(file -> paths.remove(file.path().toString()));
        assertThat(paths).as("paths that need a row in NodeFile").isEmpty();
    }

    @Test
    void metricReferenceIsUpToDate() throws IOException {
        SortedMap<String, String> rows = new TreeMap<>();
        ENDPOINTS.forEach((directory, endpoint) -> SOURCES.stream()
                .filter(file -> file.path().startsWith(directory))
                .filter(file -> METRICS_CODE.matcher(file.text()).find())
                .forEach(file -> addMetrics(file.literals(), endpoint, rows)));

        assertThat(mixinMetrics())
                .isNotEmpty()
                .filteredOn(metric -> !rows.containsKey(metric))
                .as("metrics of the mixins that no source declares")
                .isEmpty();
        assertTable("metrics.md", rows.values().stream());
    }

    /** A metric is declared by its name and, in the next literal, a sentence that describes it. */
    private static void addMetrics(List<String> literals, String declaredFor, Map<String, String> rows) {
        for (int i = 0; i + 1 < literals.size(); i++) {
            String name = literals.get(i);
            String help = literals.get(i + 1);
            if (METRIC.matcher(name).matches() && help.matches("[A-Z1]\\S* .*")) {
                String endpoint = name.startsWith("kubeproxy_") ? "service proxy" : declaredFor;
                rows.merge(
                        endpoint + " " + name,
                        "| `%s` | %s | %s |".formatted(name, endpoint, help),
                        (one, other) -> one.length() >= other.length() ? one : other);
            }
        }
    }

    /** The endpoint and name of each metric that Kvorum serves for the public mixins, except those that several components share. */
    private static List<String> mixinMetrics() throws IOException {
        return Files.readAllLines(Repository.ROOT.resolve("tests/monitoring/mixin-metrics.txt")).stream()
                .filter(line -> line.matches("\\S+ +(?!process_|rest_|kubernetes_)\\w+ +(expected|on-event .+)"))
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" +", 3))
                .map(columns ->
                        endpointOfJob(columns[0]) + " " + columns[1].replaceFirst("(?<=_seconds)_(bucket|count)$", ""))
                .toList();
    }

    private static String endpointOfJob(String job) {
        return switch (job) {
            case "etcd" -> "etcd";
            case "kubelet", "cadvisor" -> "kubelet";
            case "kube-proxy" -> "service proxy";
            default -> "control plane";
        };
    }

    private static Stream<String> matches(Pattern pattern) {
        return SOURCES.stream()
                .flatMap(file -> pattern.matcher(file.text()).results())
                .map(found -> found.group(1) == null ? found.group(2) : found.group(1));
    }

    /** @param generated the first cells of each row. The page has the other cells, in the row with the same first cell. */
    private static void assertDescribed(String name, Collection<String> generated) throws IOException {
        List<String> known = Files.readAllLines(page(name));
        List<String> rows = generated.stream()
                .map(start -> start + description(start, known))
                .toList();

        assertTable(name, rows.stream());
        assertThat(rows).as("rows of %s need a description", name).noneMatch(row -> row.endsWith(" | |"));
    }

    private static String description(String start, List<String> known) {
        String firstCell = start.substring(0, start.indexOf("` |"));
        int separators = start.split("\\|", -1).length - 1;
        return known.stream()
                .filter(line -> line.startsWith(firstCell + "` |"))
                .map(line -> line.split("\\|", separators + 1)[separators])
                .findFirst()
                .orElse(" |");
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
