package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.TargetTrial;
import java.util.List;

/** Finds the targets of snapshots and backups that do not work, or that never remove deleted data. */
final class TargetCheck {
    private static final String NAME = "targets";

    private TargetCheck() {}

    static CheckResult judge(String self, Fact<List<TargetTrial>> fact) {
        if (fact.known().filter(List::isEmpty).isPresent()) {
            return CheckResult.notApplicable(NAME, "no bucket or backup target is in use");
        }
        var result = new ResultBuilder(NAME);
        List<TargetTrial> trials = result.require("the targets", fact).orElse(List.of());
        for (TargetTrial trial : trials) {
            if (!trial.failure().isEmpty()) {
                result.add(new Finding(
                        Finding.Severity.ERROR,
                        "%s does not work: %s".formatted(trial.target(), trial.failure()),
                        "A target must allow writing, reading, listing and deleting. Check its mount, or the --etcd-s3-* settings, the uplink and the bucket's policy. Then try it again.",
                        self,
                        "k3s doctor"));
            }
            if (!trial.endlessVersions().isEmpty()) {
                result.add(new Finding(
                        Finding.Severity.WARNING,
                        "%s has versioning without an expiry of noncurrent versions".formatted(trial.target()),
                        trial.endlessVersions()
                                + " Add a lifecycle rule that expires noncurrent versions; see docs/reference/snapshots.md#versioning-and-object-lock. Then check again.",
                        self,
                        "k3s doctor"));
            }
        }
        return result.build("a file was written, read, listed and deleted in each target")
                .withNotes(
                        trials.stream().flatMap(trial -> trial.notes().stream()).toList());
    }
}
