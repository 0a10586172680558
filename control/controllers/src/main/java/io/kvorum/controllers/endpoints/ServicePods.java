package io.kvorum.controllers.endpoints;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.PodIndexes;
import io.kvorum.controllers.SelectorIndex;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the pods of a Service and the Services of a pod. */
final class ServicePods {
    private ServicePods() {}

    static boolean hasSelector(Service service) {
        return service.getSpec() != null
                && !"ExternalName".equals(service.getSpec().getType())
                && !OptionalFields.or(service.getSpec().getSelector()).isEmpty();
    }

    /** Returns the Service's pod selector; null if its endpoints are not derived from pods. */
    static @Nullable LabelSelector selector(Service service) {
        return hasSelector(service)
                ? new LabelSelector(List.of(), service.getSpec().getSelector())
                : null;
    }

    /** All selected pods, in the order of their names. */
    static List<Pod> of(Service service, PodIndexes pods) {
        return pods.selectedBy(service.getMetadata().getNamespace(), selector(service));
    }

    /** Reports the Services to reconcile when a pod changes in a way that affects endpoints. */
    static void follow(Informer<Pod> pods, SelectorIndex services, Consumer<ObjectKey> look) {
        pods.onChange((before, after) -> {
            boolean isBackend =
                    (before != null && PodEndpoint.counts(before)) || (after != null && PodEndpoint.counts(after));
            if (isBackend && (before == null || after == null || isVisible(before, after))) {
                tell(before, services, look);
                tell(after, services, look);
            }
        });
    }

    private static boolean isVisible(Pod before, Pod after) {
        return PodState.isReady(before) != PodState.isReady(after)
                || PodState.isDeleting(before) != PodState.isDeleting(after)
                || PodState.isFinished(before) != PodState.isFinished(after)
                || !Objects.equals(
                        before.getMetadata().getLabels(), after.getMetadata().getLabels())
                || !Objects.equals(
                        before.getSpec().getNodeName(), after.getSpec().getNodeName())
                || !Objects.equals(
                        before.getStatus() == null ? null : before.getStatus().getPodIPs(),
                        after.getStatus() == null ? null : after.getStatus().getPodIPs())
                || !Objects.equals(
                        before.getStatus() == null ? null : before.getStatus().getPodIP(),
                        after.getStatus() == null ? null : after.getStatus().getPodIP());
    }

    private static void tell(@Nullable Pod pod, SelectorIndex services, Consumer<ObjectKey> look) {
        if (pod != null) {
            services.selecting(pod).forEach(look);
        }
    }
}
