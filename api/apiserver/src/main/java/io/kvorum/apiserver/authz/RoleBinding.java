package io.kvorum.apiserver.authz;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A RoleBinding or ClusterRoleBinding.
 *
 * @param namespace empty for a ClusterRoleBinding
 * @param isClusterRole whether the role it refers to is a ClusterRole
 */
record RoleBinding(String namespace, String name, List<Subject> subjects, boolean isClusterRole, String role) {
    RoleBinding {
        subjects = List.copyOf(subjects);
    }

    static RoleBinding of(JsonNode object) {
        List<Subject> subjects = new ArrayList<>();
        object.path("subjects").forEach(each -> subjects.add(Subject.of(each)));
        JsonNode reference = object.path("roleRef");
        return new RoleBinding(
                Fields.namespace(object),
                Fields.name(object),
                subjects,
                reference.path("kind").asString("").equals("ClusterRole"),
                reference.path("name").asString(""));
    }

    boolean holds(Caller caller) {
        return subjectOf(caller) != null;
    }

    private @Nullable Subject subjectOf(Caller caller) {
        for (int i = 0; i < subjects.size(); i++) {
            if (subjects.get(i).is(caller, namespace)) {
                return subjects.get(i);
            }
        }
        return null;
    }

    /** Returns upstream's reason text, which names the binding and the role. */
    String explanation(Caller caller) {
        String binding = namespace.isEmpty()
                ? "ClusterRoleBinding \"" + name + "\""
                : "RoleBinding \"" + name + "/" + namespace + "\"";
        Subject subject = Objects.requireNonNull(subjectOf(caller));
        String suffix = subject.kind().equals("ServiceAccount")
                ? "/" + (subject.namespace().isEmpty() ? namespace : subject.namespace())
                : "";
        return "RBAC: allowed by " + binding + " of " + (isClusterRole ? "ClusterRole" : "Role") + " \"" + role
                + "\" to " + subject.kind() + " \"" + subject.name() + suffix + "\"";
    }

    /** A user, a group or a service account. */
    record Subject(String kind, String name, String namespace) {
        static Subject of(JsonNode node) {
            return new Subject(
                    node.path("kind").asString(""),
                    node.path("name").asString(""),
                    node.path("namespace").asString(""));
        }

        boolean is(Caller caller, String bindingNamespace) {
            return switch (kind) {
                case "User" -> caller.user().equals(name);
                case "Group" -> caller.isIn(name);
                case "ServiceAccount" -> isAccount(caller, namespace.isEmpty() ? bindingNamespace : namespace);
                default -> false;
            };
        }

        private boolean isAccount(Caller caller, String accountNamespace) {
            return !accountNamespace.isEmpty()
                    && caller.user().endsWith(name)
                    && caller.user().equals("system:serviceaccount:" + accountNamespace + ":" + name);
        }
    }
}
