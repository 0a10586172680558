package io.kvorum.backups.node;

import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.Json;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.client.volume.ClaimMetadata;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.model.release.RemoveAfter;
import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.status.workload.ObjectSource;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Lists the nodes and local-path volumes from this server's watch cache. Thread-safe. */
public final class SiteInventory {
    /** @param acceptsPods false if the node is cordoned or tainted */
    public record SiteNode(
            String name, String hostName, boolean isReady, boolean acceptsPods, Map<String, String> labels) {
        boolean isTrusted() {
            return TrustedPlacement.isTrusted(labels);
        }
    }

    private record Claim(
            String key,
            Map<String, String> labels,
            Map<String, String> annotations,
            boolean isExcluded,
            String volume) {}

    private final Callable<List<Optional<LocalVolume>>> volumes;
    private final Callable<List<Claim>> claims;
    private final Callable<List<List<String>>> hostPaths;
    private final Callable<List<SiteNode>> nodes;
    private final Callable<List<Boolean>> outdatedNodes;
    private final Callable<List<StorageClass>> classes;

    public SiteInventory(ObjectSource objects) {
        this.volumes = objects.summaries("", "persistentvolumes", "", LocalVolume::of);
        this.claims = objects.summaries("", "persistentvolumeclaims", "", SiteInventory::claim);
        this.hostPaths = objects.summaries("", "pods", "", HostPaths::of);
        this.nodes = objects.summaries("", "nodes", "", SiteInventory::readNode);
        this.outdatedNodes = objects.summaries("", "nodes", "", SiteInventory::isReadyAndOutdated);
        this.classes = objects.summaries(
                "storage.k8s.io", "storageclasses", "", object -> Json.read(object.toString(), StorageClass.class));
    }

    /** Returns the volumes, sorted by claim. */
    public List<LocalVolume> volumes() throws IOException {
        List<LocalVolume> local =
                list(volumes).stream().flatMap(Optional::stream).toList();
        Map<String, Claim> byKey = local.isEmpty()
                ? Map.of()
                : list(claims).stream().collect(Collectors.toMap(Claim::key, Function.identity()));
        return local.stream()
                .map(volume -> Optional.ofNullable(byKey.get(volume.volume().claimKey()))
                        .map(claim -> volume.withClaim(claim.labels(), claim.annotations(), claim.isExcluded()))
                        .orElse(volume))
                .sorted(Comparator.comparing(volume -> volume.volume().claimKey()))
                .toList();
    }

    /** Returns the bound claims that have not opted out, and whose volumes are of a kind that no backup saves, followed by the {@link HostPaths} of pods. */
    public List<String> unsavedClaims() throws IOException {
        Set<String> known = list(volumes).stream()
                .flatMap(Optional::stream)
                .map(each -> each.volume().name())
                .collect(Collectors.toSet());
        Stream<String> ofClaims = list(claims).stream()
                .filter(claim -> !claim.isExcluded() && !claim.volume().isEmpty() && !known.contains(claim.volume()))
                .map(Claim::key)
                .sorted();
        return Stream.concat(
                        ofClaims,
                        list(hostPaths).stream()
                                .flatMap(List::stream)
                                .distinct()
                                .sorted())
                .toList();
    }

    /** Returns the nodes with a copy of a replicated volume, or else the volume's own node. */
    public static List<String> nodesOf(LocalVolume volume) {
        return ReplicatedVolume.of(volume.json())
                .map(found -> found.record().copies().stream().map(Copy::node).toList())
                .orElse(List.of(volume.node()));
    }

    public List<SiteNode> nodes() throws IOException {
        return list(nodes);
    }

    /** Returns true if a Ready node runs release 1.1, which freezes pods at any time and gives backups no share of its disk. */
    @RemoveAfter("1.2")
    public boolean hasOutdatedNode() throws IOException {
        return list(outdatedNodes).contains(true);
    }

    private static boolean isReadyAndOutdated(JsonNode node) {
        return readNode(node).isReady()
                && ReleaseWindow.CURRENT.isNewerThan(
                        node.at("/status/nodeInfo/kubeletVersion").asString(""));
    }

    public Optional<SiteNode> node(String name) throws IOException {
        return nodes().stream().filter(node -> node.name().equals(name)).findFirst();
    }

