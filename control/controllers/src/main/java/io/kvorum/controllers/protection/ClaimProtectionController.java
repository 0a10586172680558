package io.kvorum.controllers.protection;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Finalizers;
import io.kvorum.controllers.KeyedController;
import java.util.Collection;
import java.util.Optional;

/**
 * Keeps the finalizer {@code kubernetes.io/pvc-protection} on a claim until it is deleted and no pod on a node uses it. Reads
 * claims and pods; writes claims.
 */
public final class ClaimProtectionController extends KeyedController {
    private static final String FINALIZER = "kubernetes.io/pvc-protection";

    private final ControllerContext context;
    private final Informer<PersistentVolumeClaim> claims;

    public ClaimProtectionController(ControllerContext context) {
        super("pvc-protection", 1);
        this.context = context;
        this.claims = context.informers().of(PersistentVolumeClaim.class);
        Informer<Pod> pods = context.informers().of(Pod.class);
        follow(claims);
        pods.onChange((before, after) -> {
            if (after == null && before != null) {
                PodClaims.of(before).forEach(this::enqueue);
            }
        });
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        claims.find(key)
                .filter(found ->
                        found.getMetadata().getDeletionTimestamp() == null && !Finalizers.has(found, FINALIZER))
                .ifPresent(found -> Finalizers.add(context.api(), found, FINALIZER));
        Optional<PersistentVolumeClaim> claim = claims.find(key).filter(found -> Finalizers.isHeldBy(found, FINALIZER));
        if (claim.isPresent() && !isUsed(claim.get(), context.pods().naming(key)) && !isUsed(claim.get(), live(key))) {
            Finalizers.remove(context.api(), claim.get(), FINALIZER);
        }
        return Result.done();
    }

    /** Reads from the API server, because the informer may be stale and deleting a claim is irreversible. */
    private Collection<Pod> live(ObjectKey claim) {
        return context.api().listCurrent(Pod.class, claim.namespace());
    }

    /**
     * Returns true if a pod uses the claim. Unscheduled pods are ignored, because they are not scheduled while the claim is being
     * deleted.
     */
    private static boolean isUsed(PersistentVolumeClaim claim, Collection<Pod> pods) {
        return pods.stream().filter(PodState::isScheduled).anyMatch(pod -> PodClaims.isUsedBy(pod, claim));
    }
}
