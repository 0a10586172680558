package io.kvorum.ingress;

import io.kvorum.client.objects.TrustedPlacement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Reviews Traefik's values without a cluster, and therefore without the API's validation of the objects. Stateless. */
public final class TraefikValues {
    private static final ClusterState EMPTY_CLUSTER = new ClusterState(
            List.of(), Set.of(), false, true, new TrustedPlacement(false, false, List.of()), "id", false, Optional::of);

    /** @param isRejected true if none of the values would be applied */
    public record Finding(boolean isRejected, String message) {}

    private TraefikValues() {}

    /** Returns the problems of the HelmChartConfig {@code kube-system/traefik}, and nothing for any other manifest. */
    public static List<Finding> review(JsonNode manifest) {
        if (!manifest.path("kind").asString("").equals("HelmChartConfig")
                || !manifest.at("/metadata/name").asString("").equals(Names.TRAEFIK)
                || !manifest.at("/metadata/namespace").asString("").equals(Names.NAMESPACE)) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        try {
            var values = HelmChartConfig.inlineValues(manifest.path("spec"));
            UnappliedValues unapplied = Release.of(values, EMPTY_CLUSTER).unapplied();
            unapplied.rejectRestricting();
            unapplied.warnings().forEach(warning -> findings.add(new Finding(false, warning)));
        } catch (InvalidValues e) {
            findings.add(new Finding(true, String.valueOf(e.getMessage())));
        }
        if (!manifest.at("/spec/valuesSecrets").isEmpty()) {
            findings.add(new Finding(false, "the values in spec.valuesSecrets were not checked"));
        }
        return findings;
    }
}
