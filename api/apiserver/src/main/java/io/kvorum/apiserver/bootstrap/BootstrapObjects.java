package io.kvorum.apiserver.bootstrap;

import io.kvorum.apiserver.bootstrap.PolicyFile.Entry;
import io.kvorum.apiserver.cluster.KnownResources;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The bootstrap objects other than RBAC: namespaces, priority classes and the objects that describe the API. */
final class BootstrapObjects {
    private BootstrapObjects() {}

    static List<Entry> namespaces() {
        List<Entry> entries = new ArrayList<>();
        for (String name : new String[] {"kube-system", "kube-public", "kube-node-lease", "default"}) {
            ObjectNode namespace = object("v1", "Namespace", "", name);
            namespace.withObjectProperty("metadata").putObject("labels").put("kubernetes.io/metadata.name", name);
            if (name.equals("kube-system")) {
                // An existing namespace is never updated, so an upgraded cluster keeps its placement.
                namespace.withObject("/metadata/annotations").put("kvorum.io/trusted-placement", "true");
            }
            entries.add(new Entry(KnownResources.NAMESPACES, namespace));
        }
        return entries;
    }

    static List<Entry> priorityClasses() {
        return List.of(
                priorityClass(
                        "system-node-critical",
                        2_000_001_000,
                        "Used for system critical pods that must not be moved from their current node."),
                priorityClass(
                        "system-cluster-critical",
                        2_000_000_000,
                        "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary."));
    }

    private static Entry priorityClass(String name, int value, String description) {
        ObjectNode object = object("scheduling.k8s.io/v1", "PriorityClass", "", name);
        object.put("value", value)
                .put("preemptionPolicy", "PreemptLowerPriority")
                .put("description", description);
        return new Entry(KnownResources.PRIORITY_CLASSES, object);
    }

    static Entry service(ClusterIdentity identity) {
        ObjectNode service = object("v1", "Service", "default", "kubernetes");
        service.withObjectProperty("metadata")
                .putObject("labels")
                .put("component", "apiserver")
                .put("provider", "kubernetes");
        ObjectNode spec = service.putObject("spec");
        spec.put("type", "ClusterIP")
                .put("clusterIP", identity.serviceAddress())
                .put("sessionAffinity", "None");
        spec.putArray("clusterIPs").add(identity.serviceAddress());
        spec.putArray("ports")
                .addObject()
                .put("name", "https")
                .put("protocol", "TCP")
                .put("port", 443)
                .put("targetPort", identity.port());
        return new Entry(KnownResources.SERVICES, service);
    }

    /** Returns the default ServiceCIDR. Users add more ranges as further objects. */
    static Entry serviceRange(List<String> networks) {
        ObjectNode range = object("networking.k8s.io/v1", "ServiceCIDR", "", "kubernetes");
        ArrayNode cidrs = range.putObject("spec").putArray("cidrs");
        networks.forEach(cidrs::add);
        return new Entry(KnownResources.SERVICE_CIDRS, range);
    }

    /** Returns the ConfigMap from which extension API servers, such as metrics-server, read the client CAs. */
    static Entry authentication(ClusterIdentity.ClientAuthorities authorities) {
        ObjectNode map = object("v1", "ConfigMap", "kube-system", "extension-apiserver-authentication");
        map.putObject("data")
                .put("client-ca-file", authorities.clients())
                .put("requestheader-allowed-names", "[\"system:auth-proxy\"]")
                .put("requestheader-client-ca-file", authorities.frontProxy())
                .put("requestheader-extra-headers-prefix", "[\"X-Remote-Extra-\"]")
                .put("requestheader-group-headers", "[\"X-Remote-Group\"]")
                .put("requestheader-uid-headers", "[\"X-Remote-Uid\"]")
                .put("requestheader-username-headers", "[\"X-Remote-User\"]");
        return new Entry(KnownResources.CONFIG_MAPS, map);
    }

    /** Records the date since which token Secrets are labelled with their last use. */
    static Entry tokenTracking(Instant now) {
        ObjectNode map =
                object("v1", "ConfigMap", "kube-system", "kube-apiserver-legacy-service-account-token-tracking");
        map.putObject("data")
                .put("since", LocalDate.ofInstant(now, ZoneOffset.UTC).toString());
        return new Entry(KnownResources.CONFIG_MAPS, map);
    }

    static ObjectNode object(String apiVersion, String kind, String namespace, String name) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        object.put("kind", kind).put("apiVersion", apiVersion);
        ObjectNode metadata = object.putObject("metadata").put("name", name);
        if (!namespace.isEmpty()) {
            metadata.put("namespace", namespace);
        }
        return object;
    }
}
