package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountStatus;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.kubelet.desired.PodRef;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Computes one container's API status. Pure. */
public final class ContainerStatusGenerator {
    /** The termination messages of a pod's containers share this size. */
    private static final int MAX_POD_MESSAGE_BYTES = 12 << 10;

    private final PodPlan.Situation situation;
    private final boolean initialized;
    private final boolean isPodOver;
    private final BooleanSupplier supportsRecursiveReadOnly;

    ContainerStatusGenerator(
            PodPlan.Situation situation,
            boolean initialized,
            boolean isPodOver,
            BooleanSupplier supportsRecursiveReadOnly) {
        this.situation = situation;
        this.initialized = initialized;
        this.isPodOver = isPodOver;
        this.supportsRecursiveReadOnly = supportsRecursiveReadOnly;
    }

    /**
     * Returns the statuses of the init containers in the order of the spec. {@code before} is the stored pod status, which is used for
     * containers that the runtime has removed.
     */
    List<ContainerStatus> initContainers(PodStatus before) {
        return situation.pod().getSpec().getInitContainers().stream()
                .map(container -> of(container, true, before.getInitContainerStatuses()))
                .toList();
    }

    /** Returns the statuses sorted by container name. */
    List<ContainerStatus> containers(PodStatus before) {
        List<ContainerStatus> statuses =
                sorted(situation.pod().getSpec().getContainers(), before.getContainerStatuses());
        if (isPodOver && initialized) {
            statuses.stream()
                    .filter(status -> status.getState().getWaiting() != null)
                    .forEach(status -> status.setState(unknown()));
        }
        return statuses;
    }

    /**
     * Returns the statuses of the ephemeral containers, sorted by name. These containers have no probes, so they are never ready and
     * {@code started} is unset.
     */
    List<ContainerStatus> ephemeralContainers(PodStatus before) {
        List<ContainerStatus> statuses =
                sorted(EphemeralContainers.of(situation.pod()), before.getEphemeralContainerStatuses());
        for (ContainerStatus status : statuses) {
            status.setReady(false);
            status.setStarted(null);
        }
        return statuses;
    }

    private List<ContainerStatus> sorted(List<Container> containers, List<ContainerStatus> published) {
        return containers.stream()
                .map(container -> of(container, false, published))
                .sorted(Comparator.comparing(ContainerStatus::getName))
                .toList();
    }

    /**
     * Returns a container's status, but keeps the published terminated status if a container that cannot restart runs again, as an init
     * container does after a reboot. The API server would reject the new status.
     */
    private ContainerStatus of(Container container, boolean init, List<ContainerStatus> published) {
        Optional<ContainerStatus> before = published.stream()
                .filter(status -> status.getName().equals(container.getName()))
                .findFirst();
        ContainerStatus current = current(container, init, before);
        return before.filter(old -> current.getState().getTerminated() == null && isFinal(container, old))
                .map(old -> new ContainerStatusBuilder(old).build())
                .orElse(current);
    }

    private boolean isFinal(Container container, ContainerStatus status) {
        return status.getState() != null
                && status.getState().getTerminated() != null
                && !RestartRules.apiAllowsRestart(
                        situation.pod(),
                        container,
                        Objects.requireNonNullElse(
                                status.getState().getTerminated().getExitCode(), 0));
    }

    /** A copy from another node lacks the tag, which operators compare with the one that they have set. */
    private static boolean runsCopy(Container container, ObservedContainer observed) {
        return (ImageVersion.namesCopy(observed.image()) || ImageVersion.isDigest(observed.image()))
                && observed.definition().equals(ContainerHash.of(container));
    }

