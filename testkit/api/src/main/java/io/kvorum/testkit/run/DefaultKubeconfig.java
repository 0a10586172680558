package io.kvorum.testkit.run;

import io.kvorum.testkit.process.ClusterRuntime;
import io.kvorum.testkit.process.Session;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sets the system properties from which fabric8 reads its default configuration. The newest setting that names a cluster applies, or else
 * the {@link RejectingServer}. Without any setting, the user's properties are back. Thread-safe.
 */
final class DefaultKubeconfig {
    record Setting(String server, Path path, String yaml) {
        static Setting of(Session session) {
            var file = new KubeconfigFile(session);
            return new Setting(session.url(), file.path(), file.yaml());
        }

        String value(String key) {
            return yaml.replaceFirst("(?s).*\\s" + key + ": \"?([^\"\\n]*).*", "$1");
        }
    }

    private final ClusterRuntime runtime;
    private final Deque<Setting> clusters = new ArrayDeque<>();
    /** By server and token. They last until the JVM exits, because fabric8 reads a file again to refresh its token. */
    private final Map<String, Setting> files = new HashMap<>();

    private final Set<String> servers = new HashSet<>();
    private final Map<String, @Nullable String> originals = new HashMap<>();
    private @Nullable Setting rejecting;
    private int rejections;

    DefaultKubeconfig(ClusterRuntime runtime) {
        this.runtime = runtime;
    }

    /** Applies until the returned action runs, whenever no cluster is the default. */
    synchronized Runnable reject() {
        update(() -> rejections++);
        return () -> update(() -> rejections--);
    }

    /** Applies until the returned action runs. */
    synchronized Runnable use(Session cluster) {
        return use(files.computeIfAbsent(
                cluster.url() + cluster.token(), unused -> Setting.of(cluster.ofDefaultClients())));
    }

    Runnable use(Setting file) {
        update(() -> clusters.push(file));
        return () -> update(() -> clusters.remove(file));
    }

    synchronized Optional<String> server() {
        return originals.isEmpty() ? Optional.empty() : Optional.of(current().server());
    }

    synchronized boolean hasNamed(String url) {
        return servers.contains(url);
    }

    private synchronized void update(Runnable change) {
        change.run();
        if (rejections == 0 && clusters.isEmpty()) {
            originals.forEach(DefaultKubeconfig::restore);
            originals.clear();
            return;
        }
        if (originals.isEmpty()) {
            closeOtherSources();
        }
        Setting file = current();
        set("kubeconfig", file.path().toString());
        overrideVariable("KUBERNETES_NAMESPACE", "kubernetes.namespace", file.value("namespace"));
        overrideVariable("KUBERNETES_AUTH_TOKEN", "kubernetes.auth.token", file.value("token"));
        servers.add(file.server());
        Environment.publishKubeconfig(file.yaml());
    }

    /** A property takes precedence over the variable of the same name. */
    private void closeOtherSources() {
        set("kubeconfig", "kvorum-testkit-has-no-kubeconfig"); // stays if the file cannot be written
        set("kubernetes.auth.tryKubeConfig", "true");
        set("kubernetes.auth.tryServiceAccount", "false");
        if (Environment.setting("kubernetes.master").isPresent()) {
            set("kubernetes.master", rejecting().server());
        }
        if (Stream.of("http.proxy", "https.proxy", "all.proxy")
                .anyMatch(name -> Environment.setting(name).isPresent())) {
            set(
                    "no.proxy",
                    Environment.setting("no.proxy").map(hosts -> hosts + ",").orElse("") + "127.0.0.1");
        }
    }

    private void overrideVariable(String variable, String property, String value) {
        if (Environment.variable(variable).isPresent()) {
            set(property, value);
        }
    }

    private Setting current() {
        return clusters.isEmpty() ? rejecting() : clusters.getFirst();
    }

    private Setting rejecting() {
        if (rejecting == null) {
            rejecting = Setting.of(new Session(runtime, "none", "default", RejectingServer.start(), ""));
            servers.add(rejecting.server());
        }
        return rejecting;
    }

    private void set(String property, String value) {
        String before = System.setProperty(property, value);
        if (!originals.containsKey(property)) {
            originals.put(property, before);
        }
    }

    private static void restore(String property, @Nullable String value) {
        if (value == null) {
            System.clearProperty(property);
        } else {
            System.setProperty(property, value);
        }
    }
}
