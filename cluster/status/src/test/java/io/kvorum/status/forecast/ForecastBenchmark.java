package io.kvorum.status.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.Json;
import io.kvorum.status.workload.Availability;
import io.kvorum.status.workload.ObjectSource;
import io.kvorum.status.workload.Replicas;
import io.kvorum.status.workload.WorkloadObjects;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Measures the CPU time of the forecast for 350 nodes with 30 pods each, during an hour in which the cluster changes all the time. */
class ForecastBenchmark {
    private static final int NODES = 350;
    private static final int PODS = 30 * NODES;
    private static final int COPIES = 3;

    private final TestSite site = new TestSite();

    /** With 30 millicores for each pod, a node has room for three more. */
    @ParameterizedTest
    @CsvSource({"5, 10", "1, 10", "1, 30"})
    void theForecastUsesLessThanOnePercentOfACore(int replicas, int millicores) throws Exception {
        create(replicas, millicores);
        Callable<WorkloadObjects> objects = WorkloadObjects.reader(new Summaries());
        var coverage = new Coverage();
        var budget = new CpuBudget(Duration.ZERO);
        Forecast forecast = Forecast.NONE;
        List<Duration> runs = new ArrayList<>();
        Duration now = Duration.ZERO;
        while (now.toHours() < 1) {
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            List<Replicas> workloads = new Availability(objects.call(), Set.of(), Set.of(), Instant.EPOCH).replicas();
            assertThat(workloads.size()).isEqualTo(site.workloads.size());
            forecast = Forecast.of(Json.of(coverage.next(forecast, site.workloads, site.risks(), true, now)
                    .data()));
            runs.add(Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before));
            now = budget.spend(runs.getLast(), now.plus(runs.getLast()));
        }

        double percent = 100.0 * runs.stream().mapToLong(Duration::toNanos).sum() / now.toNanos();
        System.out.printf(
                "| %d | %d%% | %d ms | %d ms | %d s | %.2f%% |%n",
                site.workloads.size(),
                millicores * PODS / NODES / 10,
                runs.getFirst().toMillis(),
                runs.stream().sorted().toList().get(runs.size() / 2).toMillis(),
                now.toSeconds() / runs.size(),
                percent);
        assertThat(forecast.surviving()).hasSameSizeAs(site.workloads);
        assertThat(percent).isLessThan(1);
    }

    /** Each workload has its own image, which is on its nodes and on the next three. */
    private void create(int replicas, int millicores) {
        List<List<String>> images = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            site.node("n" + i);
            images.add(new ArrayList<>());
        }
        for (int first = 0; first < PODS; first += replicas) {
            String name = "app" + first;
            String[] hosts = IntStream.range(first, first + replicas)
                    .mapToObj(i -> "n" + i % NODES)
                    .toArray(String[]::new);
            site.workload("ReplicaSet", name, millicores, "", hosts);
            IntStream.range(first, first + replicas + COPIES)
                    .forEach(i -> images.get(i % NODES).add(name));
        }
        IntStream.range(0, NODES).forEach(i -> site.images("n" + i, false, images.get(i)));
    }

    /** Decodes each object once, as the server does for the status anyway. */
    private final class Summaries implements ObjectSource {
        @Override
        public <T> Callable<List<T>> summaries(
                String group, String resource, String namespace, Function<JsonNode, T> summarizer) {
            List<?> objects = switch (resource) {
                case "nodes" -> List.copyOf(site.nodes.values());
                case "pods" -> site.pods;
                case "replicasets" ->
                    site.workloads.stream()
                            .map(workload -> Map.of(
                                    "metadata",
                                    Map.of("namespace", "shop", "name", workload.id(), "uid", workload.id())))
                            .toList();
                default -> List.of();
            };
            List<T> summaries = objects.stream().map(Json::of).map(summarizer).toList();
            return () -> summaries;
        }
    }
}
