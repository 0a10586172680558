package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.kvorum.model.release.RemoveAfter;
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

    /**
     * Follows the time unless {@code --edge-failover} is set. A leader of release 1.1.0 then ignores the outage; it would also evict the pods
     * that must stay with their data.
     */
    @RemoveAfter("1.2")
    private static final String BY_DEFAULT = ",default";

    private HostOutage() {}

    public static boolean isConfirmed(Node node) {
        return confirmation(node).isPresent();
    }

    /**
     * @param required the number of reports that confirm the outage
     * @param isExplicit true if the server has {@code --edge-failover}
     */
    public static Node withReport(Node node, String server, int required, boolean isExplicit) {
        SortedSet<String> servers = reporters(node);
        servers.add(server);
        Optional<String> own =
                Optional.of(heartbeat(node) + (isExplicit ? "" : BY_DEFAULT)).filter(_ -> servers.size() >= required);
        return annotated(node, servers, confirmation(node).or(() -> own));
    }

    /** Also removes invalid reports of other servers. */
    public static Node withoutReport(Node node, String server) {
        SortedSet<String> servers = reporters(node);
        boolean isWithdrawn = servers.remove(server);
        return annotated(node, servers, confirmation(node).filter(_ -> !isWithdrawn));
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

    private static Optional<String> confirmation(Node node) {
        return Optional.ofNullable(annotations(node).get(CONFIRMED))
                .filter(value -> value.replace(BY_DEFAULT, "").equals(heartbeat(node))
                        && !NodeState.isMissingSinceRestore(node));
    }

    private static SortedSet<String> reporters(Node node) {
        String prefix = heartbeat(node) + ",";
        String value = annotations(node).getOrDefault(REPORTS, "");
        return new TreeSet<>(
                value.startsWith(prefix)
                        ? List.of(value.substring(prefix.length()).split(",", -1))
                        : List.of());
    }

    private static Node annotated(Node node, SortedSet<String> servers, Optional<String> confirmation) {
        Map<String, String> wanted = new LinkedHashMap<>(annotations(node));
        wanted.compute(REPORTS, (_, _) -> servers.isEmpty() ? null : heartbeat(node) + "," + String.join(",", servers));
        wanted.compute(CONFIRMED, (_, _) -> confirmation.orElse(null));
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