    private ContainerStatus current(Container container, boolean init, Optional<ContainerStatus> before) {
        List<ObservedContainer> history = situation.observed().of(container.getName());
        ContainerRecord note = situation.note(container.getName());
        if (history.isEmpty() || (history.getFirst().attempt() == 0 && situation.isCreating(history.getFirst()))) {
            return notCreated(container, note, init, before);
        }
        ObservedContainer latest = history.getFirst();
        ContainerStatusBuilder status = new ContainerStatusBuilder()
                .withName(container.getName())
                .withContainerID("containerd://" + latest.id())
                .withImage(
                        latest.image().isEmpty() || runsCopy(container, latest) ? container.getImage() : latest.image())
                .withImageID(latest.imageRef())
                .withRestartCount(latest.attempt())
                .withReady(isReady(container, latest, note, init))
                .withStarted(note.isStarted(latest))
                .withState(state(container, latest, note))
                .withLastState(new ContainerState())
                .withAllocatedResources(allocated(container))
                .withResources(situation.resize().resourcesOf(container, Optional.of(latest)))
                .withVolumeMounts(mounts(container));
        latest.user()
                .ifPresent(user -> status.withNewUser()
                        .withNewLinux()
                        .withUid(user.getUid())
                        .withGid(user.getGid())
                        .withSupplementalGroups(user.getSupplementalGroupsList())
                        .endLinux()
                        .endUser());
        if (isWaiting(container, latest)) {
            status.withLastState(terminated(latest));
        } else if (!isPodOver && history.size() > 1 && history.get(1).isExited()) {
            status.withLastState(terminated(history.get(1)));
        }
        return status.build();
    }

    private ContainerStatus notCreated(
            Container container, ContainerRecord note, boolean init, Optional<ContainerStatus> before) {
        boolean concluded = before.map(ContainerStatus::getState)
                .filter(state -> state.getTerminated() != null)
                .isPresent();
        if (concluded && ((init && initialized) || !(situation.intent() instanceof DesiredState.Run))) {
            return new ContainerStatusBuilder(before.get()).build();
        }
        boolean wasRunning = before.map(ContainerStatus::getState)
                .filter(state -> state.getRunning() != null)
                .isPresent();
        return new ContainerStatusBuilder()
                .withName(container.getName())
                .withImage(container.getImage())
                .withImageID("")
                .withRestartCount(before.map(ContainerStatus::getRestartCount).orElse(0))
                .withReady(false)
                .withStarted(false)
                .withState(isPodOver && wasRunning ? unknown() : waiting(reasonOf(note)))
                .withLastState(new ContainerState())
                .withVolumeMounts(mounts(container))
                .build();
    }

    private static ContainerState unknown() {
        return new ContainerStateBuilder()
                .withNewTerminated()
                .withExitCode(137)
                .withReason("ContainerStatusUnknown")
                .withMessage("The container could not be located when the pod was terminated")
                .endTerminated()
                .build();
    }

    private List<VolumeMountStatus> mounts(Container container) {
        return container.getVolumeMounts().stream().map(this::mount).toList();
    }

    private VolumeMountStatus mount(VolumeMount mount) {
        VolumeMountStatus status = new VolumeMountStatus();
        status.setName(mount.getName());
        status.setMountPath(mount.getMountPath());
        if (Boolean.TRUE.equals(mount.getReadOnly())) {
            String wanted = mount.getRecursiveReadOnly();
            boolean isRecursive = "Enabled".equals(wanted)
                    || ("IfPossible".equals(wanted) && supportsRecursiveReadOnly.getAsBoolean());
            status.setReadOnly(true);
            status.setRecursiveReadOnly(isRecursive ? "Enabled" : "Disabled");
        }
        return status;
    }

    private static Map<String, Quantity> allocated(Container container) {
        return AllocatedResources.resourcesOf(container).getRequests();
    }

    private ContainerRecord.Waiting reasonOf(ContainerRecord note) {
        boolean hasInits = !situation.pod().getSpec().getInitContainers().isEmpty();
        return note.waiting()
                .orElse(new ContainerRecord.Waiting(hasInits ? "PodInitializing" : "ContainerCreating", ""));
    }

