package io.kvorum.e2e.health;

import static io.kvorum.e2e.health.MonitoringFiles.SHIPPED;
import static io.kvorum.e2e.health.MonitoringFiles.TESTS;
import static io.kvorum.e2e.health.MonitoringFiles.find;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Checks the alert rules, the sample configuration and the dashboard's queries with promtool, and against the manual. */
class MonitoringFilesTest {
    private static final Path RULES = SHIPPED.resolve("alerts.yaml");
    private static final Path RULE_TESTS = TESTS.resolve("alerts-test.yaml");
    private static final Path MANUAL = Lab.repository().resolve("docs/reference/monitoring.md");
    private static final List<String> ALERTS = find(RULES, "- alert: (\\w+)");

    @Test
    void rulesAndSampleConfigurationAreValid() {
        assertThat(promtool(RULES, "check", "rules", "--lint-fatal")).contains("SUCCESS");
        assertThat(promtool(SHIPPED.resolve("prometheus.yaml"), "check", "config", "--syntax-only"))
                .contains("SUCCESS");
    }

    @Test
    void everyAlertFiresInAUnitTest() {
        assertThat(promtool(RULE_TESTS, "test", "rules")).contains("SUCCESS");
        assertThat(find(RULE_TESTS, "alertname: (\\w+)\\s+exp_alerts:")).hasSameElementsAs(ALERTS);
    }

    @Test
    void dashboardQueriesAreValid(@TempDir Path directory) throws IOException {
        List<Map<String, String>> rules = MonitoringFiles.dashboardQueries().stream()
                .map(query -> Map.of("record", "query", "expr", query))
                .toList();
        Path file = Files.writeString(
                directory.resolve("queries.json"),
                JsonMapper.shared()
                        .writeValueAsString(Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules)))));

        assertThat(rules).isNotEmpty();
        assertThat(promtool(file, "check", "rules", "--lint=none")).contains(rules.size() + " rules found");
    }

    @Test
    void everyAlertLinksToASectionOfTheManual() {
        List<String> links = find(RULES, "runbook_url: (\\S+)");

        assertThat(links).hasSameSizeAs(ALERTS).allSatisfy(link -> {
            String[] pageAndAnchor = link.split("#", 2);
            assertThat(anchors(Lab.repository().resolve(pageAndAnchor[0]))).contains(pageAndAnchor[1]);
        });
    }

    @Test
    void manualListsEveryAlert() {
        assertThat(find(MANUAL, "(?m)^\\| `(Kvorum\\w+)`")).containsExactlyElementsOf(ALERTS);
    }

    private static List<String> anchors(Path page) {
        return find(page, "(?m)^#+ (.+)").stream()
                .map(title -> title.toLowerCase(Locale.ROOT).replace(' ', '-'))
                .toList();
    }

    private static String promtool(Path file, String... arguments) {
        assumeTrue(Shell.has("promtool"), "promtool is not installed (./check --full provides it)");
        List<String> command = Stream.of(List.of("promtool"), List.of(arguments), List.of(file.toString()))
                .flatMap(List::stream)
                .toList();
        return new Shell().run(Duration.ofMinutes(1), command).expectSuccess();
    }
}
