package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ControllerRefManager;
import io.kvorum.controllers.Expectations;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.PodControl;
import io.kvorum.controllers.PodMoves;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Runs a Job's pods until enough succeeded or too many failed. Reads Jobs and pods; writes pods and the Jobs' status. */
public final class JobController extends KeyedController {
    private final ControllerContext context;
    private final Informer<Job> jobs;

    private final ControllerRefManager claims;
    private final Expectations expectations = new Expectations(this::enqueueAfter);
    private final Map<ObjectKey, JobState> memories = new ConcurrentHashMap<>();

    public JobController(ControllerContext context) {
        super("job", 5);
        this.context = context;
        this.jobs = context.informers().of(Job.class);
        Informer<Pod> pods = context.informers().of(Pod.class);
        this.claims = new ControllerRefManager(context.api(), Jobs.FINALIZER);

        pods.onChange((before, after) -> podChanged(expectations, "Job", before, after));
        followOrphans(
                context.pods().orphans(),
                followSelectors(jobs, job -> job.getSpec().getSelector()));
    }

    private static boolean selects(Job job, Pod pod) {
        return LabelSelectors.matches(
                job.getSpec().getSelector(), pod.getMetadata().getLabels());
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Job> found =
                jobs.find(key).filter(job -> !Jobs.isFinished(job)).filter(Jobs::isManagedHere);
        if (found.isEmpty()) {
            expectations.forget(key);
            memories.remove(key);
            return Result.done();
        }
        Job job = found.get();
        if (!expectations.areMet(key)) {
            return Result.done(); // the expected pod event triggers the next reconciliation
        }
        List<Pod> owned = claims.settle(
                job,
                paced(
                        key,
                        context.pods().orphans().claimableBy(job, job.getSpec().getSelector())),
                pod -> selects(job, pod));
        List<Pod> mine = withoutMoved(owned);
        JobState memory =
                memories.compute(key, (_, known) -> known != null && known.isOf(job) ? known : new JobState(job, mine));
        if (memory.isStale(job)) {
            return Result.done(); // the event for the latest status write triggers the next reconciliation
        }
        return new JobSync(new PodControl(context, expectations), memory, job, mine).run();
    }

    /** Releases the pods that were deleted because they could not pull an image. They did no work, so they count as no failure. */
    private List<Pod> withoutMoved(List<Pod> owned) {
        List<Pod> rest = new ArrayList<>();
        for (Pod pod : owned) {
            if (!PodMoves.isMovedToItsImages(pod) || Jobs.isSucceeded(pod)) {
                rest.add(pod);
            } else if (Jobs.isTracked(pod)) {
                Jobs.release(context.api(), pod);
            }
        }
        return rest;
    }
}
