package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Backoff;
import io.kvorum.client.Informer;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.PodState;
import io.kvorum.client.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Expectations;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.PodRank;
import io.kvorum.controllers.Values;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a Job's pods until enough succeeded or too many failed. Reads Jobs and pods; writes pods and the Jobs' status. */
public final class JobController extends KeyedController {
    /** The highest parallelism of an Indexed Job. Its completions may be 2 billion. */
    private static final int MAX_FREE_INDEXES = 100_000;

    private static final int BURST = 500;
    private static final Backoff POD_BACKOFF = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(10));

    private final ControllerContext context;
    private final Informer<Job> jobs;
    private final Informer<Pod> pods;
    private final Expectations expectations = new Expectations(this::enqueueAfter);

    /** Pods whose finalizer we dropped and that the informer still shows with it: they are counted already. */
    private final Set<String> released = ConcurrentHashMap.newKeySet();

    /** The version our latest status write gave a Job: an older copy would forget pods that are counted already. */
    private final Map<ObjectKey, Long> written = new ConcurrentHashMap<>();

    public JobController(ControllerContext context) {
        super("job", 5);
        this.context = context;
        this.jobs = context.informers().of(Job.class);
        this.pods = context.informers().of(Pod.class);
        follow(jobs);
        pods.onChange(this::podChanged);
    }

    private void podChanged(@Nullable Pod before, @Nullable Pod after) {
        Pod pod = newest(before, after);
        if (after == null || !Jobs.isTracked(after)) {
            released.remove(pod.getMetadata().getUid());
        }
        podChanged(expectations, "Job", before, after);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Job> found = jobs.find(key);
        if (found.isEmpty()) {
            expectations.forget(key);
            written.remove(key);
            releaseOrphans(key);
            return Result.done();
        }
        Job job = found.get();
        if (job.getSpec().getManagedBy() != null
                && !job.getSpec().getManagedBy().equals("kubernetes.io/job-controller")) {
            return Result.done();
        }
        boolean isUpToDate = expectations.areMet(key);
        List<Pod> mine = pods.controlledBy(job.getMetadata().getUid());
        boolean isDeleted = job.getMetadata().getDeletionTimestamp() != null; // it may wait for its pods to go first
        if (isDeleted || Jobs.isFinished(job)) {
            release(mine);
            return Result.done();
        }
        if (!isUpToDate || isLate(key, job)) {
            return Result.done(); // the event we wait for brings us back
        }
        return new Round(key, job, mine, context.clock().instant()).play();
    }

    private boolean isLate(ObjectKey key, Job job) {
        return version(job) < written.getOrDefault(key, 0L);
    }

    private static long version(Job job) {
        return Long.parseLong(job.getMetadata().getResourceVersion());
    }

    private void releaseOrphans(ObjectKey key) {
        release(pods.inNamespace(key.namespace()).stream()
                .filter(pod -> Owners.controllerOf(pod)
                        .filter(owner ->
                                owner.getKind().equals("Job") && owner.getName().equals(key.name()))
                        .isPresent())
                .toList());
    }

    private void release(List<Pod> ended) {
        ended.stream().filter(Jobs::isTracked).forEach(this::dropFinalizer);
    }

    private void dropFinalizer(Pod pod) {
        released.add(pod.getMetadata().getUid());
        context.api()
                .change(
                        pod,
                        live -> new PodBuilder(live)
                                .editMetadata()
                                .removeFromFinalizers(Jobs.FINALIZER)
                                .endMetadata()
                                .build());
    }

    /** One look at one Job. */
    private final class Round {
        private final ObjectKey key;
        private Job job;
        private final List<Pod> mine;
        private final List<Pod> active;
        private final Instant now;
        private final IndexFailures failures;
        private JobStatus status;

        Round(ObjectKey key, Job job, List<Pod> mine, Instant now) {
            this.key = key;
            this.job = job;
            this.mine = mine;
            this.active = mine.stream().filter(PodState::isActive).toList();
            this.now = now;
            this.failures = IndexFailures.of(job, mine);
            this.status = Jobs.status(job);
        }

        Result play() {
            if (status.getStartTime() == null && !Jobs.isSuspended(job)) {
                status = new JobStatusBuilder(status)
                        .withStartTime(Values.text(now))
                        .build();
            }
            PodCounts tally = count();
            Optional<Outcome> outcome = Outcome.of(new Outcome.Evidence(job, status, tally, mine, now));
            if (outcome.isPresent()) {
                return end(tally, outcome.get());
            }
            Result next = Jobs.isSuspended(job) ? suspend() : work(tally);
            report(tally);
            return next;
        }

        /** Writes new endings down before their finalizers go, so that a crash in between counts none twice. */
        private PodCounts count() {
            PodCounts before = PodCounts.of(job);
            List<Pod> open = mine.stream()
                    .filter(pod -> !released.contains(pod.getMetadata().getUid()))
                    .toList();
            PodCounts noted = before.noting(job, open, failures);
            Set<String> tracked = new LinkedHashSet<>();
            open.stream()
                    .filter(Jobs::isTracked)
                    .map(pod -> pod.getMetadata().getUid())
                    .forEach(tracked::add);
            boolean hasNews = !noted.equals(before);
            if (hasNews) {
                write(noted.into(status));
            }
            for (Pod pod : open) {
                if (Jobs.isTracked(pod) && isDone(pod, noted)) {
                    dropFinalizer(pod);
                    tracked.remove(pod.getMetadata().getUid());
                }
            }
            return noted.settled(tracked);
        }

        /** Written down, or nothing to write down: it may go. */
        private boolean isDone(Pod pod, PodCounts noted) {
            boolean isIgnored = PodCounts.isLost(job, pod)
                    && !failures.isNeeded(pod, noted)
                    && FailurePolicy.on(job, pod).is("Ignore");
            return noted.isUncounted(pod.getMetadata().getUid())
                    || (Jobs.isIndexed(job) && Jobs.isSucceeded(pod))
                    || isIgnored;
        }

        /** First the decision, then the end of the pods, then the final condition. */
        private Result end(PodCounts tally, Outcome outcome) {
            delete(active);
            boolean isOver = active.isEmpty()
                    && mine.stream().allMatch(pod -> PodState.isFinished(pod) && !failures.isNeeded(pod, tally))
                    && !tally.hasUncounted();
            String decided = outcome.isSuccess() ? "SuccessCriteriaMet" : "FailureTarget";
            status = Jobs.with(status, decided, "True", outcome.reason(), outcome.message(), now);
            if (isOver) {
                String ended = outcome.isSuccess() ? "Complete" : "Failed";
                status = Jobs.with(status, ended, "True", outcome.reason(), outcome.message(), now);
                if (outcome.isSuccess()) {
                    status = new JobStatusBuilder(status)
                            .withCompletionTime(Values.text(now))
                            .build();
                    context.events().normal(job, "Completed", "Job completed");
                } else {
                    context.events().warning(job, outcome.reason(), outcome.message());
                }
            }
            report(tally);
            return isOver ? Result.done() : Result.again(Duration.ofSeconds(1));
        }

        private Result suspend() {
            delete(active);
            if (!Jobs.isTrue(status, "Suspended")) {
                status = Jobs.with(status, "Suspended", "True", "JobSuspended", "Job suspended", now);
                context.events().normal(job, "Suspended", "Job suspended");
            }
            status = new JobStatusBuilder(status).withStartTime(null).build();
            return Result.done();
        }

        private Result work(PodCounts tally) {
            if (Jobs.isTrue(status, "Suspended")) {
                status = Jobs.with(status, "Suspended", "False", "JobResumed", "Job resumed", now);
                status = new JobStatusBuilder(status)
                        .withStartTime(Values.text(now))
                        .build();
                context.events().normal(job, "Resumed", "Job resumed");
            }
            int wanted = wantedActive(tally);
            if (active.size() > wanted) {
                delete(PodRank.leastWantedFirst(active, active).subList(0, active.size() - wanted));
            }
            int missing = wanted - active.size() - terminating();
            Duration wait = missing > 0 ? backoff(tally) : Duration.ZERO;
            if (missing > 0 && wait.isZero()) {
                create(Math.min(missing, BURST), tally);
            }
            return Stream.of(Optional.of(wait).filter(Duration::isPositive), nextTry(tally), deadline())
                    .flatMap(Optional::stream)
                    .min(Duration::compareTo)
                    .map(Result::again)
                    .orElse(Result.done());
        }

        /** When an index that has failed may be tried again. */
        private Optional<Duration> nextTry(PodCounts tally) {
            if (job.getSpec().getBackoffLimitPerIndex() == null) {
                return Optional.empty();
            }
            return freeIndexes(tally).stream()
                    .map(index -> failures.wait(index, POD_BACKOFF, now))
                    .filter(Duration::isPositive)
                    .min(Duration::compareTo);
        }

        private Optional<Duration> deadline() {
            Long seconds = job.getSpec().getActiveDeadlineSeconds();
            return seconds == null || status.getStartTime() == null
                    ? Optional.empty()
                    : Optional.of(positive(Duration.between(
                            now, Values.time(status.getStartTime()).plusSeconds(seconds))));
        }

        private int wantedActive(PodCounts tally) {
            int parallel = Jobs.parallelism(job);
            if (Jobs.completions(job).isEmpty()) {
                return tally.allSucceeded() > 0 ? Math.min(active.size(), parallel) : parallel;
            }
            int open = Jobs.completions(job).getAsInt()
                    - tally.allSucceeded()
                    - tally.failedIndexes().size();
            return Math.max(0, Math.min(parallel, open));
        }

        /** Pods on their way out still use their place when the Job asks to wait for that. */
        private int terminating() {
            return "Failed".equals(job.getSpec().getPodReplacementPolicy())
                    ? (int) mine.stream()
                            .filter(pod -> PodState.isDeleting(pod) && !PodState.isFinished(pod))
                            .count()
                    : 0;
        }

        private Duration backoff(PodCounts tally) {
            if (job.getSpec().getBackoffLimitPerIndex() != null) {
                return freeIndexes(tally).stream()
                        .map(index -> failures.wait(index, POD_BACKOFF, now))
                        .min(Duration::compareTo)
                        .orElse(Duration.ZERO);
            }
            if (tally.allFailed() == 0) {
                return Duration.ZERO;
            }
            Instant latest = mine.stream()
                    .filter(Jobs::isFailed)
                    .map(Jobs::finishedAt)
                    .max(Instant::compareTo)
                    .orElse(Instant.EPOCH);
            boolean recovered = mine.stream()
                    .filter(Jobs::isSucceeded)
                    .anyMatch(pod -> Jobs.finishedAt(pod).isAfter(latest));
            Duration left = Duration.between(now, latest.plus(POD_BACKOFF.after(tally.allFailed())));
            return recovered || left.isNegative() || latest.equals(Instant.EPOCH) ? Duration.ZERO : left;
        }

        private void create(int count, PodCounts tally) {
            List<Integer> free = Jobs.isIndexed(job)
                    ? freeIndexes(tally).stream()
                            .filter(index ->
                                    failures.wait(index, POD_BACKOFF, now).isZero())
                            .limit(count)
                            .toList()
                    : List.of();
            int number = Jobs.isIndexed(job) ? free.size() : count;
            for (int each = 0; each < number; each++) {
                expectations.expectCreation(key);
                try {
                    Pod pod = context.api().create(Jobs.isIndexed(job) ? indexed(free.get(each)) : JobPods.any(job));
                    String name = pod.getMetadata().getName();
                    context.events().normal(job, "SuccessfulCreate", "Created pod: " + name);
                } catch (KubernetesClientException e) {
                    expectations.creationEnded(key);
                    context.events().warning(job, "FailedCreate", "Error creating: " + e.getMessage());
                    throw e;
                }
            }
        }

        private Pod indexed(int index) {
            return JobPods.indexed(job, index, failures.of(index));
        }

        /** Those that have neither ended nor a pod. */
        private List<Integer> freeIndexes(PodCounts tally) {
            NavigableSet<Integer> taken = new TreeSet<>(tally.completedIndexes());
            taken.addAll(tally.failedIndexes());
            active.forEach(pod -> Jobs.index(pod).ifPresent(taken::add));
            return IntStream.range(0, Jobs.completions(job).orElse(0))
                    .filter(index -> !taken.contains(index))
                    .limit(MAX_FREE_INDEXES)
                    .boxed()
                    .toList();
        }

        private void delete(List<Pod> unwanted) {
            for (Pod pod : unwanted) {
                dropFinalizer(pod); // we no longer want it: its end is neither success nor failure
                if (expectations.delete(key, pod, context.api())) {
                    context.events()
                            .normal(
                                    job,
                                    "SuccessfulDelete",
                                    "Deleted pod: " + pod.getMetadata().getName());
                }
            }
        }

        private void report(PodCounts tally) {
            List<Pod> present = mine.stream().filter(PodState::isActive).toList();
            int ready = (int) present.stream().filter(PodState::isReady).count();
            int ending = (int) mine.stream()
                    .filter(pod -> PodState.isDeleting(pod) && !PodState.isFinished(pod))
                    .count();
            boolean isOver = Jobs.isTrue(status, "Complete") || Jobs.isTrue(status, "Failed");
            JobStatus counted = new JobStatusBuilder(tally.into(status))
                    .withActive(present.isEmpty() || isOver ? null : (Integer) present.size())
                    .withReady(isOver ? 0 : ready)
                    .withTerminating(isOver ? 0 : ending)
                    .build();
            write(counted);
        }

        /** Refused when our copy of the Job is late: counting on it could count a pod twice. */
        private void write(JobStatus wanted) {
            if (!wanted.equals(Jobs.status(job))) {
                job = context.api()
                        .updateStatus(new JobBuilder(job).withStatus(wanted).build());
                written.put(key, version(job));
                status = Jobs.status(job);
            }
        }
    }

    private static Duration positive(Duration wait) {
        return wait.isNegative() || wait.isZero() ? Duration.ofSeconds(1) : wait;
    }
}
