package io.kvorum.controllers.resourceclaim;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Finalizers;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Owners;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the list of pods that a ResourceClaim is reserved for. When none remains, the devices are deallocated; a claim generated for
 * a pod is deleted with it. Reads and writes claims; reads pods.
 */
public final class ClaimReservations extends KeyedController {
    private static final String BY_CLAIM = "resource-claim";

    private final ControllerContext context;
    private final Informer<ResourceClaim> claims;
    private final Informer<Pod> pods;

    public ClaimReservations(ControllerContext context) {
        super("resourceclaim-reservations", 1);
        this.context = context;
        this.claims = context.informers().of(ResourceClaim.class);
        this.pods = context.informers().of(Pod.class);
        pods.addIndex(
                BY_CLAIM,
                pod -> pod.getSpec().getResourceClaims().isEmpty()
                        ? List.of()
                        : PodResourceClaims.of(pod).stream()
                                .map(ObjectKey::toString)
                                .toList());
        follow(claims);
        pods.onChange((before, after) -> {
            enqueueClaims(before);
            enqueueClaims(after);
        });
    }

    private void enqueueClaims(@Nullable Pod pod) {
        if (pod != null && !pod.getSpec().getResourceClaims().isEmpty()) {
            PodResourceClaims.of(pod).forEach(this::enqueue);
        }
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<ResourceClaim> found = claims.find(key);
        if (found.isPresent()) {
            ResourceClaim claim = found.get();
            List<ResourceClaimConsumerReference> consumers = consumers(claim);
            if (!consumers.equals(PodResourceClaims.consumers(claim))
                    || (consumers.isEmpty() && Finalizers.isHeldBy(claim, PodResourceClaims.FINALIZER))) {
                claim = reserve(claim, consumers);
            }
            if (consumers.isEmpty() && !isDeleting(claim) && isLeftOver(claim)) {
                context.api().delete(claim, ObjectApi.Dependents.BACKGROUND);
            }
        }
        return Result.done();
    }

    private static boolean isDeleting(ResourceClaim claim) {
        return claim.getMetadata().getDeletionTimestamp() != null;
    }

    /** Returns the consumers that still exist, and pods that were bound without the scheduler. */
    private List<ResourceClaimConsumerReference> consumers(ResourceClaim claim) {
        List<ResourceClaimConsumerReference> consumers = new ArrayList<>(PodResourceClaims.consumers(claim).stream()
                .filter(each -> mayUse(claim, each))
                .toList());
        if (PodResourceClaims.isAllocated(claim) && !isDeleting(claim)) {
            ObjectKey key = ObjectKey.of(claim);
            pods.byIndex(BY_CLAIM, key.toString()).stream()
                    .filter(pod -> PodState.isScheduled(pod) && !isDone(pod))
                    .filter(pod -> !PodResourceClaims.isReservedFor(pod, claim))
                    .limit(Math.max(0, PodResourceClaims.MAX_CONSUMERS - consumers.size()))
                    .map(PodResourceClaims::consumer)
                    .forEach(consumers::add);
        }
        return consumers;
    }

    /**
     * Returns true if the consumer may still use the claim; the informer may be stale. A consumer that is not a pod is left to the
     * controller that added it.
     */
    private boolean mayUse(ResourceClaim claim, ResourceClaimConsumerReference consumer) {
        boolean isPod = "pods".equals(consumer.getResource())
                && (consumer.getApiGroup() == null || consumer.getApiGroup().isEmpty());
        ObjectKey key = new ObjectKey(claim.getMetadata().getNamespace(), consumer.getName());
        return !isPod || needsDevices(key, consumer.getUid());
    }

    private boolean needsDevices(ObjectKey key, String uid) {
        return pods.find(key)
                .filter(pod -> isSame(pod, uid))
                .or(() -> context.api().findCurrent(Pod.class, key).filter(pod -> isSame(pod, uid)))
                .filter(pod -> !isDone(pod))
                .isPresent();
    }

    private static boolean isSame(Pod pod, String uid) {
        return pod.getMetadata().getUid().equals(uid);
    }

    /** Returns true if the pod no longer needs its devices. A terminating pod keeps its devices until its node has released them. */
    private static boolean isDone(Pod pod) {
        return PodState.isFinished(pod) || (PodState.isDeleting(pod) && !PodState.isScheduled(pod));
    }

    /**
     * Writes the claim's consumers. Fails on a concurrent write, such as the scheduler's reservation for another pod; the claim is then
     * reconciled again.
     */
    private ResourceClaim reserve(ResourceClaim claim, List<ResourceClaimConsumerReference> consumers) {
        boolean isFree = consumers.isEmpty() && Finalizers.has(claim, PodResourceClaims.FINALIZER);
        ResourceClaimBuilder wanted = new ResourceClaimBuilder(claim)
                .editOrNewStatus()
                .withReservedFor(consumers)
                .endStatus();
        if (isFree) {
            wanted.editStatus().withAllocation(null).withDevices(List.of()).endStatus();
        }
        ResourceClaim written = context.api().updateStatus(wanted.build());
        if (isFree) {
            Finalizers.remove(context.api(), written, PodResourceClaims.FINALIZER);
        }
        return written;
    }

    /** Returns true if the claim was generated for a pod that no longer needs it. The garbage collector handles those of deleted pods. */
    private boolean isLeftOver(ResourceClaim claim) {
        return Owners.controllerOf(claim)
                .filter(owner -> owner.getKind().equals("Pod"))
                .filter(owner -> {
                    var key = new ObjectKey(claim.getMetadata().getNamespace(), owner.getName());
                    return pods.find(key).isPresent() && !needsDevices(key, owner.getUid());
                })
                .isPresent();
    }
}
