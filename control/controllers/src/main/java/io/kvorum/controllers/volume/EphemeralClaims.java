package io.kvorum.controllers.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimTemplate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Owners;
import java.util.Optional;

/** Creates the claims of generic ephemeral volumes, which are deleted with their pod. Reads pods and claims; writes claims. */
public final class EphemeralClaims extends KeyedController {
    private final ControllerContext context;
    private final Informer<Pod> pods;
    private final Informer<PersistentVolumeClaim> claims;

    public EphemeralClaims(ControllerContext context) {
        super("ephemeral-volume", 1);
        this.context = context;
        this.pods = context.informers().of(Pod.class);
        this.claims = context.informers().of(PersistentVolumeClaim.class);
        followOwners(claims, "Pod");
        pods.onChange((before, after) -> {
            if (after != null && hasEphemeral(after)) {
                enqueue(ObjectKey.of(after));
            }
        });
    }

    private static boolean hasEphemeral(Pod pod) {
        return pod.getSpec().getVolumes().stream().anyMatch(volume -> volume.getEphemeral() != null);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Pod> pod = pods.find(key).filter(PodState::isActive);
        if (pod.isPresent()) {
            for (Volume volume : pod.get().getSpec().getVolumes()) {
                if (volume.getEphemeral() != null) {
                    PodClaims.of(pod.get(), volume).ifPresent(claim -> provide(pod.get(), volume, claim));
                }
            }
        }
        return Result.done();
    }

    private void provide(Pod pod, Volume volume, ObjectKey key) {
        Optional<PersistentVolumeClaim> there = claims.find(key);
        if (there.isEmpty()) {
            context.api().createIfAbsent(claim(pod, volume, key));
        } else if (!PodClaims.isMadeFor(pod, there.get())) {
            context.events()
                    .warning(
                            pod,
                            "FailedBinding",
                            "ephemeral volume %s: PVC %s was not created for pod %s (pod is not owner)"
                                    .formatted(volume.getName(), key, ObjectKey.of(pod)));
        }
    }

    private static PersistentVolumeClaim claim(Pod pod, Volume volume, ObjectKey key) {
        PersistentVolumeClaimTemplate template = volume.getEphemeral().getVolumeClaimTemplate();
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace(key.namespace())
                .withName(key.name())
                .withLabels(
                        template.getMetadata() == null
                                ? null
                                : template.getMetadata().getLabels())
                .withAnnotations(
                        template.getMetadata() == null
                                ? null
                                : template.getMetadata().getAnnotations())
                .withOwnerReferences(Owners.controllerReference(pod))
                .endMetadata()
                .withSpec(template.getSpec())
                .build();
    }
}
