package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.trust.ObjectField;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks the values with which an agent could claim the identity of another node or of the cluster. Stored values stay valid, so that an
 * upgraded node keeps running. Thread-safe.
 */
final class NodeValueRules {
    private static final String HOSTNAME = "kubernetes.io/hostname";
    private static final int MAX_ADDRESSES = 32;

    private final ClusterObjects objects;
    private final Predicate<IpNetwork> isReserved;

    NodeValueRules(ClusterObjects objects, Predicate<IpNetwork> isReserved) {
        this.objects = objects;
        this.isReserved = isReserved;
    }

    /**
     * Returns the reason why the new value of a changed field is not allowed.
     *
     * @param old empty at registration
     */
    Optional<String> problem(ObjectField field, JsonNode node, JsonNode old) {
        return switch (field.key()) {
            case HOSTNAME -> hostnameProblem(field, node, old);
            case "status.addresses" -> addressesProblem(node, old);
            default -> Optional.empty();
        };
    }

    private Optional<String> hostnameProblem(ObjectField label, JsonNode node, JsonNode old) {
        String hostname = label.value(node).asString("");
        if (hostname.equals(Fields.name(node))) {
            return Optional.empty();
        }
        if (!old.isEmpty()) {
            return Optional.of("after registration, a node can set it only to its own name");
        }
        return others(node)
                .filter(other -> Fields.name(other).equals(hostname)
                        || label.value(other).equals(label.value(node)))
                .findFirst()
                .map(other -> "node \"%s\" has this host name".formatted(Fields.name(other)));
    }

    private Optional<String> addressesProblem(JsonNode node, JsonNode old) {
        List<JsonNode> addresses = Tree.list(node, "status", "addresses");
        List<JsonNode> stored = Tree.list(old, "status", "addresses");
        if (addresses.size() > MAX_ADDRESSES) {
            return Optional.of("a node can report at most %d addresses".formatted(MAX_ADDRESSES));
        }
        return addresses.stream()
                .filter(address -> !stored.contains(address))
                .flatMap(address -> addressProblem(Tree.text(address, "type"), Tree.text(address, "address")).stream())
                .findFirst();
    }

    private Optional<String> addressProblem(String type, String text) {
        Optional<IpNetwork> address = IpNetwork.address(text);
        if (address.isPresent()) {
            return address.filter(isReserved)
                    .map(_ -> text + " is a virtual IP or in the pod or Service network; "
                            + "give the host another address, or change --node-ip or --node-external-ip");
        }
        if (type.endsWith("IP")) {
            return Optional.of("\"%s\" is not an IP address".formatted(text));
        }
        return Names.dns1123Subdomain(text.toLowerCase(Locale.ROOT)).isEmpty()
                ? Optional.empty()
                : Optional.of("\"%s\" is not a DNS name".formatted(text));
    }

    private Stream<ObjectNode> others(JsonNode node) {
        return objects.list(KnownResources.NODES, "").stream()
                .filter(other -> !Fields.name(other).equals(Fields.name(node)));
    }
}
