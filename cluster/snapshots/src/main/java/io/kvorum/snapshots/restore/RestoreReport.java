package io.kvorum.snapshots.restore;

import io.kvorum.engine.state.StoredRevision;
import io.kvorum.model.Bytes;
import io.kvorum.model.IpNetwork;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotFile;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Lists the other nodes of a restored cluster and the local volumes whose data is not on this host, with the next steps. Not thread-safe. */
public final class RestoreReport {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreReport.class);
    private static final String VOLUMES = "/registry/persistentvolumes/";
    private static final String HOST_NAME = "kubernetes.io/hostname";

    private static final String NODE_STEPS = """
            Their pods receive no traffic until they report back, and are replaced 20 s after this server starts, unless a volume prevents it.
              Servers and running agents rejoin by themselves; see docs/operating/recovery.md#rejoining-a-server.
              If they do not know this server's address, set their --server to it.
              If a host is permanently off and you do not restore its volumes, run: kubectl delete node NAME""";
    private static final String VOLUME_STEPS = """
            Their pods wait. Start the node with its disk, or copy the directory from a backup to that path on a host with that --node-name.
              Copy it under another name and then rename it, so that no pod starts on partial data.
            If the servers have a --backup-target, start this one and run: k3s backup restore --node NAME
              To start with an empty volume instead, delete the claim and its pod, and the Node if its host is lost.""";

    /** @param arguments the annotation with the node's flags */
    private record Node(String name, String hostName, boolean isServer, String arguments, List<String> addresses) {}

    /** @param hostName empty if the volume does not select a node by name */
    private record Volume(String claim, String hostName, String path) {}

    private final SortedMap<String, Node> nodes = new TreeMap<>();
    private final SortedMap<String, Volume> volumes = new TreeMap<>();

    RestoreReport() {}

    /** Reads the state of an etcd member that is not running. Only logs a failure, because the reset is already complete. */
    public static RestoreReport read(Path etcdDirectory) {
        var report = new RestoreReport();
        try {
            var _ = StoredRevision.read(etcdDirectory.resolve("member/state"), report::apply);
        } catch (RuntimeException e) {
            LOG.atWarn()
                    .setCause(e)
                    .log("failed to list all nodes and volumes; check them with kubectl after the start");
        }
        return report;
    }

    /** Returns the addresses of the servers that have a Node in the snapshot. */
    public static List<String> serverAddressesIn(Path snapshot) {
        var report = new RestoreReport();
        try (SnapshotFile file = SnapshotFile.open(snapshot)) {
            file.scan(EtcdBucket.KEY, report::apply);
        }
        return report.nodes.values().stream()
                .filter(Node::isServer)
                .flatMap(node -> node.addresses().stream())
                .toList();
    }

    void apply(Bytes revision, Bytes record) {
        KeyValue item = RecordCodec.decode(record);
        String key = item.key().bytes().utf8();
        nodes.remove(key);
        volumes.remove(key);
        if (RevisionKey.isTombstone(revision)) {
            return;
        }
        if (key.startsWith(StoredObject.NODES)) {
            String name = key.substring(StoredObject.NODES.length());
            JsonNode node = StoredObject.decode(item.value());
            JsonNode metadata = node.path("metadata");
            JsonNode labels = metadata.path("labels");
            nodes.put(
                    key,
                    new Node(
                            name,
                            labels.path(HOST_NAME).asString(name),
                            labels.has("node-role.kubernetes.io/control-plane"),
                            metadata.path("annotations")
                                    .path("k3s.io/node-args")
                                    .asString(""),
                            node.at("/status/addresses")
                                    .valueStream()
                                    .filter(address ->
                                            address.path("type").asString("").equals("InternalIP"))
                                    .map(address -> address.path("address").asString(""))
                                    .toList()));
        } else if (key.startsWith(VOLUMES)) {
            localVolume(StoredObject.decode(item.value())).ifPresent(volume -> volumes.put(key, volume));
        }
    }

    private static Optional<Volume> localVolume(JsonNode volume) {
        JsonNode spec = volume.path("spec");
        String path =
                spec.path(spec.has("local") ? "local" : "hostPath").path("path").asString("");
        if (path.isEmpty() || !volume.at("/status/phase").asString("").equals("Bound")) {
            return Optional.empty();
        }
        String hostName = spec.path("nodeAffinity").findParents("key").stream()
                .filter(term -> List.of(HOST_NAME, "metadata.name")
                        .contains(term.path("key").asString("")))
                .map(term -> term.at("/values/0").asString(""))
                .findFirst()
                .orElse("");
        String claim = spec.at("/claimRef/namespace").asString("") + "/"
                + spec.at("/claimRef/name").asString("");
        return Optional.of(new Volume(claim, hostName, path));
    }

    /** Returns the values of {@code cluster-cidr} and {@code service-cidr}, each from the first server that has a valid one. */
    public SortedMap<String, List<String>> addressRanges() {
        SortedMap<String, List<String>> ranges = new TreeMap<>();
        for (String flag : List.of("cluster-cidr", "service-cidr")) {
            Pattern value = Pattern.compile("\"--%s\", ?\"([^\"]*)\"".formatted(flag));
            nodes.values().stream()
                    .filter(Node::isServer)
                    .map(node -> value.matcher(node.arguments())
                            .results()
                            .flatMap(found -> Stream.of(found.group(1).split(",")))
                            .map(String::strip)
                            .toList())
                    .filter(texts -> !texts.isEmpty()
                            && texts.stream()
                                    .allMatch(text -> IpNetwork.cidr(text).isPresent()))
                    .findFirst()
                    .ifPresent(texts -> ranges.put(flag, texts));
        }
        return ranges;
    }

    /** Returns no lines if this host has everything. */
    public List<String> lines(String ownNode) {
        List<String> otherNodes = nodes.values().stream()
                .filter(node -> !node.name().equals(ownNode))
                .map(node -> "%s (%s)".formatted(node.name(), node.isServer() ? "server" : "agent"))
                .toList();
        List<String> absentVolumes = volumes.values().stream()
                .filter(volume -> !(nodeOf(volume).equals(ownNode) && new File(volume.path()).exists()))
                .map(volume -> "claim %s, node %s, path %s".formatted(volume.claim(), nodeOf(volume), volume.path()))
                .sorted()
                .toList();
        List<String> lines = new ArrayList<>();
        addSection(lines, "Nodes other than this one (%s):".formatted(ownNode), otherNodes, NODE_STEPS);
        addSection(lines, "Volumes that need their data, which is not in the datastore:", absentVolumes, VOLUME_STEPS);
        return lines;
    }

    private String nodeOf(Volume volume) {
        return nodes.values().stream()
                .filter(node -> node.hostName().equals(volume.hostName()))
                .map(Node::name)
                .findFirst()
                .orElse(volume.hostName().isEmpty() ? "<unknown>" : volume.hostName());
    }

    private static void addSection(List<String> lines, String title, List<String> items, String steps) {
        if (!items.isEmpty()) {
            lines.add(title);
            items.forEach(item -> lines.add("  " + item.replaceAll("\\p{Cc}", "?")));
            steps.lines().forEach(lines::add);
        }
    }
}
