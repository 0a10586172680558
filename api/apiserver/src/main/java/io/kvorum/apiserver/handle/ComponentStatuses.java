package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ListOptions;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves the deprecated ComponentStatus resource, which old scripts still read. All components run in this process, so all except the
 * datastore are always reported healthy. Thread-safe.
 */
final class ComponentStatuses {
    private static final GroupVersionResource NAMESPACES = new GroupVersionResource("", "v1", "namespaces");
    private static final String STORE = "etcd-0";
    private static final List<String> NAMES = List.of("scheduler", "controller-manager", STORE);

    private final Registry registry;
    private final ResponseWriter answers;

    ComponentStatuses(Registry registry, ResponseWriter answers) {
        this.registry = registry;
        this.answers = answers;
    }

    void handle(ResourceRequest call) throws IOException {
        call.warn("v1 ComponentStatus is deprecated in v1.19+");
        switch (call.info().verb()) {
            case "list" -> answers.trees(call, NAMES.stream().map(this::status).toList(), Tree.object());
            case "get" -> {
                String name = call.info().name();
                if (!NAMES.contains(name)) {
                    throw ApiException.notFound(call.type().id(), name);
                }
                answers.tree(call, 200, status(name));
            }
            default ->
                throw ApiException.methodNotAllowed(
                        call.info().verb(), call.type().id());
        }
    }

    private ObjectNode status(String name) {
        boolean isHealthy = !name.equals(STORE) || hasQuorum();
        ObjectNode status = Tree.object();
        status.put("kind", "ComponentStatus").put("apiVersion", "v1");
        status.putObject("metadata").put("name", name);
        status.putArray("conditions")
                .addObject()
                .put("type", "Healthy")
                .put("status", isHealthy ? "True" : "False")
                .put("message", isHealthy ? "ok" : registry.outageReason());
        return status;
    }

    private boolean hasQuorum() {
        ListOptions one = new ListOptions("", Selection.EVERYTHING, 1, "", "", "");
        return registry.list(registry.type(NAMESPACES), one).staleSince() == null;
    }
}
