package io.kvorum.testkit;

import io.kvorum.testkit.process.Session;
import io.kvorum.testkit.run.ClusterSettings;
import io.kvorum.testkit.run.KubeconfigFile;
import io.kvorum.testkit.run.TestRun;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A Kubernetes cluster for tests, or one namespace of it. The API server, the controllers and the scheduler are real, and the nodes are
 * simulated. The cluster keeps its data in memory and listens only on 127.0.0.1. Thread-safe.
 *
 * <pre>{@code
 * try (Kvorum kvorum = Kvorum.start()) {
 *     kvorum.apply(Path.of("src/test/manifests"));
 *     kvorum.await("deployment", "web").condition("Available");
 * }
 * }</pre>
 *
 * <p>The cluster runs in a child process that ends with this JVM. On Java 17 to 24, that needs an installed JDK 25.
 *
 * <p>Methods throw {@link IllegalArgumentException} for invalid input, {@link IllegalStateException} if this object is closed or the
 * cluster fails, and {@link AssertionError} if a wait times out.
 */
public final class Kvorum implements AutoCloseable {
    private final Session session;
    private final boolean isShared;
    private final List<Kvorum> namespaces = new CopyOnWriteArrayList<>();
    private final @Nullable Kvorum parent;
    private final KubeconfigFile file;

    Kvorum(Session session, boolean isShared, @Nullable Kvorum parent) {
        this(session, isShared, parent, new KubeconfigFile(session));
    }

    Kvorum(Session session, boolean isShared, @Nullable Kvorum parent, KubeconfigFile file) {
        this.session = session;
        this.isShared = isShared;
        this.parent = parent;
        this.file = file;
    }

    /** Starts a cluster with one node. */
    public static Kvorum start() {
        return builder().start();
    }

    /** Returns a builder for a cluster with other nodes or with initial objects. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the URL of the API server, such as {@code https://127.0.0.1:40123}. */
    public URI url() {
        return URI.create(session.url());
    }

    /** Returns the namespace of the kubeconfig and of this object's methods: {@code default}, or that of {@link #newNamespace}. */
    public String namespace() {
        return session.namespace();
    }

    /** Returns the kubeconfig file of a cluster administrator. {@link #close} deletes it. */
    public Path kubeconfig() {
        return file.path();
    }

    /** Returns the content of {@link #kubeconfig}, without writing a file. */
    public String kubeconfigYaml() {
        return file.yaml();
    }

    /** Creates a namespace with a random name, and returns a view of this cluster for it. Closing the view deletes the namespace. */
    public Kvorum newNamespace() {
        var view = new Kvorum(session.newNamespace(), isShared, this);
        namespaces.add(view);
        return view;
    }

    /**
     * Applies a YAML or JSON file, or all such files in a directory and its subdirectories, with server-side apply. Namespaces and
     * CustomResourceDefinitions come first, and webhook configurations last. When this method returns, the custom resources are served,
     * and roles, policies and webhooks are in effect.
     */
    public void apply(Path fileOrDirectory) {
        session.call("apply", fileOrDirectory.toUri());
    }

    /**
     * Selects an object to wait for.
     *
     * @param resource as in kubectl, such as {@code deployment}, {@code Pod} or {@code shops.example.com}
     * @param name the object's name, or {@code namespace/name} for an object in another namespace
     */
    public Wait await(String resource, String name) {
        return new Wait(session, resource, name, Wait.DEFAULT_TIMEOUT);
    }

    /** Selects a pod of this namespace, to make it fail, finish or be evicted. */
    public Pods pod(String name) {
        return new Pods(session, "name", name, Wait.DEFAULT_TIMEOUT);
    }

    /** Selects the pods of this namespace with a label selector, such as {@code job-name=backup}. */
    public Pods pods(String labelSelector) {
        return new Pods(session, "labels", labelSelector, Wait.DEFAULT_TIMEOUT);
    }

