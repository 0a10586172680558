package io.kvorum.apiserver.authz;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Access.ToPath;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Decision.Allowed;
import io.kvorum.apiserver.authz.Decision.Rejected;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

/** Evaluates roles and bindings. It reads the maps of {@link RbacWatcher} as they change. Thread-safe. */
final class RbacPolicy {
    /** The key of a role or binding. The namespace is empty for cluster-scoped ones. */
    record RoleKey(String namespace, String name) implements Comparable<RoleKey> {
        @Override
        public int compareTo(RoleKey other) {
            int byNamespace = namespace.compareTo(other.namespace);
            return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
        }
    }

    private final Map<RoleKey, List<PolicyRule>> roles;
    private final Map<String, List<PolicyRule>> clusterRoles;
    private final Collection<RoleBinding> clusterBindings;
    private final NavigableMap<RoleKey, RoleBinding> bindings;

    RbacPolicy(
            Map<RoleKey, List<PolicyRule>> roles,
            Map<String, List<PolicyRule>> clusterRoles,
            Collection<RoleBinding> clusterBindings,
            NavigableMap<RoleKey, RoleBinding> bindings) {
        this.roles = roles;
        this.clusterRoles = clusterRoles;
        this.clusterBindings = clusterBindings;
        this.bindings = bindings;
    }

    Decision decide(Caller caller, Access access) {
        Set<String> missing = new LinkedHashSet<>();
        for (RoleBinding binding : bindings(namespace(access))) {
            if (binding.holds(caller)) {
                Optional<List<PolicyRule>> rules = rules(binding);
                if (rules.isEmpty()) {
                    missing.add(missingRole(binding));
                } else if (rules.get().stream().anyMatch(rule -> rule.allows(access))) {
                    return new Allowed(binding.explanation(caller));
                }
            }
        }
        return new Rejected(missing.isEmpty() ? "" : "RBAC: " + oneOrMore(missing));
    }

    /** Returns the caller's rules in a namespace, or the cluster-wide rules if the namespace is empty. */
    List<PolicyRule> rulesFor(Caller caller, String namespace) {
        List<PolicyRule> all = new ArrayList<>();
        for (RoleBinding binding : bindings(namespace)) {
            if (binding.holds(caller)) {
                rules(binding).ifPresent(all::addAll);
            }
        }
        return all;
    }

    /** Returns the rules of the binding's role; empty if the role does not exist. */
    Optional<List<PolicyRule>> rules(RoleBinding binding) {
        return Optional.ofNullable(
                binding.isClusterRole()
                        ? clusterRoles.get(binding.role())
                        : roles.get(new RoleKey(binding.namespace(), binding.role())));
    }

    private Collection<RoleBinding> bindings(String namespace) {
        if (namespace.isEmpty()) {
            return clusterBindings;
        }
        List<RoleBinding> all = new ArrayList<>(clusterBindings);
        all.addAll(bindings.subMap(new RoleKey(namespace, ""), new RoleKey(namespace + '\0', ""))
                .values());
        return all;
    }

    private static String namespace(Access access) {
        return switch (access) {
            case ToResource to -> to.namespace();
            case ToPath to -> "";
        };
    }

    private static String missingRole(RoleBinding binding) {
        String resource = binding.isClusterRole() ? "clusterrole" : "role";
        return "%s.rbac.authorization.k8s.io \"%s\" not found".formatted(resource, binding.role());
    }

    private static String oneOrMore(Set<String> texts) {
        return texts.size() == 1 ? texts.iterator().next() : "[" + String.join(", ", texts) + "]";
    }
}
