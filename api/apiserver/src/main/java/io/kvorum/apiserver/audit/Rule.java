package io.kvorum.apiserver.audit;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.RequestInfo;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One rule of the audit policy. An empty list matches everything.
 *
 * @param namespaces the empty string matches cluster-scoped resources
 * @param urls non-resource paths, which may end in {@code *}
 */
record Rule(
        Recording recording,
        List<String> users,
        List<String> groups,
        List<String> verbs,
        List<Resources> resources,
        List<String> namespaces,
        List<String> urls) {
    /**
     * The audit settings for a matching request.
     *
     * @param omitted the stages that produce no event
     * @param omitsManagedFields whether objects are recorded without {@code metadata.managedFields}
     */
    record Recording(Level level, Set<Stage> omitted, boolean omitsManagedFields) {
        static final Recording NONE = new Recording(Level.NONE, Set.of(), false);

        Recording withoutBodies() {
            return level.has(Level.REQUEST) ? new Recording(Level.METADATA, omitted, omitsManagedFields) : this;
        }

        boolean has(Stage stage) {
            return level != Level.NONE && !omitted.contains(stage);
        }
    }

    /**
     * Some resources of one API group.
     *
     * @param resources such as {@code pods}, {@code pods/log}, {@code pods/*}, {@code *}{@code /scale} and {@code *}
     * @param names of objects
     */
    record Resources(String group, List<String> resources, List<String> names) {
        boolean match(GroupVersionResource resource, RequestInfo request) {
            return resource.group().equals(group)
                    && (resources.isEmpty()
                            || (matchesOne(names, request.name())
                                    && resources.stream()
                                            .anyMatch(each ->
                                                    matches(each, resource.resource(), request.subresource()))));
        }

        private static boolean matches(String wanted, String resource, String subresource) {
            if (subresource.isEmpty()) {
                return wanted.equals("*") || wanted.equals(resource) || wanted.equals(resource + "/*");
            }
            return wanted.equals("*")
                    || wanted.equals(resource + "/" + subresource)
                    || wanted.equals(resource + "/*")
                    || wanted.equals("*/" + subresource);
        }
    }

    /** @param caller null if unauthenticated */
    boolean matches(RequestInfo request, @Nullable Caller caller) {
        boolean isByCaller = caller == null
                ? users.isEmpty() && groups.isEmpty()
                : matchesOne(users, caller.user())
                        && (groups.isEmpty() || groups.stream().anyMatch(caller::isIn));
        return isByCaller && matchesOne(verbs, request.verb()) && isAbout(request);
    }

    private boolean isAbout(RequestInfo request) {
        GroupVersionResource resource = request.resource();
        if (resource == null) {
            return resources.isEmpty()
                    && namespaces.isEmpty()
                    && (urls.isEmpty() || urls.stream().anyMatch(url -> isBelow(url, request.path())));
        }
        return urls.isEmpty()
                && matchesOne(namespaces, request.namespace())
                && (resources.isEmpty() || resources.stream().anyMatch(each -> each.match(resource, request)));
    }

    private static boolean matchesOne(List<String> wanted, String found) {
        return wanted.isEmpty() || wanted.contains(found);
    }

    private static boolean isBelow(String url, String path) {
        return url.endsWith("*") ? path.startsWith(url.substring(0, url.length() - 1)) : path.equals(url);
    }
}
