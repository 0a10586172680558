package io.kvorum.e2e.power;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Cuts the power during operations, on disks that lose unsynced data. No acknowledged write may be lost, and no repair may be needed.
 * docs/developing/power-cuts.md describes the properties and the results file.
 */
@Tag("power")
class PowerCutTest {
    private static final Path RESULTS = Lab.repository().resolve("tests/e2e/target/power-cuts.tsv");

    @RegisterExtension
    final Lab lab = new Lab("power", "10.169.0", 2).withLoopDisks();

    private final long seed = Long.getLong("test.seed", new Random().nextInt(Integer.MAX_VALUE));
    private final List<String> failures = new ArrayList<>();

    private interface Round {
        void run(Operations operations) throws IOException, InterruptedException;
    }

    private record Scenario(String name, Round round) {}

    @Test
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void noAcknowledgedWriteIsLostAndNoRepairIsNeeded() throws IOException, InterruptedException {
        Pattern selected = Pattern.compile(System.getProperty("power.operations", ""));
        List<Scenario> scenarios = scenarios().stream()
                .filter(each -> selected.matcher(each.name()).find())
                .collect(toCollection(ArrayList::new));
        int count = Integer.getInteger("power.cuts", 200);
        assertThat(scenarios).as("operations that match " + selected).isNotEmpty();
        assertThat(count).as("power.cuts").isPositive();
        Files.writeString(RESULTS, "# seed " + seed + "\n");

        // With fewer cuts than operations, the seed selects the operations.
        Collections.shuffle(scenarios, new Random(seed));
        for (int i = 0; i < scenarios.size(); i++) {
            run(scenarios.get(i), (count + i) / scenarios.size());
        }

        assertThat(failures).as("failures with seed %d; see %s", seed, RESULTS).isEmpty();
    }

    private static List<Scenario> scenarios() {
        List<Scenario> all = new ArrayList<>();
        for (String datastore : List.of("sqlite", "etcd")) {
            all.add(new Scenario(datastore + "-first-start", Operations::firstStart));
            all.add(new Scenario(datastore + "-snapshot", Operations::snapshot));
            all.add(new Scenario(datastore + "-restore", Operations::restore));
            all.add(new Scenario(datastore + "-leaf-rotation", Operations::leafRotation));
            all.add(new Scenario(datastore + "-ca-rotation", Operations::caRotation));
            all.add(new Scenario(datastore + "-image-import", Operations::imageImport));
            all.add(new Scenario(datastore + "-upgrade", Operations::upgrade));
        }
        all.add(new Scenario("etcd-defragmentation", Operations::defragmentation));
        all.add(new Scenario("etcd-join", Operations::join));
        return all;
    }

    /** Continues on new hosts after a failure. */
    private void run(Scenario scenario, int count) throws IOException, InterruptedException {
        var writes = new AcknowledgedWrites();
        var cuts = new PowerCuts(lab, new Random(seed + scenario.name().hashCode()), writes, count);
        while (cuts.hasRemaining()) {
            try {
                var operations =
                        new Operations(lab, cuts, writes, scenario.name().startsWith("etcd"));
                while (cuts.hasRemaining()) {
                    scenario.round().run(operations);
                    report("ok", scenario, cuts);
                }
            } catch (AssertionError | IOException | RuntimeException failure) {
                String logs = "power-%d-%s-%d".formatted(seed, scenario.name(), failures.size() + 1);
                lab.keepLogs(logs);
                failures.add(logs + ": " + failure.toString().replaceAll("\\s+", " "));
                report("FAILED", scenario, cuts);
                append("# " + failures.getLast());
            }
            lab.recreate();
        }
    }

    private static void report(String result, Scenario scenario, PowerCuts cuts) throws IOException {
        for (String cut : cuts.report()) {
            append(result + "\t" + scenario.name() + "\t" + cut);
        }
    }

    private static void append(String line) throws IOException {
        Files.writeString(RESULTS, line + "\n", StandardOpenOption.APPEND);
    }
}