    private static boolean isReady(Container container, ObservedContainer latest, ContainerRecord note, boolean init) {
        if (init && !PodPhase.isSidecar(container)) {
            return latest.succeeded();
        }
        return note.isReady(latest);
    }

    /** Returns true if the container has exited and is waiting to restart. */
    private boolean isWaiting(Container container, ObservedContainer latest) {
        if (!latest.isExited() || situation.isEnding()) {
            return false;
        }
        ContainerRecord note = situation.note(container.getName());
        return situation.restarts(container, latest)
                && (note.waiting().isPresent()
                        || !RestartRules.apiAllowsRestart(situation.pod(), container, latest.exitCode())
                        || due(latest, note).isAfter(situation.now()));
    }

    private static Instant due(ObservedContainer latest, ContainerRecord note) {
        return latest.finishedAt().plus(RestartBackoff.before(latest, note));
    }

    private ContainerState state(Container container, ObservedContainer latest, ContainerRecord note) {
        if (situation.isCreating(latest)) {
            return waiting(reasonOf(note));
        }
        return switch (latest.state()) {
            case CREATED, RUNNING, UNKNOWN ->
                new ContainerStateBuilder()
                        .withNewRunning()
                        .withStartedAt(text(latest.startedAt()))
                        .endRunning()
                        .build();
            case EXITED ->
                isWaiting(container, latest) ? waiting(whyNotRestarted(container, latest, note)) : terminated(latest);
        };
    }

    /**
     * Returns the waiting reason of a container that has not restarted yet: the error of the last start until its retry time, and then
     * the back-off.
     */
    private ContainerRecord.Waiting whyNotRestarted(
            Container container, ObservedContainer latest, ContainerRecord note) {
        boolean isDue = !due(latest, note).isAfter(situation.now());
        boolean hasRecentError = note.waiting().isPresent() && note.notBefore().isAfter(situation.now());
        return isDue || hasRecentError ? reasonOf(note) : crashLoop(container, latest, note);
    }

    private ContainerRecord.Waiting crashLoop(Container container, ObservedContainer latest, ContainerRecord note) {
        Duration wait = RestartBackoff.before(latest, note);
        PodRef pod = PodRef.of(situation.pod());
        return new ContainerRecord.Waiting(
                "CrashLoopBackOff",
                "back-off %s restarting failed container=%s pod=%s_%s(%s)"
                        .formatted(goDuration(wait), container.getName(), pod.name(), pod.namespace(), pod.uid()));
    }

    /** Formats a duration as Go does: 10s, 1m20s, 5m0s. */
    static String goDuration(Duration duration) {
        long seconds = duration.toSeconds();
        return seconds < 60 ? seconds + "s" : seconds / 60 + "m" + seconds % 60 + "s";
    }

    private static ContainerState waiting(ContainerRecord.Waiting why) {
        var builder = new ContainerStateBuilder().withNewWaiting().withReason(why.reason());
        if (!why.message().isEmpty()) {
            builder.withMessage(why.message());
        }
        return builder.endWaiting().build();
    }

    private ContainerState terminated(ObservedContainer ended) {
        String usual = ended.exitCode() == 0 ? "Completed" : "Error";
        var builder = new ContainerStateBuilder()
                .withNewTerminated()
                .withExitCode(ended.exitCode())
                .withReason(ended.reason().isEmpty() ? usual : ended.reason())
                .withStartedAt(text(ended.startedAt()))
                .withFinishedAt(text(ended.finishedAt()))
                .withContainerID("containerd://" + ended.id());
        if (!ended.message().isEmpty()) {
            int limit = MAX_POD_MESSAGE_BYTES
                    / PodPhase.allContainers(situation.pod()).size();
            byte[] bytes = ended.message().getBytes(StandardCharsets.UTF_8);
            builder.withMessage(new String(bytes, 0, Math.min(limit, bytes.length), StandardCharsets.UTF_8));
        }
        return builder.endTerminated().build();
    }

    public static String text(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
