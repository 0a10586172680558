package io.kvorum.testcluster.request;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The open scopes of one cluster, and the requests that belong to each. Default clients, which frameworks and operators create without
 * the test, share one token for the lifetime of the cluster. Their requests belong to a test only while it runs alone. Thread-safe.
 */
public final class OpenScopes {
    /** Further namespaces are not searched by waits. */
    private static final int MAX_NAMESPACES = 100;

    private final String defaultToken = UUID.randomUUID().toString();
    private final Map<String, Scope> byToken = new HashMap<>();
    /** The scopes that run alone, with the namespaces to which default clients have written since. */
    private final Map<Scope, Set<String>> alone = new HashMap<>();
    /** The scopes that have written with their own token. */
    private final Set<Scope> writers = new HashSet<>();

    private final Set<Scope> ended = new HashSet<>();

    public String defaultToken() {
        return defaultToken;
    }

    public synchronized void open(Scope scope) {
        byToken.put(scope.token(), scope);
    }

    /** Declares that no other test uses the default clients meanwhile. */
    public synchronized void runAlone(Scope scope) {
        alone.putIfAbsent(scope, new LinkedHashSet<>());
    }

    /** Keeps the scope's faults from affecting the clean-up of other extensions. */
    public synchronized void endTest(Scope scope) {
        alone.remove(scope);
        ended.add(scope);
    }

    synchronized void close(Scope scope) {
        byToken.remove(scope.token());
        alone.remove(scope);
        writers.remove(scope);
        ended.remove(scope);
    }

    synchronized boolean accepts(String token) {
        return token.equals(defaultToken) || byToken.containsKey(token);
    }

    public synchronized void recordWrite(String namespace, String token) {
        Scope sender = byToken.get(token);
        if (sender != null) {
            writers.add(sender);
        } else if (token.equals(defaultToken) && !namespace.isEmpty() && !isOfTest(namespace)) {
            alone.values().stream()
                    .filter(written -> written.size() < MAX_NAMESPACES)
                    .forEach(written -> written.add(namespace));
        }
    }

    /** Returns the scope's namespace and, if the test writes only through default clients, the namespaces to which they have written. */
    public synchronized List<String> namespacesOf(Scope scope) {
        Set<String> others = writers.contains(scope) ? Set.of() : alone.getOrDefault(scope, Set.of());
        return Stream.concat(Stream.of(scope.namespace()), others.stream())
                .distinct()
                .toList();
    }

    public synchronized List<String> namespacesOfDefaultClients(Scope scope) {
        return List.copyOf(alone.getOrDefault(scope, Set.of()));
    }

    public synchronized boolean hasUsedDefaultNamespace(Scope scope) {
        return alone.getOrDefault(scope, Set.of()).contains("default");
    }

    /**
     * Returns true if the scope's faults apply to a request: one for its namespace or with its token, or one from a default client or an
     * enclosing scope. The latter must have no namespace, as an operator's watch, unless the scope runs alone.
     */
    synchronized boolean covers(Scope scope, String namespace, String token) {
        Scope sender = byToken.get(token);
        if (ended.contains(scope) && token.equals(defaultToken)) {
            return false;
        }
        if (scope.isCluster() || scope.namespace().equals(namespace) || (sender != null && sender.isWithin(scope))) {
            return true;
        }
        boolean isShared = sender == null
                ? token.equals(defaultToken)
                : scope.isWithin(sender) && !sender.namespace().equals(namespace);
        return isShared && (namespace.isEmpty() || (alone.containsKey(scope) && !isOfOtherTest(scope, namespace)));
    }

    private boolean isOfTest(String namespace) {
        return ownerOf(namespace).isPresent();
    }

    private boolean isOfOtherTest(Scope scope, String namespace) {
        return ownerOf(namespace).filter(owner -> !owner.isWithin(scope)).isPresent();
    }

    private Optional<Scope> ownerOf(String namespace) {
        return byToken.values().stream()
                .filter(each -> !each.isCluster() && each.namespace().equals(namespace))
                .findAny();
    }
}
