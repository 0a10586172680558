package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Finalizers;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Owners;
import java.util.Optional;
import java.util.function.Predicate;

/** Removes the tracking finalizer from pods that no running Job will count. Reads Jobs and pods; writes pods. */
public final class TrackingFinalizerController extends KeyedController {
    private final ControllerContext context;
    private final Informer<Job> jobs;
    private final Informer<Pod> pods;

    public TrackingFinalizerController(ControllerContext context) {
        super("job-tracking-finalizer", 2);
        this.context = context;
        this.jobs = context.informers().of(Job.class);
        this.pods = context.informers().of(Pod.class);
        pods.onChange((_, after) -> Optional.ofNullable(after).ifPresent(this::enqueueIfTracked));
        jobs.onChange((before, after) -> {
            if (before != null
                    && (after == null
                            || !Jobs.isRunning(after)
                            || !before.getMetadata()
                                    .getUid()
                                    .equals(after.getMetadata().getUid()))) {
                pods.controlledBy(before.getMetadata().getUid()).forEach(this::enqueueIfTracked);
            }
        });
    }

    private void enqueueIfTracked(Pod pod) {
        if (Jobs.isTracked(pod)) {
            enqueue(ObjectKey.of(pod));
        }
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        pods.find(key)
                .filter(pod -> Jobs.isTracked(pod) && !isAwaited(pod))
                .ifPresent(pod -> Finalizers.remove(context.api(), pod, Jobs.FINALIZER));
        return Result.done();
    }

    /**
     * Returns true if the pod must keep its finalizer. If the pod's controller is not a Job, that controller is responsible for removing
     * the finalizer.
     */
    private boolean isAwaited(Pod pod) {
        return Owners.controllerOf(pod)
                .map(owner -> !owner.getKind().equals("Job")
                        || !owner.getApiVersion().equals("batch/v1")
                        || owningJob(pod, owner)
                                .filter(job -> Jobs.isRunning(job) || !Jobs.isManagedHere(job))
                                .isPresent())
                .orElse(false);
    }

    /** Returns the Job that owns the pod. Confirms a missing Job with the API server, because the informer may not show a new Job yet. */
    private Optional<Job> owningJob(Pod pod, OwnerReference owner) {
        ObjectKey key = new ObjectKey(pod.getMetadata().getNamespace(), owner.getName());
        Predicate<Job> isOwner = job -> job.getMetadata().getUid().equals(owner.getUid());
        return jobs.find(key)
                .filter(isOwner)
                .or(() -> context.api().find(Job.class, key).filter(isOwner));
    }
}
