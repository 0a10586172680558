package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apiserver.proxy.ServiceReference;
import io.kvorum.apiserver.proxy.ServiceReference.Proof;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The settings of an APIService that delegates to another server.
 *
 * @param name such as {@code v1beta1.metrics.k8s.io}
 * @param groupPriority groups with higher values come first in discovery
 * @param versionPriority the same among the versions of the group
 */
record RemoteApi(
        String name, GroupVersion groupVersion, ServiceReference service, long groupPriority, long versionPriority) {
    private static final long USUAL_PRIORITY = 100;

    /** Returns empty for a local APIService. */
    static Optional<RemoteApi> of(JsonNode apiService) {
        JsonNode spec = Tree.at(apiService, "spec");
        JsonNode service = Tree.at(spec, "service");
        if (!service.isObject()) {
            return Optional.empty();
        }
        int port = service.path("port").asInt(443);
        return Optional.of(new RemoteApi(
                Tree.text(apiService, "metadata", "name"),
                new GroupVersion(Tree.text(spec, "group"), Tree.text(spec, "version")),
                new ServiceReference(Tree.text(service, "namespace"), Tree.text(service, "name"), port, proof(spec)),
                Tree.number(spec, "groupPriorityMinimum"),
                Tree.number(spec, "versionPriority")));
    }

    /** Describes an in-process API. */
    static RemoteApi here(GroupVersion api) {
        return new RemoteApi(
                api.version() + "." + api.group(),
                api,
                new ServiceReference("", "", 0, new Proof.None()),
                USUAL_PRIORITY,
                USUAL_PRIORITY);
    }

    private static Proof proof(JsonNode spec) {
        if (Tree.flag(spec, "insecureSkipTLSVerify")) {
            return new Proof.None();
        }
        String bundle = Tree.text(spec, "caBundle");
        return bundle.isEmpty()
                ? new Proof.ByMachine()
                : new Proof.By(new String(Base64.getDecoder().decode(bundle), StandardCharsets.UTF_8));
    }
}
