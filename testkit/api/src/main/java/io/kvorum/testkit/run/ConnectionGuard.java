package io.kvorum.testkit.run;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rejects connections to other clusters while a Kvorum test runs. As the JVM's proxy selector, it sees the connections of the official
 * client, of the JDK's clients and of plain sockets. {@link GuardedHttpClients} adds those of fabric8. Thread-safe.
 */
final class ConnectionGuard extends ProxySelector {
    private final TestRun run;
    private final @Nullable ProxySelector original;
    private final Set<String> usersServers =
            Environment.usersServers().map(ConnectionGuard::address).collect(Collectors.toSet());

    private ConnectionGuard(TestRun run, @Nullable ProxySelector original) {
        this.run = run;
        this.original = original;
    }

    static void install(TestRun run) {
        ProxySelector current = ProxySelector.getDefault();
        if (!(current instanceof ConnectionGuard)) {
            ProxySelector.setDefault(new ConnectionGuard(run, current));
        }
    }

    /** Throws unless a Kubernetes client may use this server. */
    static void check(TestRun run, URI target) {
        String address = address(target.toString());
        if (run.guardsConnections()
                && !run.isTestServer("https://" + address)
                && !run.isTestServer("http://" + address)) {
            throw new IllegalStateException("kvorum-testkit rejected a connection to " + address
                    + ", which is not a test cluster. Inject a client, or use the default configuration; for the official client's, let the build unset KUBERNETES_SERVICE_HOST and set KUBECONFIG to target/kvorum-testkit.kubeconfig."
                    + ClientGuard.OPT_OUT);
        }
    }

    static boolean isCalledFrom(String packagePrefix) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith(packagePrefix)));
    }

    /** Returns the host and port of a URL. {@link URI} does not accept all host names. */
    private static String address(String url) {
        String address =
                url.replaceFirst("^\\w+://(?:[^/?#]*@)?([^/?#]*).*", "$1").toLowerCase(Locale.ROOT);
        return (address.matches(".*:\\d+") ? address : address + (url.matches("(http|ws)://.*") ? ":80" : ":443"))
                .replaceFirst("^localhost:", "127.0.0.1:");
    }

    @Override
    public List<Proxy> select(URI target) {
        // The socket that an HTTP client opens next may be that of its proxy.
        if (run.guardsConnections()
                && (usersServers.contains(address(target.toString()))
                        || (!"socket".equals(target.getScheme()) && isCalledFrom("io.kubernetes.client.")))) {
            check(run, target);
        }
        return original == null ? List.of(Proxy.NO_PROXY) : original.select(target);
    }

    @Override
    public void connectFailed(URI target, SocketAddress proxy, IOException failure) {
        if (original != null) {
            original.connectFailed(target, proxy, failure);
        }
    }
}
