package io.kvorum.backups;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import java.util.ArrayList;
import java.util.List;

/** The problems that endanger backups which were saved without an error. The status and {@code backup save} show them. Needs no quorum. */
record TargetWarnings(BackupContext context) {
    List<HealthProblem> of(List<BackupTarget> targets) {
        List<HealthProblem> problems = new ArrayList<>();
        if (context.settings().isDrill()) {
            return problems;
        }
        for (BackupTarget target : targets) {
            problems.addAll(new Predecessors(context, target).problems());
            List<String> others = new Neighbours(context, target).names();
            if (!others.isEmpty()) {
                problems.add(ProblemKind.BACKUP_TARGET_SHARED.of(
                        target.text(),
                        "Another cluster uses %s too: %s.".formatted(target, String.join(", ", others))));
            }
        }
        List<String> places = new ArrayList<>(targets.stream()
                .filter(context::lacksToken)
                .map("the backups in %s"::formatted)
                .toList());
        if (context.server().snapshots().isForS3() && !context.isTokenKept()) {
            places.add("the snapshots in S3");
        }
        if (!places.isEmpty()) {
            problems.add(tokenProblem(String.join(" and ", places)));
        }
        return problems;
    }

    private HealthProblem tokenProblem(String places) {
        return context.tokenConfirmation()
                        .isOutdated(context.server().password().get())
                ? ProblemKind.TOKEN_COPY_OUTDATED.of(
                        "",
                        "The token was rotated, so %s are incomplete without a copy of the new one.".formatted(places))
                : ProblemKind.TOKEN_COPY_MISSING.of(
                        "",
                        "No copy of the token is known away from the site, so %s are incomplete.".formatted(places));
    }
}
