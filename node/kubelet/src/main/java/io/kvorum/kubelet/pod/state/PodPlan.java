package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes a pod's next actions from its desired and observed state. Pure: the same inputs give the same plan, and executing a plan
 * twice is harmless. {@code wakeAt} is the time at which the plan changes without new input.
 */
public record PodPlan(List<Action> actions, Optional<Instant> wakeAt) {
    private static final Duration SHORTEST_GRACE = Duration.ofSeconds(2);

    public PodPlan {
        actions = List.copyOf(actions);
    }

    /** The inputs of a plan; {@code notes} is keyed by container name. */
    public record Situation(
            Pod pod,
            PodObservation observed,
            Map<String, ContainerRecord> notes,
            ResizeState resize,
            DesiredState intent,
            Instant now) {
        ContainerRecord note(String name) {
            return notes.getOrDefault(name, ContainerRecord.EMPTY);
        }

        /** Returns true if an exited container is restarted. */
        boolean restarts(Container container, ObservedContainer ended) {
            ContainerRecord note = note(container.getName());
            return note.isReplaced(ended)
                    || (note.hasFailedProbe(ended) && RestartRules.restartsAfterFailedProbe(pod, container))
                    || RestartRules.restarts(pod, container, ended);
        }

        /** A container counts as running only after its postStart hook has returned. */
        boolean isCreating(ObservedContainer container) {
            ContainerRecord note = note(container.name());
            return container.state() == ObservedContainer.State.CREATED
                    || (note.isBeginning(container) && intent instanceof DesiredState.Run);
        }

        /** True if no container will be started any more. */
        public boolean isEnding() {
            return !(intent instanceof DesiredState.Run) || PodPhase.of(this).isFinal();
        }
    }

    public static PodPlan of(Situation situation) {
        Planning planning = new Planning(situation);
        switch (situation.intent()) {
            case DesiredState.Run _ -> planning.run();
            case DesiredState.Finish finish -> planning.end(finish.grace(), finish.since());
            case DesiredState.Evict evict -> {
                if (planning.end(evict.grace(), evict.since()) && PodPhase.isEndKnownToApi(situation.pod())) {
                    planning.clear();
                }
            }
            case DesiredState.Delete delete -> {
                if (planning.end(delete.grace(), delete.since())) {
                    planning.vanish();
                }
            }
        }
        return new PodPlan(planning.actions, planning.wakeAt);
    }

    /** Returns true for a stop that containerd would repeat when it removes the sandbox, with all calls of the CNI plugins. */
    public boolean isStopBeforeRemoval(Action action) {
        return action instanceof Action.StopSandbox stop && actions.contains(new Action.RemoveSandbox(stop.id()));
    }

    /** Identifies a wait that affects the whole pod, such as for volumes or the network. */
    public static final String WHOLE_POD = "";

    private static final class Planning {
        private final Situation situation;
        private final Pod pod;
        private final PodObservation observed;
        private final List<Action> actions = new ArrayList<>();
        private final List<ObservedContainer> resized = new ArrayList<>();
        private Optional<Instant> wakeAt = Optional.empty();

        Planning(Situation situation) {
            this.situation = situation;
            this.pod = situation.pod();
            this.observed = situation.observed();
        }

        void run() {
            if (PodPhase.of(situation).isFinal()) {
                end(graceOf(pod), situation.now());
                return;
            }
            DesiredStateTracker.activeDeadline(pod).ifPresent(this::wake);
            Optional<ObservedSandbox> sandbox = observed.currentSandbox();
            if (sandbox.isEmpty()) {
                runInNewSandbox();
                return;
            }
            startEphemerals(sandbox.get().id());
            if (runInits(sandbox.get().id())) {
                runMains(sandbox.get().id());
            }
            resize();
            sweep();
        }

        private void startEphemerals(String sandboxId) {
            for (Container container : EphemeralContainers.of(pod)) {
                if (observed.latest(container.getName()).isEmpty()) {
                    start(container, 0, sandboxId, Duration.ZERO);
                }
            }
        }

        /**
         * Reconciles the main containers in order. A running postStart hook delays the following containers; users rely on this
         * behaviour.
         */
        private void runMains(String sandboxId) {
            for (Container container : pod.getSpec().getContainers()) {
                Optional<ObservedContainer> latest = observed.latestIn(sandboxId, container.getName());
                if (isFinished(container)) {
                    continue;
                }
                keep(container, latest, sandboxId);
                boolean hasHook = container.getLifecycle() != null
                        && container.getLifecycle().getPostStart() != null;
                boolean beginning = latest.isEmpty()
                        || latest.filter(situation.note(container.getName())::isBeginning)
                                .isPresent();
                if (hasHook && beginning) {
                    return;
                }
            }
        }