    public boolean isReady(String name) throws IOException {
        return node(name).filter(SiteNode::isReady).isPresent();
    }

    public Optional<String> nodeFor(List<LocalVolume> moved, Collection<String> alsoUsed) throws IOException {
        return nodeFor(moved, alsoUsed, _ -> 0);
    }

    /** Selects a node for volumes that leave one node together; see {@link #select}. */
    public Optional<String> nodeFor(
            List<LocalVolume> moved, Collection<String> alsoUsed, ToIntFunction<String> preference) throws IOException {
        List<String> names = moved.stream()
                .map(volume -> volume.json().at("/spec/storageClassName").asString(""))
                .toList();
        return select(
                nodes(),
                moved.getFirst().node(),
                list(classes).stream()
                        .filter(each -> names.contains(each.getMetadata().getName()))
                        .toList(),
                Stream.concat(volumes().stream().map(LocalVolume::node), alsoUsed.stream())
                        .toList(),
                preference);
    }

    /**
     * Selects among the Ready nodes that the classes allow. An agent gets only the data of another agent, and only if no trusted node
     * accepts pods. Among equals, the highest preference wins, and then the fewest volumes.
     */
    static Optional<String> select(
            List<SiteNode> nodes,
            String previous,
            List<StorageClass> classes,
            List<String> used,
            ToIntFunction<String> preference) {
        boolean wasOnAgent = nodes.stream().anyMatch(node -> node.name().equals(previous) && !node.isTrusted());
        return nodes.stream()
                .filter(node -> node.isReady() && (node.isTrusted() || wasOnAgent))
                .filter(node -> classes.stream().allMatch(each -> VolumeMatch.isInTopology(each, node.labels())))
                .min(Comparator.comparing((SiteNode node) -> !node.acceptsPods())
                        .thenComparing(node -> !node.isTrusted())
                        .thenComparingInt(node -> -preference.applyAsInt(node.name()))
                        .thenComparingInt(node -> Collections.frequency(used, node.name()))
                        .thenComparing(SiteNode::name))
                .map(SiteNode::name);
    }

    private static Claim claim(JsonNode claim) {
        JsonNode metadata = claim.path("metadata");
        Map<String, String> labels = strings(metadata.path("labels"));
        boolean isEphemeral = metadata.path("ownerReferences")
                .valueStream()
                .anyMatch(owner -> owner.path("kind").asString("").equals("Pod")
                        && metadata.path("name")
                                .asString()
                                .startsWith(owner.path("name").asString("") + "-"));
        return new Claim(
                metadata.path("namespace").asString() + "/"
                        + metadata.path("name").asString(),
                ClaimMetadata.labels(labels),
                ClaimMetadata.annotations(strings(metadata.path("annotations"))),
                isEphemeral
                        || "true".equals(labels.get("velero.io/exclude-from-backup"))
                        || metadata.path("annotations")
                                .path(LocalVolume.BACKUP)
                                .asString("")
                                .equals("false"),
                claim.at("/status/phase").asString("").equals("Bound")
                        ? claim.at("/spec/volumeName").asString("")
                        : "");
    }

    private static SiteNode readNode(JsonNode node) {
        String name = node.at("/metadata/name").asString();
        return new SiteNode(
                name,
                node.at("/metadata/labels").path(LocalVolume.HOST_NAME).asString(name),
                node.at("/status/conditions")
                        .valueStream()
                        .anyMatch(each -> each.path("type").asString("").equals("Ready")
                                && each.path("status").asString("").equals("True")),
                !node.at("/spec/unschedulable").asBoolean(false)
                        && node.at("/spec/taints")
                                .valueStream()
                                .noneMatch(taint ->
                                        taint.path("effect").asString("").startsWith("No")),
                strings(node.at("/metadata/labels")));
    }

    private static Map<String, String> strings(JsonNode object) {
        Map<String, String> entries = new TreeMap<>();
        object.forEachEntry((key, value) -> entries.put(key, value.asString("")));
        return entries;
    }

    private static <T> List<T> list(Callable<List<T>> source) throws IOException {
        try {
            return source.call();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IOException("failed to list the nodes and volumes: " + e.getMessage(), e);
        }
    }
}
