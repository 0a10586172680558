package io.kvorum.testkit.run;

import io.kvorum.testkit.process.ChildProcessRuntime;
import io.kvorum.testkit.process.ClusterRuntime;
import io.kvorum.testkit.process.Session;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Implements {@link TestRun}. The lock order is this object, {@link DefaultKubeconfig}, {@link #testServers}. Thread-safe. */
final class LocalTestRun implements TestRun {
    static final LocalTestRun INSTANCE = new LocalTestRun();

    private static final class EnteredClass {
        private final Deque<Runnable> releases = new ArrayDeque<>();
        private int users;
        private @Nullable Session cluster;
    }

    /** Bounded by the number of ports. Also guards {@link #process}. */
    private final Set<String> testServers = new HashSet<>();

    private final DefaultKubeconfig defaults = new DefaultKubeconfig(this);
    private final ClusterPool clusters = new ClusterPool(this);
    private final Map<String, EnteredClass> entered = new HashMap<>();
    private @Nullable ChildProcessRuntime process;
    private int users;
    private volatile boolean isChecked = true;
    private volatile boolean hasEnteredClass;

    private LocalTestRun() {}

    DefaultKubeconfig defaults() {
        return defaults;
    }

    ClusterPool clusters() {
        return clusters;
    }

    boolean isChecked() {
        return isChecked;
    }

    void setChecked(boolean isEnabled) {
        isChecked = isEnabled;
    }

    @Override
    public boolean guardsConnections() {
        return isChecked && hasEnteredClass;
    }

    @Override
    public List<String> call(List<String> request) {
        boolean isStart = request.get(0).equals("start");
        List<String> response = process(isStart).call(request);
        if (isStart && response.get(0).equals("ok")) {
            synchronized (testServers) {
                testServers.add(
                        Session.of(this, response.subList(1, response.size())).url());
            }
        }
        return response;
    }

    /** All clusters share one process, so that further ones reuse its loaded and compiled classes. */
    private ClusterRuntime process(boolean replacesExited) {
        synchronized (testServers) {
            if (process == null || (replacesExited && !process.isAlive())) {
                process = ChildProcessRuntime.start();
            }
            return process;
        }
    }

    @Override
    public synchronized Runnable open() {
        users++;
        return this::close;
    }

    private synchronized void close() {
        if (--users == 0) {
            clusters.closeAll();
        }
    }

    @Override
    public synchronized Runnable enter(String id) {
        Runnable rejection = defaults.reject();
        ConnectionGuard.install(this);
        hasEnteredClass = true;
        EnteredClass state = entered.computeIfAbsent(id, unused -> new EnteredClass());
        state.users++;
        state.releases.push(rejection);
        return () -> leave(id, state);
    }

    private synchronized void leave(String id, EnteredClass state) {
        if (--state.users == 0) {
            entered.remove(id);
            hasEnteredClass = !entered.isEmpty();
            state.releases.forEach(Runnable::run);
        }
    }

    @Override
    public synchronized List<String> clusterOf(String id, Class<?> testClass) {
        EnteredClass state = Objects.requireNonNull(entered.get(id), "the class was entered");
        Session cluster = state.cluster;
        if (cluster == null) {
            ClusterSettings settings = ClusterSettings.of(testClass).orElseThrow();
            if (settings.lifetime() == ClusterSettings.Lifetime.SHARED) {
                cluster = clusters.shared(settings, testClass);
            } else {
                Session own = clusters.start(settings, testClass);
                state.releases.addLast(() -> own.close(testClass.getName()));
                cluster = own;
            }
            state.cluster = cluster;
        }
        state.releases.push(defaults.use(cluster));
        return cluster.strings();
    }

    @Override
    public List<String> newCluster(Class<?> testClass) {
        return clusters.start(ClusterSettings.of(testClass).orElseThrow(), testClass)
                .strings();
    }

    @Override
    public Runnable useAsDefault(String server, Path kubeconfig, String yaml) {
        return defaults.use(new DefaultKubeconfig.Setting(server, kubeconfig, yaml));
    }

    @Override
    public Optional<String> defaultServer() {
        return defaults.server();
    }

    @Override
    public boolean isTestServer(String url) {
        if (wasDefaultServer(url)) {
            return true;
        }
        synchronized (testServers) {
            return testServers.contains(url);
        }
    }

    @Override
    public boolean wasDefaultServer(String url) {
        return defaults.hasNamed(url);
    }
}
