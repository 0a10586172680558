package io.kvorum.apiserver.authz;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authn.ServiceAccountAuthenticator;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.pki.revocation.NodeBinding;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Finds the Secrets that a node can read with its certificates or with the tokens of its pods. Thread-safe. */
public record NodeSecrets(Authorizer authorizer, ClusterObjects objects) {
    /** Maps the {@code namespace/name} of each Secret to the first of the node's users that can read it. */
    public SortedMap<String, String> readableBy(String node) {
        if (!authorizer.isReady()) {
            throw ApiException.unavailable("RBAC roles and bindings are still loading", 1);
        }
        Set<Caller> users = usersOf(node);
        SortedMap<String, String> readable = new TreeMap<>();
        for (ObjectNode secret : objects.list(KnownResources.SECRETS, "")) {
            String namespace = Fields.namespace(secret);
            String name = Fields.name(secret);
            users.stream()
                    .filter(user -> canRead(user, namespace, name))
                    .findFirst()
                    .ifPresent(user -> readable.put(namespace + "/" + name, user.user()));
        }
        return readable;
    }

    private Set<Caller> usersOf(String node) {
        Set<Caller> users = new LinkedHashSet<>();
        users.add(user("system:node:" + node, List.of("system:nodes")));
        NodeBinding.SHARED_USERS.stream().sorted().forEach(name -> users.add(user(name, List.of())));
        for (ObjectNode object : objects.list(KnownResources.PODS, "")) {
            PodReferences pod = PodReferences.of(object);
            if (pod.node().equals(node)) {
                users.add(user(
                        "system:serviceaccount:" + pod.namespace() + ":" + pod.serviceAccount(),
                        ServiceAccountAuthenticator.serviceAccountGroups(pod.namespace())));
            }
        }
        return users;
    }

    private static Caller user(String name, List<String> groups) {
        return new Caller(
                name,
                "",
                Stream.concat(groups.stream(), Stream.of("system:authenticated"))
                        .toList(),
                Map.of());
    }

    private boolean canRead(Caller user, String namespace, String name) {
        return Authorizer.READS.stream()
                .map(verb -> new Access.ToResource(verb, "", "secrets", "", namespace, name))
                .anyMatch(access -> authorizer.decide(user, access).isAllowed());
    }
}
