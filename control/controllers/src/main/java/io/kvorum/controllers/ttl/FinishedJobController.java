package io.kvorum.controllers.ttl;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ExpiredObjectCleaner;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.time.Instant;
import java.util.Optional;

/** Deletes Jobs {@code ttlSecondsAfterFinished} after they finish. */
public final class FinishedJobController extends KeyedController {
    private final ExpiredObjectCleaner<Job> expiry;

    public FinishedJobController(ControllerContext context) {
        super("ttl-after-finished", 1);
        Informer<Job> jobs = context.informers().of(Job.class);
        this.expiry = new ExpiredObjectCleaner<>(
                context, jobs, Job.class, FinishedJobController::end, ObjectApi.Dependents.FOREGROUND);
        jobs.onChange((before, after) -> {
            if (after != null && after.getSpec().getTtlSecondsAfterFinished() != null) {
                enqueue(ObjectKey.of(after));
            }
        });
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        return expiry.reconcile(key);
    }

    private static Optional<Instant> end(Job job) {
        Integer ttl = job.getSpec().getTtlSecondsAfterFinished();
        if (ttl == null || job.getStatus() == null) {
            return Optional.empty();
        }
        return job.getStatus().getConditions().stream()
                .filter(condition -> "True".equals(condition.getStatus()))
                .filter(condition -> "Complete".equals(condition.getType()) || "Failed".equals(condition.getType()))
                .map(JobCondition::getLastTransitionTime)
                .map(OptionalFields::time)
                .findFirst()
                .map(finished -> finished.plusSeconds(ttl));
    }
}
