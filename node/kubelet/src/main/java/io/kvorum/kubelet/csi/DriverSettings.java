package io.kvorum.kubelet.csi;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpec;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpecBuilder;
import io.fabric8.kubernetes.api.model.storage.TokenRequest;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.PodRef;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** How a driver wants to be used, as its CSIDriver object says; without one, by the defaults. Immutable. */
record DriverSettings(CSIDriverSpec spec) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PREFIX = "csi.storage.k8s.io/";
    private static final String TOKENS = PREFIX + "serviceAccount.tokens";
    private static final long TOKEN_SECONDS = 3600;

    static DriverSettings of(Optional<CSIDriver> driver) {
        return new DriverSettings(driver.map(CSIDriver::getSpec).orElseGet(() -> new CSIDriverSpecBuilder().build()));
    }

    boolean mustAttach() {
        return !Boolean.FALSE.equals(spec.getAttachRequired());
    }

    boolean wantsRepublishing() {
        return Boolean.TRUE.equals(spec.getRequiresRepublish());
    }

    boolean takesInline() {
        return spec.getVolumeLifecycleModes().contains("Ephemeral");
    }

    /** Whether files are given to the pod's group, if it has one. */
    boolean isForGroup(DriverVolume volume) {
        return !volume.readOnly()
                && !volume.isDevice()
                && switch (Optional.ofNullable(spec.getFsGroupPolicy()).orElse("ReadWriteOnceWithFSType")) {
                    case "File" -> true;
                    case "None" -> false;
                    default -> !volume.fsType().isEmpty() && volume.isForOneNode();
                };
    }

    /** What the driver is told about the pod. */
    Map<String, String> podFacts(Pod pod, boolean isInline) {
        if (!Boolean.TRUE.equals(spec.getPodInfoOnMount())) {
            return Map.of();
        }
        return Map.of(
                PREFIX + "pod.name", pod.getMetadata().getName(),
                PREFIX + "pod.namespace", pod.getMetadata().getNamespace(),
                PREFIX + "pod.uid", pod.getMetadata().getUid(),
                PREFIX + "serviceAccount.name", accountOf(pod),
                PREFIX + "ephemeral", Boolean.toString(isInline));
    }

    private static String accountOf(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getServiceAccountName()).orElse("default");
    }

    boolean wantsTokensAsSecrets() {
        return Boolean.TRUE.equals(spec.getServiceAccountTokenInSecrets());
    }

    /** Fresh tokens of the pod's service account, under the name by which drivers look for them. */
    Map<String, String> tokens(Pod pod, ClusterObjects objects) {
        if (spec.getTokenRequests().isEmpty()) {
            return Map.of();
        }
        ObjectNode tokens = JSON.createObjectNode();
        for (TokenRequest request : spec.getTokenRequests()) {
            String audience = Optional.ofNullable(request.getAudience()).orElse("");
            ClusterObjects.Token token = objects.token(
                    PodRef.of(pod),
                    accountOf(pod),
                    Optional.of(audience).filter(text -> !text.isEmpty()),
                    Optional.ofNullable(request.getExpirationSeconds()).orElse(TOKEN_SECONDS));
            tokens.putObject(audience)
                    .put("token", token.text())
                    .put("expirationTimestamp", token.expires().toString());
        }
        return Map.of(TOKENS, tokens.toString());
    }
}
