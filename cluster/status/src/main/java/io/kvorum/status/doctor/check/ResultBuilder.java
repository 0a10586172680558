package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Fact;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the findings and the skipped parts of one check. Not thread-safe. */
final class ResultBuilder {
    private final String check;
    private final List<Finding> findings = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    ResultBuilder(String check) {
        this.check = check;
    }

    void add(Finding finding) {
        findings.add(finding);
    }

    void skip(String subject, String reason) {
        skipped.add(subject + ": " + reason);
    }

    /** Returns the value, or records the reason why it is unknown. */
    <T> Optional<T> require(String subject, Fact<T> fact) {
        if (fact.value() == null) {
            skip(subject, fact.reason());
        }
        return fact.known();
    }

    /** Returns the known values, and records the reasons for the others. */
    <T> SortedMap<String, T> requireEach(SortedMap<String, Fact<T>> facts) {
        SortedMap<String, T> known = new TreeMap<>();
        facts.forEach((name, fact) -> require(name, fact).ifPresent(value -> known.put(name, value)));
        return known;
    }

    /** @param verified the summary if the check has passed */
    CheckResult build(String verified) {
        if (findings.isEmpty() && skipped.isEmpty()) {
            return new CheckResult(check, CheckResult.Status.PASSED, verified, findings, skipped);
        }
        return new CheckResult(
                check,
                findings.isEmpty() ? CheckResult.Status.SKIPPED : CheckResult.Status.FAILED,
                "",
                findings,
                skipped);
    }
}
