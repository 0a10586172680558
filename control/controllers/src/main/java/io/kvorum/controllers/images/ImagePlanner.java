package io.kvorum.controllers.images;

import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageReferences;
import io.kvorum.client.image.NodeImages;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.model.Sha256;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the plan of each node. Pure, and used once. */
final class ImagePlanner {
    /** Up to this size, every node on which a pod could run keeps its images, and every node is a source. */
    static final int SMALL_SITE = 5;

    /** The number of nodes of a larger site that keep a workload's images. */
    static final int STANDBYS = 3;

    /** The number of further sources of each kind. */
    private static final int SOURCES = 2;

    private final boolean requiresRegistry;
    private final SortedMap<String, Node> nodes = new TreeMap<>();
    /** By the hash of their names, so that a new node changes the standbys of few workloads. */
    private final NavigableMap<String, Node> ring = new TreeMap<>();

    private final Map<String, ImagePlan> plans = new TreeMap<>();
    private final Map<String, List<String>> listedOn = new HashMap<>();

    ImagePlanner(List<Node> all, boolean requiresRegistry) {
        this.requiresRegistry = requiresRegistry;
        for (Node node : all) {
            nodes.put(name(node), node);
            ring.put(Sha256.hex(name(node)), node);
        }
    }

    /** @param images in an order that does not change between runs */
    Map<String, ImagePlan> plan(Collection<WorkloadImage> images) {
        for (Node node : nodes.values()) {
            plans.put(name(node), new ImagePlan(requiresRegistry, new ArrayList<>(), new ArrayList<>()));
            if (!isSmall() && NodeState.isReady(node)) {
                node.getStatus().getImages().stream()
                        .flatMap(image -> image.getNames().stream())
                        .forEach(image -> listedOn.computeIfAbsent(image, _ -> new ArrayList<>())
                                .add(name(node)));
            }
        }
        images.stream().filter(image -> image.model != null).forEach(this::add);
        return plans;
    }

    private boolean isSmall() {
        return nodes.size() <= SMALL_SITE;
    }

    private void add(WorkloadImage image) {
        image.starts.keySet().retainAll(nodes.keySet());
        image.nodes.retainAll(nodes.keySet());
        image.waiting.retainAll(nodes.keySet());
        List<String> standbys = standbys(image);
        // On a large site, a new pod of a large workload must not change the plan of every node.
        NavigableSet<String> readers = new TreeSet<>(image.nodes.size() <= SMALL_SITE ? image.nodes : image.waiting);
        readers.addAll(standbys);
        Collection<String> sources = isSmall() ? nodes.keySet() : sources(image, standbys);
        if (!readers.isEmpty()) {
            var offer = new ImagePlan.Offer(image.key.namespace(), image.key.image(), List.copyOf(readers));
            sources.stream()
                    .filter(source -> !readers.equals(new TreeSet<>(List.of(source))))
                    .forEach(source -> planOf(source).offers().add(offer));
        }
        Map<Boolean, Origins> byTrust = new HashMap<>();
        Stream.concat(image.nodes.stream(), standbys.stream()).distinct().forEach(name -> {
            Origins origins = byTrust.computeIfAbsent(isTrusted(name), trust -> origins(image, sources, trust));
            planOf(name).wanted().add(wanted(image, node(name), origins, readers.contains(name)));
        });
    }

    private List<String> standbys(WorkloadImage image) {
        if (!Objects.requireNonNull(image.model).canMove()) {
            return List.of();
        }
        String position = Sha256.hex(image.key.namespace() + "/" + image.key.workload());
        return Stream.concat(ring.tailMap(position).values().stream(), ring.headMap(position).values().stream())
                .filter(node -> (isSmall() || NodeState.isReady(node)) && image.couldRunOn(node))
                .limit(isSmall() ? SMALL_SITE : STANDBYS)
                .map(ImagePlanner::name)
                .toList();
    }

    private NavigableSet<String> sources(WorkloadImage image, List<String> standbys) {
        NavigableSet<String> sources = new TreeSet<>(standbys);
        List<Collection<String>> candidates = image.starts.isEmpty()
                ? List.of(image.waiting, listedOn.getOrDefault(ImageReferences.fullName(image.key.image()), List.of()))
                : List.of(image.starts.keySet());
        candidates.forEach(names -> names.stream()
                .filter(name -> NodeState.isReady(node(name)))
                .limit(SOURCES)
                .forEach(sources::add));
        return sources;
    }

    /** The nodes whose word decides what a pod runs, and the latest start among them. */
    private record Origins(List<String> sources, WorkloadImage.@Nullable Start start, boolean isTrusted) {}

    /** An agent can claim any image, so it supplies a privileged pod's image only to agents, and only if it could run that pod itself. */
    private Origins origins(WorkloadImage image, Collection<String> sources, boolean isForTrustedNode) {
        boolean isPrivileged = image.isPrivileged();
        List<String> accepted = Stream.concat(sources.stream(), image.starts.keySet().stream())
                .filter(name -> !isPrivileged || isTrusted(name) || (!isForTrustedNode && image.couldRunOn(node(name))))
                .distinct()
                .toList();
        List<WorkloadImage.Start> starts = accepted.stream()
                .map(image.starts::get)
                .filter(Objects::nonNull)
                .toList();
        WorkloadImage.Start latest = starts.stream()
                .max(Comparator.comparing(WorkloadImage.Start::time))
                .orElse(null);
        return new Origins(
                accepted.stream().filter(sources::contains).toList(),
                latest,
                latest != null
                        && starts.stream()
                                .anyMatch(
                                        start -> start.version().equals(latest.version()) && isTrusted(start.node())));
    }

    private ImagePlan.Wanted wanted(WorkloadImage image, Node node, Origins origins, boolean isReader) {
        WorkloadImage.Start start = origins.start();
        boolean isForeign = start != null && !architecture(node(start.node())).equals(architecture(node));
        boolean mayPull = isReader
                && !image.isNeverPulled()
                && (isForeign || (start == null && image.isScheduled))
                && !NodeImages.of(node).has(image.key.namespace(), image.key.image());
        List<String> secrets = Objects.requireNonNull(image.model).spec().getImagePullSecrets().stream()
                .map(LocalObjectReference::getName)
                .filter(Objects::nonNull)
                .toList();
        return new ImagePlan.Wanted(
                image.key,
                start == null || isForeign
                        ? null
                        : new ImagePlan.Run(start.version(), start.revision(), origins.isTrusted()),
                origins.sources().stream()
                        .filter(source -> isReader && !source.equals(name(node)))
                        .filter(source -> architecture(node(source)).equals(architecture(node)))
                        .toList(),
                mayPull ? new ImagePlan.Pull(secrets) : null);
    }

    private ImagePlan planOf(String node) {
        return Objects.requireNonNull(plans.get(node));
    }

    private Node node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private boolean isTrusted(String name) {
        return TrustedPlacement.isTrusted(node(name));
    }

    private static String architecture(Node node) {
        return Optional.ofNullable(node.getStatus())
                .map(NodeStatus::getNodeInfo)
                .map(NodeSystemInfo::getArchitecture)
                .orElse("");
    }

    private static String name(Node node) {
        return node.getMetadata().getName();
    }
}