    /** Returns the cluster's clock in UTC, for the code under test. It runs at normal speed, and jumps at {@link #advanceClock}. */
    public Clock clock() {
        InstantSource time = () -> Instant.parse(session.call("now").get(0));
        return time.withZone(ZoneOffset.UTC);
    }

    /**
     * Advances the cluster's clock. CronJobs, TTLs, deadlines and back-offs that are then due fire at once, asynchronously.
     *
     * @throws IllegalStateException on the cluster that test classes share
     */
    public void advanceClock(Duration time) {
        requireOwnCluster("advanceClock");
        session.call("advance-clock", time);
    }

    /**
     * Selects API requests to inject a fault into. On a namespace's view, these are the requests for that namespace or with its kubeconfig.
     * In a {@link KvorumTest} that does not run in parallel, they include those of default clients. The requests of the built-in controllers
     * are never affected. A fault that matches no request is reported on standard error.
     *
     * @param verbs verbs as in RBAC, separated by commas, such as {@code update,patch}; {@code *} for all
     * @param resource such as {@code configmaps} or {@code shops/status}; {@code shops/*} includes all subresources; {@code *} for all
     */
    public Requests requests(String verbs, String resource) {
        return new Requests(session, verbs, resource, Integer.MAX_VALUE);
    }

    /** Ends the open watches, as a restart of the API server does. Clients can resume them. It selects watches as {@link #requests} does. */
    public void closeWatches() {
        session.call("close-watches");
    }

    /**
     * Compacts the history. Open watches, and later requests for an earlier resourceVersion, get status 410, so clients must list again.
     *
     * @throws IllegalStateException on the cluster that test classes share
     */
    public void expireHistory() {
        requireOwnCluster("expireHistory");
        session.call("expire-history");
    }

    /** Issues a certificate with which the test can serve admission and conversion webhooks. */
    public Webhooks webhooks() {
        return new Webhooks(session);
    }

    Session session() {
        return session;
    }

    private void requireOwnCluster(String method) {
        if (isShared) {
            throw new IllegalStateException(
                    method
                            + " would affect other tests of the shared cluster; use @KvorumTest(cluster = PER_TEST) or @KvorumTest(cluster = PER_CLASS)");
        }
    }

    /** Stops the cluster. For a namespace's view, ends its faults and removes the namespace at once, without waiting for finalizers. A second call has no effect. */
    @Override
    public void close() {
        deleteFiles();
        if (parent != null) {
            parent.namespaces.remove(this);
        }
        session.close("namespace " + namespace());
    }

    void deleteFiles() {
        namespaces.forEach(Kvorum::deleteFiles);
        file.delete();
    }

    /** Configures and starts a cluster. Not thread-safe. */
    public static final class Builder {

        private final List<Path> manifests = new ArrayList<>();
        private int nodes = 1;
        private String snapshot = "";

        private Builder() {}

        /** Sets the number of simulated nodes, from 0 to 250. They are named {@code node-1}, {@code node-2} and so on. The default is 1. */
        public Builder nodes(int count) {
            nodes = ClusterSettings.checkNodes(count);
            return this;
        }

        /** Adds a file or directory to {@linkplain Kvorum#apply apply} at the start. */
        public Builder manifests(Path fileOrDirectory) {
            manifests.add(fileOrDirectory);
            return this;
        }

        /** Starts with the objects of an etcd snapshot, as saved by {@code k3s etcd-snapshot save} or {@code etcdctl snapshot save}. */
        public Builder snapshot(Path file) {
            snapshot = file.toAbsolutePath().toString();
            return this;
        }

        /** Starts the cluster, and returns when its API accepts requests. */
        public Kvorum start() {
            var kvorum = new Kvorum(Session.start(TestRun.current(), nodes, snapshot), false, null);
            try {
                manifests.forEach(kvorum::apply);
                return kvorum;
            } catch (RuntimeException | AssertionError e) {
                kvorum.close();
                throw e;
            }
        }
    }
}
