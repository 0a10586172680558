package io.kvorum.apiserver.fairness;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.http.RequestInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.ObjectNode;

/**
 * Assigns matching requests to a priority level and divides them into flows. Immutable.
 *
 * @param uid empty while the object has not been stored yet
 * @param precedence lower values match first
 */
record FlowSchema(
        String name, String uid, String level, long precedence, Distinguisher distinguisher, List<Rule> rules) {
    static final Comparator<FlowSchema> ORDER =
            Comparator.comparingLong(FlowSchema::precedence).thenComparing(FlowSchema::name);

    private static final String ANY = "*";
    private static final String ACCOUNT_PREFIX = "system:serviceaccount:";

    /** The request attribute that distinguishes flows. */
    enum Distinguisher {
        NOTHING,
        USER,
        NAMESPACE
    }

    static FlowSchema of(ObjectNode object) {
        return new FlowSchema(
                Fields.name(object),
                Fields.uid(object),
                Tree.text(object, "spec", "priorityLevelConfiguration", "name"),
                Tree.number(object, "spec", "matchingPrecedence"),
                switch (Tree.text(object, "spec", "distinguisherMethod", "type")) {
                    case "ByUser" -> Distinguisher.USER;
                    case "ByNamespace" -> Distinguisher.NAMESPACE;
                    default -> Distinguisher.NOTHING;
                },
                Tree.objects(object, "spec", "rules").stream().map(Rule::of).toList());
    }

    boolean matches(RequestInfo request, Caller caller) {
        return rules.stream().anyMatch(rule -> rule.matches(request, caller));
    }

    /** Returns the flow name. Requests with the same flow name belong to one flow. */
    String flow(RequestInfo request, Caller caller) {
        return name
                + "/"
                + switch (distinguisher) {
                    case NOTHING -> "";
                    case USER -> caller.user();
                    case NAMESPACE -> request.namespace();
                };
    }

    /** Matches when both a subject and an action match. */
    record Rule(List<Subject> subjects, List<Resources> resources, List<Urls> urls) {
        private static Rule of(ObjectNode rule) {
            return new Rule(
                    Tree.objects(rule, "subjects").stream().map(Subject::of).toList(),
                    Tree.objects(rule, "resourceRules").stream()
                            .map(Resources::of)
                            .toList(),
                    Tree.objects(rule, "nonResourceRules").stream()
                            .map(Urls::of)
                            .toList());
        }

        private boolean matches(RequestInfo request, Caller caller) {
            return subjects.stream().anyMatch(subject -> subject.matches(caller))
                    && (request.isResourceRequest()
                            ? resources.stream().anyMatch(each -> each.matches(request))
                            : urls.stream().anyMatch(each -> each.matches(request)));
        }
    }

    /** @param namespace of a service account; else empty */
    record Subject(String kind, String namespace, String name) {
        private static Subject of(ObjectNode subject) {
            String kind = Tree.text(subject, "kind");
            String field = switch (kind) {
                case "User" -> "user";
                case "Group" -> "group";
                default -> "serviceAccount";
            };
            return new Subject(kind, Tree.text(subject, field, "namespace"), Tree.text(subject, field, "name"));
        }

        private boolean matches(Caller caller) {
            return switch (kind) {
                case "User" -> name.equals(ANY) || name.equals(caller.user());
                case "Group" -> name.equals(ANY) || caller.isIn(name);
                default -> {
                    String accounts = ACCOUNT_PREFIX + namespace + ":";
                    yield name.equals(ANY)
                            ? caller.user().startsWith(accounts)
                            : caller.user().equals(accounts + name);
                }
            };
        }
    }

    /** Actions on resources. */
    record Resources(
            List<String> verbs,
            List<String> groups,
            List<String> resources,
            List<String> namespaces,
            boolean isClusterScoped) {
        private static Resources of(ObjectNode rule) {
            return new Resources(
                    Tree.texts(rule, "verbs"),
                    Tree.texts(rule, "apiGroups"),
                    Tree.texts(rule, "resources"),
                    Tree.texts(rule, "namespaces"),
                    Tree.flag(rule, "clusterScope"));
        }

        private boolean matches(RequestInfo request) {
            var resource = Objects.requireNonNull(request.resource());
            String qualified = request.subresource().isEmpty()
                    ? resource.resource()
                    : resource.resource() + "/" + request.subresource();
            return has(verbs, request.verb())
                    && has(groups, resource.group())
                    && has(resources, qualified)
                    && (request.namespace().isEmpty() ? isClusterScoped : has(namespaces, request.namespace()));
        }
    }

    /** Actions on non-resource URLs; a trailing asterisk matches any suffix. */
    record Urls(List<String> verbs, List<String> urls) {
        private static Urls of(ObjectNode rule) {
            return new Urls(Tree.texts(rule, "verbs"), Tree.texts(rule, "nonResourceURLs"));
        }

        private boolean matches(RequestInfo request) {
            return has(verbs, request.verb()) && urls.stream().anyMatch(url -> covers(url, request.path()));
        }

        private static boolean covers(String url, String path) {
            String directory = url.endsWith(ANY) ? url.substring(0, url.length() - 1) : url;
            return url.equals(ANY)
                    || url.equals(path)
                    || path.startsWith(directory.endsWith("/") ? directory : directory + "/");
        }
    }

    private static boolean has(List<String> wanted, String value) {
        return wanted.contains(ANY) || wanted.contains(value);
    }
}
