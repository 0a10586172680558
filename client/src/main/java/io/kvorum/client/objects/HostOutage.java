package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The annotations in which servers record that a node's host does not respond. Both begin with the node's last heartbeat time, so its next
 * status update invalidates them. Pure functions.
 */
public final class HostOutage {
    /** The heartbeat time and the names of the reporting servers, separated by commas. */
    private static final String REPORTS = "kvorum.io/unreachable-from";
    /** The heartbeat time, once enough servers have reported. */
    private static final String CONFIRMED = "kvorum.io/host-down";

    private HostOutage() {}

    public static boolean isConfirmed(Node node) {
        return heartbeat(node).equals(annotations(node).get(CONFIRMED)) && !NodeState.isMissingSinceRestore(node);
    }

    /** @param required the number of reports that confirm the outage */
    public static Node withReport(Node node, String server, int required) {
        SortedSet<String> servers = reporters(node);
        servers.add(server);
        return annotated(node, servers, isConfirmed(node) || servers.size() >= required);
    }

    /** Also removes invalid reports of other servers. */
    public static Node withoutReport(Node node, String server) {
        SortedSet<String> servers = reporters(node);
        boolean isWithdrawn = servers.remove(server);
        return annotated(node, servers, isConfirmed(node) && !isWithdrawn);
    }

    /** The time of the kubelet's last status update; empty if there was none. */
    public static String heartbeat(Node node) {
        return ready(node).map(NodeCondition::getLastHeartbeatTime).orElse("");
    }

    /** Returns true if the node lifecycle controller has marked the node as unreachable. */
    public static boolean isUnknown(Node node) {
        return ready(node).filter(ready -> "Unknown".equals(ready.getStatus())).isPresent();
    }

    private static Optional<NodeCondition> ready(Node node) {
        return Stream.ofNullable(node.getStatus())
                .flatMap(status -> Stream.ofNullable(status.getConditions()).flatMap(List::stream))
                .filter(condition -> "Ready".equals(condition.getType()))
                .findFirst();
    }

    private static SortedSet<String> reporters(Node node) {
        String prefix = heartbeat(node) + ",";
        String value = annotations(node).getOrDefault(REPORTS, "");
        return new TreeSet<>(
                value.startsWith(prefix)
                        ? List.of(value.substring(prefix.length()).split(",", -1))
                        : List.of());
    }

    private static Node annotated(Node node, SortedSet<String> servers, boolean isConfirmed) {
        Map<String, String> wanted = new LinkedHashMap<>(annotations(node));
        wanted.compute(REPORTS, (_, _) -> servers.isEmpty() ? null : heartbeat(node) + "," + String.join(",", servers));
        wanted.compute(CONFIRMED, (_, _) -> isConfirmed ? heartbeat(node) : null);
        return wanted.equals(annotations(node))
                ? node
                : new NodeBuilder(node)
                        .editMetadata()
                        .withAnnotations(wanted)
                        .endMetadata()
                        .build();
    }

    private static Map<String, String> annotations(Node node) {
        return Objects.requireNonNullElse(node.getMetadata().getAnnotations(), Map.of());
    }
}
