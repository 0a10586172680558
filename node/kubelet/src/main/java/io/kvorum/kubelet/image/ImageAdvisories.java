package io.kvorum.kubelet.image;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.util.List;
import java.util.Map;

/** Reports containers that run a bundled image with published vulnerabilities, which SECURITY.md lists. Stateless. */
public final class ImageAdvisories {
    private static final String TRAEFIK = "stand-in.invalid/traefik:bundled";

    private ImageAdvisories() {}

    public static List<NodeProblem> of(CriClient cri) {
        try {
            return cri.imageStatus(TRAEFIK)
                    .filter(image -> cri.listContainers(Map.of()).stream()
                            .anyMatch(container -> container.getState() == ContainerState.CONTAINER_RUNNING
                                    && List.of(
                                                    container.getImageRef(),
                                                    container.getImage().getImage())
                                            .stream()
                                            .anyMatch(name -> name.equals(image.getId()) || name.equals(TRAEFIK))))
                    .map(
                            _ -> List.of(
                                    new NodeProblem(
                                            ProblemKind.VULNERABLE_IMAGE,
                                            "Traefik runs from the bundled image, which has known authentication bypasses (CVE-2026-48020, GHSA-5r4w-85f3-pw66), because the node could not get a newer one")))
                    .orElse(List.of());
        } catch (CriException _) { // The node's readiness reports a runtime that does not respond.
            return List.of();
        }
    }
}
