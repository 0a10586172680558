package io.kvorum.bench.comparison;

import io.kvorum.bench.load.Scenario;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All measurements of a run. The first system is Kvorum. Not thread-safe.
 *
 * @param cells in the order of the table
 */
public record Results(List<Scenario> cells, Side ours, Side theirs) {
    public static Results of(List<Scenario> cells) {
        return new Results(cells, new Side(), new Side());
    }

    /** The measurements of one system under test. */
    public static final class Side {
        private final Map<String, List<Measurements>> rounds = new LinkedHashMap<>();
        private final List<String> errors = new ArrayList<>();
        private final List<Double> failOverMillis = new ArrayList<>();
        private IdleUsage fresh = new IdleUsage(Double.NaN, Double.NaN, Double.NaN);
        private IdleUsage warm = fresh;

        public void add(Scenario cell, ClusterPair.Measured measured) {
            rounds.computeIfAbsent(cell.title(), title -> new ArrayList<>()).add(measured.figures());
            if (!measured.firstError().isEmpty()) {
                errors.add(cell.title() + ": " + measured.firstError());
            }
        }

        public void failed(String what, RuntimeException failure) {
            errors.add(what + ": " + failure.getMessage());
        }

        public void failedOver(double millis) {
            failOverMillis.add(millis);
        }

        public void fresh(IdleUsage idle) {
            fresh = idle;
        }

        public void warm(IdleUsage idle) {
            warm = idle;
        }

        Measurements figures(Scenario cell) {
            return Measurements.median(rounds.getOrDefault(cell.title(), List.of()));
        }

        List<Measurements> rounds(Scenario cell) {
            return List.copyOf(rounds.getOrDefault(cell.title(), List.of()));
        }

        IdleUsage fresh() {
            return fresh;
        }

        IdleUsage warm() {
            return warm;
        }

        List<Double> failOvers() {
            return List.copyOf(failOverMillis);
        }

        double failOverMedian() {
            return Measurements.median(
                    failOverMillis.stream().mapToDouble(Double::doubleValue).toArray());
        }

        double failOverWorst() {
            return failOverMillis.stream()
                    .mapToDouble(Double::doubleValue)
                    .max()
                    .orElse(Double.NaN);
        }

        List<String> errors() {
            return List.copyOf(errors);
        }
    }
}
