package io.kvorum.apiserver.authn;

import io.kvorum.apiserver.authn.ImpersonationRule.Part;
import io.kvorum.apiserver.http.RequestInfo;
import java.util.ArrayList;
import java.util.List;

/**
 * Authorizes constrained impersonation. It needs {@code impersonate:MODE} for the identity and {@code impersonate-on:MODE:VERB} for the
 * request; the mode is the type of the identity. Thread-safe.
 */
final class ConstrainedImpersonation {
    private static final String GROUP = "authentication.k8s.io";
    private static final String NODE_PREFIX = "system:node:";
    private static final String OWN_NODE = "authentication.kubernetes.io/node-name";

    private final ImpersonationRule rule;

    ConstrainedImpersonation(ImpersonationRule rule) {
        this.rule = rule;
    }

    static boolean isNode(Caller other) {
        return other.user().startsWith(NODE_PREFIX);
    }

    /**
     * Returns true if the caller may impersonate the identity for this request.
     *
     * @param other as in the headers, without implicit groups
     */
    boolean allows(Caller caller, Caller other, RequestInfo request) {
        if (isNode(other)) {
            return isNameAlone(other) && allowsNode(caller, other.user().substring(NODE_PREFIX.length()), request);
        }
        String[] account = Impersonation.account(other.user());
        return switch (account.length) {
            case 0 -> allows(caller, "user-info", parts(other), request);
            case 2 -> {
                Part part = new Part(GROUP, "serviceaccounts", "", account[0], account[1]);
                yield isNameAlone(other) && allows(caller, "serviceaccount", List.of(part), request);
            }
            default -> false;
        };
    }

    /**
     * Returns true if the impersonated identity consists only of a user name. The groups and extras of nodes and service accounts are
     * implicit.
     */
    private static boolean isNameAlone(Caller other) {
        return other.groups().isEmpty()
                && other.uid().isEmpty()
                && other.extra().isEmpty();
    }

    private boolean allowsNode(Caller caller, String node, RequestInfo request) {
        boolean isOwn = caller.extra().getOrDefault(OWN_NODE, List.of()).equals(List.of(node));
        return (isOwn && allows(caller, "associated-node", List.of(part("nodes", "", "")), request))
                || allows(caller, "arbitrary-node", List.of(part("nodes", "", node)), request);
    }

    private boolean allows(Caller caller, String mode, List<Part> parts, RequestInfo request) {
        return parts.stream().allMatch(part -> rule.allows(caller, "impersonate:" + mode, part))
                && rule.allows(caller, "impersonate-on:" + mode + ":" + request.verb(), request);
    }

    private static List<Part> parts(Caller other) {
        List<Part> parts = new ArrayList<>();
        parts.add(part("users", "", other.user()));
        other.groups().forEach(group -> parts.add(part("groups", "", group)));
        if (!other.uid().isEmpty()) {
            parts.add(part("uids", "", other.uid()));
        }
        other.extra().forEach((key, values) -> values.forEach(value -> parts.add(part("userextras", key, value))));
        return parts;
    }

    private static Part part(String resource, String subresource, String name) {
        return new Part(GROUP, resource, subresource, "", name);
    }
}