        /**
         * Returns true if the container has completed, even in an earlier sandbox: a completed container does not run again after a
         * reboot.
         */
        private boolean isFinished(Container container) {
            return observed.latest(container.getName())
                    .filter(latest -> latest.isExited() && !situation.restarts(container, latest))
                    .isPresent();
        }

        private void runInNewSandbox() {
            observed.containers().stream()
                    .filter(ObservedContainer::mayRun)
                    .forEach(orphan ->
                            stop(orphan, SHORTEST_GRACE, "Pod sandbox changed, it will be killed and re-created."));
            if (observed.hasRunningContainers()) {
                return; // their exit codes decide whether the pod needs a new sandbox
            }
            Instant notBefore = situation.note(WHOLE_POD).notBefore();
            if (notBefore.isAfter(situation.now())) {
                wake(notBefore);
            } else {
                int attempt = observed.sandboxes().isEmpty()
                        ? 0
                        : observed.sandboxes().getFirst().attempt() + 1;
                actions.add(new Action.CreateSandbox(attempt));
            }
        }

        /** Reconciles the init containers. Returns true if the main containers may run. */
        private boolean runInits(String sandboxId) {
            boolean begun = pod.getSpec().getContainers().stream()
                    .anyMatch(container ->
                            observed.latestIn(sandboxId, container.getName()).isPresent());
            for (Container init : pod.getSpec().getInitContainers()) {
                Optional<ObservedContainer> latest = observed.latestIn(sandboxId, init.getName());
                if (PodPhase.isSidecar(init)) {
                    keep(init, latest, sandboxId);
                    boolean started = latest.filter(situation.note(init.getName())::isStarted)
                            .isPresent();
                    if (!begun && !started) {
                        return false;
                    }
                } else if (!begun && latest.filter(ObservedContainer::succeeded).isEmpty()) {
                    keep(init, latest, sandboxId);
                    return false;
                }
            }
            return true;
        }

        /** Reconciles one container with its restart policy. */
        private void keep(Container container, Optional<ObservedContainer> inSandbox, String sandboxId) {
            if (inSandbox.isEmpty()) {
                int attempt = observed.latest(container.getName())
                        .map(previous -> previous.attempt() + 1)
                        .orElse(0);
                start(container, attempt, sandboxId, Duration.ZERO);
                return;
            }
            ObservedContainer there = inSandbox.get();
            switch (there.state()) {
                case CREATED -> {
                    actions.add(new Action.RemoveContainer(there));
                    start(container, there.attempt(), sandboxId, Duration.ZERO);
                }
                case RUNNING -> restartIfUnfit(container, there);
                case UNKNOWN ->
                    stop(there, SHORTEST_GRACE, "Container " + container.getName() + " is in an unknown state.");
                case EXITED -> {
                    if (situation.restarts(container, there)) {
                        restart(container, there, sandboxId);
                    }
                }
            }
        }

        private void restartIfUnfit(Container container, ObservedContainer there) {
            Optional<ContainerRecord.Failure> failure =
                    situation.note(container.getName()).failureOf(there);
            boolean isInit = pod.getSpec().getInitContainers().contains(container);
            boolean runsOnce = isInit && !PodPhase.isSidecar(container);
            if (!runsOnce && !there.definition().equals(ContainerHash.of(container))) {
                String why = isInit
                        ? "Init container %s definition changed"
                        : "Container %s definition changed, will be restarted";
                replace(there, why.formatted(container.getName()));
            } else if (failure.isPresent()) {
                stop(there, failure.get().grace().orElse(graceOf(pod)), killMessage(container, there, failure.get()));
            } else {
                switch (situation.resize().next(container, there)) {
                    case NONE -> {}
                    case UPDATE -> resized.add(there);
                    case RESTART ->
                        replace(there, "Container %s resize requires restart".formatted(container.getName()));
                }
            }
        }

        private String killMessage(Container container, ObservedContainer there, ContainerRecord.Failure failure) {
            if (!situation.note(container.getName()).hasFailedProbe(there)) {
                return failure.message();
            }
            if (pod.getSpec().getInitContainers().contains(container)) {
                return failure.message().replaceFirst("^Container", "Init container");
            }
            if (RestartRules.restartsAfterFailedProbe(pod, container)) {
                return failure.message() + ", will be restarted";
            }
            boolean isLast = pod.getSpec().getContainers().stream()
                    .allMatch(each -> each.getName().equals(there.name()) || isFinished(each));
            return isLast ? "Stopping container " + there.name() : failure.message();
        }

        private void resize() {
            Instant notBefore = situation
                    .resize()
                    .failure()
                    .map(ResizeState.Failure::retryAt)
                    .orElse(Instant.EPOCH);
            if (!resized.isEmpty() && notBefore.isAfter(situation.now())) {
                wake(notBefore);
            } else if (!resized.isEmpty()) {
                actions.add(new Action.ResizeContainers(resized));
            }
        }

