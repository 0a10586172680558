package io.kvorum.apiserver.audit;

import io.kvorum.apimachinery.tree.Tree;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The format of the audit log, which has one event per line. */
enum Format {
    JSON {
        @Override
        byte[] line(ObjectNode event) {
            return (JsonMapper.shared().writeValueAsString(event) + "\n").getBytes(StandardCharsets.UTF_8);
        }
    },
    /** Upstream's legacy format, which omits the objects. */
    LEGACY {
        @Override
        byte[] line(ObjectNode event) {
            boolean isAnswered = Tree.has(event, "responseStatus");
            boolean isImpersonated = Tree.has(event, "impersonatedUser");
            return ("%s AUDIT: id=%s stage=%s ip=%s method=%s user=%s groups=%s as=%s asgroups=%s user-agent=%s"
                            + " namespace=%s uri=%s response=%s\n")
                    .formatted(
                            Tree.text(event, "requestReceivedTimestamp"),
                            quoted(Tree.text(event, "auditID")),
                            quoted(Tree.text(event, "stage")),
                            quoted(Tree.texts(event, "sourceIPs").getFirst()),
                            quoted(Tree.text(event, "verb")),
                            quoted(orNone(Tree.text(event, "user", "username"))),
                            groups(event, "user", "<none>"),
                            quoted(isImpersonated ? Tree.text(event, "impersonatedUser", "username") : "<self>"),
                            groups(event, "impersonatedUser", "<lookup>"),
                            quoted(Tree.text(event, "userAgent")),
                            quoted(orNone(Tree.text(event, "objectRef", "namespace"))),
                            quoted(Tree.text(event, "requestURI")),
                            quoted(isAnswered ? Tree.scalar(event, "responseStatus", "code") : "<deferred>"))
                    .getBytes(StandardCharsets.UTF_8);
        }
    };

    abstract byte[] line(ObjectNode event);

    private static String orNone(String text) {
        return text.isEmpty() ? "<none>" : text;
    }

    private static String groups(JsonNode event, String user, String otherwise) {
        List<String> groups = Tree.texts(event, user, "groups");
        return quoted(
                groups.isEmpty()
                        ? otherwise
                        : groups.stream().map(Format::quoted).collect(Collectors.joining(",")));
    }

    /** Quotes a string, escaping quotes and line breaks. */
    private static String quoted(String text) {
        return JsonMapper.shared().writeValueAsString(text);
    }
}
