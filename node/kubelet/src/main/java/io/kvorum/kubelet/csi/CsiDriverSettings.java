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

/** The settings from a driver's CSIDriver object, or the defaults if it has none. Immutable. */
record CsiDriverSettings(CSIDriverSpec spec) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PREFIX = "csi.storage.k8s.io/";
    private static final String TOKENS = PREFIX + "serviceAccount.tokens";
    private static final long TOKEN_SECONDS = 3600;

    static CsiDriverSettings of(Optional<CSIDriver> driver) {
        return new CsiDriverSettings(
                driver.map(CSIDriver::getSpec).orElseGet(() -> new CSIDriverSpecBuilder().build()));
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

    /** Returns true if the pod's fsGroup, if any, applies to the volume. */
    boolean isForGroup(CsiVolume volume) {
        return !volume.readOnly()
                && !volume.isDevice()
                && switch (Optional.ofNullable(spec.getFsGroupPolicy()).orElse("ReadWriteOnceWithFSType")) {
                    case "File" -> true;
                    case "None" -> false;
                    default -> !volume.fsType().isEmpty() && volume.isForOneNode();
                };
    }

    /** The pod information that is passed to the driver. */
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

    /** Fresh service account tokens of the pod, under the key that drivers expect. */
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
