package io.kvorum.apiserver.stale;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ObjectPath;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Decides who may get a stale or incomplete response instead of an error. Programs take a successful read as proof that they reach the
 * majority, so a service account gets one only if it opts in or belongs to a packaged component. Thread-safe.
 */
public final class StaleReads {
    public static final String ANNOTATION = "kvorum.io/allow-stale-reads";

    private static final String ACCOUNT_PREFIX = "system:serviceaccount:";
    private static final String TRAEFIK = ACCOUNT_PREFIX + "kube-system:traefik";
    private static final String COREDNS = ACCOUNT_PREFIX + "kube-system:coredns";
    private static final String OPT_IN = "annotate the ServiceAccount with " + ANNOTATION + "=true";
    private static final int MAX_NAMED = 3;

    private final Registry registry;

    public StaleReads(Registry registry) {
        this.registry = registry;
    }

    /**
     * Checks the result of a read of the most recent state.
     *
     * @param staleSince null if a quorum has confirmed the result
     * @throws ApiException 503 if the result is stale and the caller does not tolerate that
     */
    public void check(Authorized request, @Nullable Instant staleSince) {
        if (staleSince != null && !areToleratedBy(request)) {
            throw rejection(staleSince);
        }
    }

    public ApiException rejection(Instant staleSince) {
        return registry.notCurrent(staleSince, "if the program tolerates stale data, " + OPT_IN);
    }

    /**
     * Checks that a list is complete, because a program takes an omitted object for a deleted one.
     *
     * @param unreadable the paths of the omitted objects
     * @throws ApiException 500, as upstream, if there are any and the caller does not tolerate that
     */
    public void checkComplete(Authorized request, List<String> unreadable) {
        if (!unreadable.isEmpty() && !areToleratedBy(request)) {
            throw ApiException.internal(
                    "%d stored objects cannot be read, including %s; restore or delete them, or %s to omit them"
                            .formatted(
                                    unreadable.size(),
                                    String.join(", ", unreadable.subList(0, Math.min(MAX_NAMED, unreadable.size()))),
                                    OPT_IN));
        }
    }

    /** With impersonation, both users must tolerate them: either one can be the program that acts on the response. */
    public boolean areToleratedBy(Authorized request) {
        return tolerates(request.caller().user()) && tolerates(request.notes().impersonator());
    }

    private boolean tolerates(String user) {
        return !user.startsWith(ACCOUNT_PREFIX)
                || hasAnnotation(user, ANNOTATION)
                || isPackagedTraefik(user)
                || (user.equals(COREDNS) && hasAnnotation(user, "kvorum.io/coredns-pods"));
    }

    /** A user's own Traefik can have the same name, but not the label that Kvorum sets. */
    public boolean isPackagedTraefik(String user) {
        return user.equals(TRAEFIK)
                && account(user)
                        .filter(found -> Tree.text(found, "metadata", "labels", "app.kubernetes.io/managed-by")
                                .equals("kvorum"))
                        .isPresent();
    }

    private boolean hasAnnotation(String user, String key) {
        return account(user)
                .filter(found ->
                        Tree.text(found, "metadata", "annotations", key).equals("true"))
                .isPresent();
    }

    private Optional<JsonNode> account(String user) {
        String[] parts = user.substring(ACCOUNT_PREFIX.length()).split(":", -1);
        if (parts.length != 2) {
            return Optional.empty();
        }
        var path = new ObjectPath(registry.type(KnownResources.SERVICE_ACCOUNTS), parts[0], parts[1]);
        return registry.seek(path, "0").object().map(stored -> registry.tree(path.type(), stored));
    }
}
