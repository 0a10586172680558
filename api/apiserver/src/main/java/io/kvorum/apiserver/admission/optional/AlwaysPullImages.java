package io.kvorum.apiserver.admission.optional;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Sets the pull policy of new images to Always, so that a pod needs credentials even for an image that its node has. Thread-safe. */
final class AlwaysPullImages implements AdmissionPlugin {
    private static final String POLICY = "imagePullPolicy";
    private static final String ALWAYS = "Always";
    // The packaged components need the bundled builds of these images, which a pull would replace.
    private static final String HELM_IMAGE = "rancher/klipper-helm:";
    /** Traefik, and the storage helper of Kvorum and of K3s's ConfigMap. */
    private static final List<String> SYSTEM_IMAGES =
            List.of("docker.io/library/traefik:", "rancher/k3s:", "rancher/mirrored-library-busybox:");

    @Override
    public void change(AdmissionRequest request) {
        if (PodContainers.mayChange(request)) {
            PodContainers.of(AdmissionRequests.object(request)).stream()
                    .filter(needsPull(request))
                    .forEach(container -> container.put(POLICY, ALWAYS));
        }
    }

    @Override
    public void check(AdmissionRequest request) {
        if (!PodContainers.mayChange(request)) {
            return;
        }
        Predicate<ObjectNode> needsPull = needsPull(request);
        for (String field : PodContainers.FIELDS) {
            List<ObjectNode> containers = Tree.objects(AdmissionRequests.object(request), "spec", field);
            for (int i = 0; i < containers.size(); i++) {
                String policy = Tree.text(containers.get(i), POLICY);
                if (!policy.equals(ALWAYS) && needsPull.test(containers.get(i))) {
                    throw AdmissionRequests.forbidden(
                            request,
                            "spec.%s[%d].imagePullPolicy: Unsupported value: \"%s\": supported values: \"Always\""
                                    .formatted(field, i, policy));
                }
            }
        }
    }

    /** Excludes the images that the pod could already use without a pull, so that older pods can be updated. */
    private static Predicate<ObjectNode> needsPull(AdmissionRequest request) {
        Set<String> earlier = Stream.ofNullable(request.old())
                .flatMap(old -> PodContainers.of(old).stream())
                .filter(container -> !Tree.text(container, POLICY).equals(ALWAYS))
                .map(container -> Tree.text(container, "image"))
                .collect(Collectors.toSet());
        return container -> {
            String image = Tree.text(container, "image");
            boolean isPackaged = !image.contains("@")
                    && (image.startsWith(HELM_IMAGE)
                            || (request.namespace().equals("kube-system")
                                    && SYSTEM_IMAGES.stream().anyMatch(image::startsWith)));
            return !isPackaged && !earlier.contains(image);
        };
    }
}
