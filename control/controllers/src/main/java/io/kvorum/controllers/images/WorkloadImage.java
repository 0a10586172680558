package io.kvorum.controllers.images;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageReferences;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.objects.Tolerations;
import io.kvorum.client.objects.TrustedPlacement;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the uses of one image by one workload. Not thread-safe. */
final class WorkloadImage {
    /**
     * The pod that a controller would create next.
     *
     * @param node the only node of its template; empty if the scheduler selects one
     * @param created orders the candidates, in RFC 3339 format
     */
    record Model(PodSpec spec, String node, boolean canMove, String created) {}

    /** @param time in RFC 3339 format */
    record Start(String node, ImageVersion version, String revision, String time) {}

    final ImagePlan.Key key;
    /** The nodes of the unfinished pods. */
    final SortedSet<String> nodes = new TreeSet<>();
    /** The nodes of the pods that have not started the image yet. */
    final SortedSet<String> waiting = new TreeSet<>();
    /** The latest start on each node. */
    final NavigableMap<String, Start> starts = new TreeMap<>();

    /** True for a CronJob, whose image is needed although no pod may have pulled it yet. */
    boolean isScheduled;

    /** Null if all pods have finished. */
    @Nullable
    Model model;

    WorkloadImage(ImagePlan.Key key) {
        this.key = key;
    }

    void add(Model candidate) {
        if (model == null || candidate.created().compareTo(model.created()) > 0) {
            model = candidate;
        }
    }

    void add(Pod pod) {
        String node = Objects.requireNonNullElse(pod.getSpec().getNodeName(), "");
        if (node.isEmpty()) {
            return;
        }
        Optional<ContainerStatus> started = statusIn(pod);
        if (!PodState.isFinished(pod)) {
            nodes.add(node);
            if (started.isEmpty()) {
                waiting.add(node);
            }
        }
        started.flatMap(status -> ImageVersion.of(key.image(), status.getImageID())
                        .map(version -> new Start(node, version, ImagePlan.Run.revisionOf(pod), startTime(status))))
                .ifPresent(start ->
                        starts.merge(node, start, (old, _) -> start.time().compareTo(old.time()) > 0 ? start : old));
    }

    private Optional<ContainerStatus> statusIn(Pod pod) {
        if (pod.getStatus() == null) {
            return Optional.empty();
        }
        List<String> names = containers(pod.getSpec())
                .filter(container -> key.image().equals(container.getImage()))
                .map(Container::getName)
                .toList();
        // After a change of the pod, a status may still describe the previous image.
        boolean isUnchanged = Objects.equals(pod.getMetadata().getGeneration(), 1L);
        return Stream.of(pod.getStatus().getContainerStatuses(), pod.getStatus().getInitContainerStatuses())
                .flatMap(List::stream)
                .filter(status -> names.contains(status.getName()))
                .filter(status ->
                        !Objects.requireNonNullElse(status.getImageID(), "").isEmpty())
                .filter(status -> isUnchanged
                        || ImageReferences.fullName(Objects.requireNonNullElse(status.getImage(), ""))
                                .equals(ImageReferences.fullName(key.image())))
                .findFirst();
    }

    private static String startTime(ContainerStatus status) {
        return Stream.of(status.getState(), status.getLastState())
                .filter(Objects::nonNull)
                .map(WorkloadImage::startTime)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
    }

    private static @Nullable String startTime(ContainerState state) {
        if (state.getRunning() != null) {
            return state.getRunning().getStartedAt();
        }
        return state.getTerminated() == null ? null : state.getTerminated().getStartedAt();
    }

    /** Ignores what can change by the time of a failover: the node's state and room, other pods, and the place of a volume's data. */
    boolean couldRunOn(Node node) {
        Model pod = Objects.requireNonNull(model);
        return (pod.node().isEmpty() || pod.node().equals(node.getMetadata().getName()))
                && TrustedPlacement.selects(pod.spec(), node)
                && node.getSpec().getTaints().stream().noneMatch(taint -> excludes(taint, pod.spec()));
    }

    private static boolean excludes(Taint taint, PodSpec pod) {
        return !taint.getKey().startsWith("node.kubernetes.io/")
                && !"PreferNoSchedule".equals(taint.getEffect())
                && !Tolerations.tolerate(pod.getTolerations(), taint);
    }

    /** A registry's image of that name must not take the place of an import. */
    boolean isNeverPulled() {
        PodSpec pod = Objects.requireNonNull(model).spec();
        return containers(pod)
                        .anyMatch(each ->
                                key.image().equals(each.getImage()) && "Never".equals(each.getImagePullPolicy()))
                || pod.getVolumes().stream()
                        .map(Volume::getImage)
                        .anyMatch(each -> each != null
                                && key.image().equals(each.getReference())
                                && "Never".equals(each.getPullPolicy()));
    }

    /** Returns true if the image has access to a host or to the cluster. */
    boolean isPrivileged() {
        PodSpec pod = Objects.requireNonNull(model).spec();
        return key.namespace().equals("kube-system")
                || TrustedPlacement.isRestricted(pod)
                || Stream.of(pod.getHostPID(), pod.getHostIPC(), pod.getHostNetwork())
                        .anyMatch(Boolean.TRUE::equals)
                || pod.getVolumes().stream().anyMatch(volume -> volume.getHostPath() != null)
                || containers(pod).map(Container::getSecurityContext).anyMatch(WorkloadImage::isPrivileged);
    }

    private static boolean isPrivileged(@Nullable SecurityContext context) {
        return context != null
                && (Boolean.TRUE.equals(context.getPrivileged())
                        || (context.getCapabilities() != null
                                && !List.of("NET_BIND_SERVICE")
                                        .containsAll(context.getCapabilities().getAdd())));
    }

    private static Stream<Container> containers(PodSpec pod) {
        return Stream.concat(pod.getContainers().stream(), pod.getInitContainers().stream());
    }
}
