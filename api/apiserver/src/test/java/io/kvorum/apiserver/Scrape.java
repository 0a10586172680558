package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** The samples of one response of {@code /metrics}. */
record Scrape(List<String> samples) {
    static Scrape of(RunningServer server) throws Exception {
        return new Scrape(server.admin()
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList());
    }

    /** @param labels such as {@code verb=GET} */
    List<String> series(String name, String... labels) {
        return samples.stream()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .filter(line -> Arrays.stream(labels)
                        .map(label -> label.replace("=", "=\"") + "\"")
                        .allMatch(label -> line.contains("{" + label) || line.contains("," + label)))
                .toList();
    }

    double sum(String name, String... labels) {
        return series(name, labels).stream()
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    /** Scrapes until the series have the sum, because a request is recorded after its response is sent. */
    static Scrape await(RunningServer server, double sum, String name, String... labels) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        Scrape scrape = of(server);
        while (scrape.sum(name, labels) != sum && System.nanoTime() - deadline < 0) {
            scrape = of(server);
        }
        assertThat(scrape.sum(name, labels)).as("%s", scrape.series(name)).isEqualTo(sum);
        return scrape;
    }
}
