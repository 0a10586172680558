package io.kvorum.status.doctor.check;

import io.kvorum.status.BackupStatus;
import io.kvorum.status.ProblemKind;
import io.kvorum.status.StatusJson;
import io.kvorum.status.doctor.facts.Fact;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Names the volumes that have no backup, and the status's problems with backups. Stateless. */
final class BackupCheck {
    private static final int MAX_NAMES = 20;
    private static final List<ProblemKind> KINDS = List.of(
            ProblemKind.BACKUP_FAILED,
            ProblemKind.BACKUP_OVERDUE,
            ProblemKind.BACKUP_TEST_FAILED,
            ProblemKind.VOLUME_RESTORE_PENDING);

    private BackupCheck() {}

    static CheckResult judge(String self, Fact<JsonNode> status) {
        BackupStatus backups = status.known()
                .map(json -> BackupStatus.read(json.path("backups")))
                .orElse(null);
        if (backups == null) {
            return CheckResult.notApplicable("backups", "the server did not report its backups");
        }
        var result = new ResultBuilder("backups");
        List<String> missing = backups.claimsWithoutBackup();
        if (!missing.isEmpty()) {
            String names = String.join(", ", missing.stream().limit(MAX_NAMES).toList())
                    + (missing.size() > MAX_NAMES ? " and others" : "");
            String setUp = backups.targets().isEmpty()
                    ? "Set backup-target on all servers first; see docs/operating/backups.md. "
                    : "";
            result.add(new Finding(
                    Finding.Severity.WARNING,
                    "volumes without a backup: " + names,
                    "Their data is lost if their disk fails. " + setUp
                            + "If a claim needs no backup, annotate it with kvorum.io/backup=false.",
                    self,
                    "k3s backup save"));
        }
        StatusJson.problems(status.known().orElseThrow()).stream()
                .filter(problem -> KINDS.stream().anyMatch(problem::is))
                .forEach(problem -> result.add(new Finding(
                        Finding.Severity.WARNING,
                        problem.message().replaceFirst("\\.$", ""),
                        problem.action(),
                        self,
                        "k3s backup list")));
        return result.build(backups.oldestVolumeBackup()
                .map("every local-path volume has a backup from %s or later"::formatted)
                .orElse("no local-path volume needs a backup"));
    }
}