        private void restart(Container container, ObservedContainer ended, String sandboxId) {
            Duration wait = RestartBackoff.before(ended, situation.note(container.getName()));
            Instant due = ended.finishedAt().plus(wait);
            if (due.isAfter(situation.now())) {
                wake(due);
                Optional.of(situation.note(container.getName()).notBefore())
                        .filter(situation.now()::isBefore)
                        .ifPresent(this::wake);
            } else {
                start(container, ended.attempt() + 1, sandboxId, RestartBackoff.after(wait));
            }
        }

        private void start(Container container, int attempt, String sandboxId, Duration nextBackoff) {
            Instant notBefore = situation.note(container.getName()).notBefore();
            if (notBefore.isAfter(situation.now())) {
                wake(notBefore);
            } else {
                actions.add(new Action.StartContainer(container.getName(), attempt, sandboxId, nextBackoff));
            }
        }

        private void replace(ObservedContainer container, String why) {
            Duration grace = graceOf(pod);
            if (!isStopping(container, grace)) {
                actions.add(new Action.ReplaceContainer(new Action.StopContainer(container, grace, why)));
            }
        }

        private void stop(ObservedContainer container, Duration grace, String why) {
            if (!isStopping(container, grace)) {
                actions.add(new Action.StopContainer(container, grace, why));
            }
        }

        private boolean isStopping(ObservedContainer container, Duration grace) {
            return situation
                    .note(container.name())
                    .isStopping(container, situation.now().plus(grace));
        }

        /** Keeps one exited container per name besides the newest, with its sandbox, for its log and state. */
        private void sweep() {
            for (Container container : PodPhase.containersAndInits(pod)) {
                observed.of(container.getName()).stream()
                        .skip(2)
                        .filter(ObservedContainer::isExited)
                        .forEach(old -> actions.add(new Action.RemoveContainer(old)));
            }
            observed.sandboxes().stream()
                    .skip(1)
                    .filter(old -> !old.ready())
                    .filter(old -> observed.containers().stream()
                            .noneMatch(container -> container.sandboxId().equals(old.id())))
                    .forEach(old -> actions.add(new Action.RemoveSandbox(old.id())));
        }

        /** Stops the main containers, then the sidecars in reverse order, then the sandbox. Returns true once nothing is running. */
        boolean end(Duration grace, Instant since) {
            List<Container> sidecars = pod.getSpec().getInitContainers().stream()
                    .filter(PodPhase::isSidecar)
                    .toList();
            List<ObservedContainer> running = observed.containers().stream()
                    .filter(ObservedContainer::mayRun)
                    .toList();
            List<ObservedContainer> mains = running.stream()
                    .filter(container -> sidecars.stream()
                            .noneMatch(sidecar -> sidecar.getName().equals(container.name())))
                    .toList();
            Duration left = grace.minus(Duration.between(since, situation.now()));
            Duration enough = left.compareTo(SHORTEST_GRACE) < 0 ? SHORTEST_GRACE : left;
            if (!mains.isEmpty()) {
                mains.forEach(container -> stop(container, enough, "Stopping container " + container.name()));
                return false;
            }
            if (!running.isEmpty()) {
                sidecars.reversed().stream()
                        .flatMap(sidecar -> running.stream()
                                .filter(container -> container.name().equals(sidecar.getName())))
                        .findFirst()
                        .ifPresent(container -> stop(container, enough, "Stopping container " + container.name()));
                return false;
            }
            observed.sandboxes().stream()
                    .filter(ObservedSandbox::ready)
                    .forEach(sandbox -> actions.add(new Action.StopSandbox(sandbox.id())));
            return true;
        }

        /**
         * Frees a terminated pod's resources, but only after its final status is stored, because the status cannot be computed
         * afterwards.
         */
        void clear() {
            if (!observed.sandboxes().isEmpty()) {
                observed.sandboxes().forEach(sandbox -> actions.add(new Action.RemoveSandbox(sandbox.id())));
                actions.add(new Action.TearDown());
            }
        }

        void vanish() {
            observed.sandboxes().forEach(sandbox -> actions.add(new Action.RemoveSandbox(sandbox.id())));
            observed.containers().stream()
                    .filter(container -> observed.sandboxes().stream()
                            .noneMatch(sandbox -> sandbox.id().equals(container.sandboxId())))
                    .forEach(container -> actions.add(new Action.RemoveContainer(container)));
            actions.add(new Action.TearDown());
            actions.add(new Action.Conclude());
        }

        private void wake(Instant at) {
            wakeAt = wakeAt.filter(earlier -> earlier.isBefore(at)).or(() -> Optional.of(at));
        }
    }

    public static Duration graceOf(Pod pod) {
        return Duration.ofSeconds(Optional.ofNullable(pod.getSpec().getTerminationGracePeriodSeconds())
                .orElse(30L));
    }
}
