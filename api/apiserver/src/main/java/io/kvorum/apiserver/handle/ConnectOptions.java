package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.http.QueryParameters;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts the query of a connect request to the object that admission sees, such as PodExecOptions. */
final class ConnectOptions {
    private ConnectOptions() {}

    static ObjectNode of(ResourceRequest call) {
        GroupVersionKind kind = call.type()
                .subresource(call.info().subresource())
                .map(ResourceType.Subresource::kind)
                .orElseThrow(ResourceHandler::noSuchResource);
        QueryParameters query = call.exchange().query();
        ObjectNode options = Tree.object();
        options.put("kind", kind.kind()).put("apiVersion", kind.groupVersion().apiVersion());
        if (call.info().subresource().equals("proxy")) {
            return call.info().rest().isEmpty()
                    ? options
                    : options.put("path", "/" + call.info().rest());
        }
        for (String flag : List.of("stdin", "stdout", "stderr", "tty")) {
            if (query.flag(flag)) {
                options.put(flag, true);
            }
        }
        query.first("container").ifPresent(container -> options.put("container", container));
        putAll(options, "command", query.all("command"));
        ArrayNode ports = Tree.array();
        query.all("ports").stream()
                .filter(port -> port.matches("\\d{1,5}"))
                .forEach(port -> ports.add(Integer.parseInt(port)));
        if (!ports.isEmpty()) {
            options.set("ports", ports);
        }
        return options;
    }

    private static void putAll(ObjectNode options, String field, List<String> values) {
        if (!values.isEmpty()) {
            ArrayNode list = options.putArray(field);
            values.forEach(list::add);
        }
    }
}
