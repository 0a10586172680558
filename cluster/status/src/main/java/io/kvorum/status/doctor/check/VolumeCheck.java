package io.kvorum.status.doctor.check;

import io.kvorum.status.HealthProblem;
import io.kvorum.status.ProblemKind;
import io.kvorum.status.StatusJson;
import io.kvorum.status.VolumeStatus;
import io.kvorum.status.doctor.facts.Fact;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Reports the status's problems with replicated volumes. Stateless. */
final class VolumeCheck {
    private VolumeCheck() {}

    static CheckResult judge(String self, Fact<JsonNode> status) {
        List<VolumeStatus> volumes = status.known()
                .map(json -> VolumeStatus.read(json.path("volumes")))
                .orElse(List.of());
        List<HealthProblem> problems = status.known().map(StatusJson::problems).orElse(List.of()).stream()
                .filter(ProblemKind::isOfVolume)
                .toList();
        if (status.known().filter(json -> json.has("volumes")).isEmpty()) {
            return CheckResult.notApplicable("volumes", "the server did not report its replicated volumes");
        }
        var result = new ResultBuilder("volumes");
        for (HealthProblem problem : problems) {
            Finding.Severity severity =
                    problem.is(ProblemKind.VOLUME_UNAVAILABLE) ? Finding.Severity.ERROR : Finding.Severity.WARNING;
            result.add(new Finding(
                    severity, problem.message().replaceFirst("\\.$", ""), problem.action(), self, "k3s volume list"));
        }
        return result.build(
                volumes.isEmpty()
                        ? "the cluster has no replicated volumes"
                        : "%d of %d replicated volumes have two current copies"
                                .formatted(
                                        volumes.stream()
                                                .filter(volume -> volume.currentCopies() == 2)
                                                .count(),
                                        volumes.size()));
    }
}
