package io.kvorum.server.host;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.model.task.BackgroundTask;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two hosts from running as one Node. The Node records the host that runs it, and another host replaces that record only while
 * the Node's Lease is not renewed. An etcd member needs no such check, because the other members confirm it. Thread-safe.
 */
public final class NodeInstance implements AutoCloseable {
    private static final String HOST = "kvorum.io/host";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int DEFAULT_LEASE_SECONDS = 40;

    private final HostRecord host;
    private final String name;
    private final ObjectApi api;
    private final Consumer<String> restart;
    private final String id;
    private final BackgroundTask task;
    private volatile @Nullable Node seen;

    /** @param restart makes the node start again for the given reason; must not block */
    public NodeInstance(HostRecord host, String name, KubernetesClient client, Consumer<String> restart) {
        this.host = host;
        this.name = name;
        this.api = new ObjectApi(client);
        this.restart = restart;
        this.id = host.id();
        this.task = BackgroundTask.named("node-instance")
                .expecting(KubernetesClientException.class, UncheckedIOException.class)
                .build(this::compare);
    }

    /**
     * Returns when this host may run the Node. Only a disk that has moved waits for a server, without a timeout.
     *
     * @param stopCheck throws to end the wait
     * @throws OperatorError if another host runs it
     */
    public void confirm(Runnable stopCheck) throws InterruptedException {
        boolean hasMoved = host.hasMoved();
        if (hasMoved) {
            host.logWait();
        }
        boolean isConfirmed = !hasMoved && host.exists();
        while (!isConfirmed) {
            try {
                takeOver(hasMoved, stopCheck);
                isConfirmed = true;
            } catch (KubernetesClientException _) {
                isConfirmed = !hasMoved;
                stopCheck.run();
                Thread.sleep(isConfirmed ? Duration.ZERO : POLL_INTERVAL);
            }
        }
        host.save(name);
        task.start();
    }

    private void takeOver(boolean hasMoved, Runnable stopCheck) throws InterruptedException {
        Optional<Node> node = api.find(Node.class, ObjectKey.ofCluster(name));
        String recorded = node.map(NodeInstance::recordedHost).orElse(id);
        if (recorded.equals(id) || (recorded.isEmpty() && !hasMoved)) {
            return;
        }
        if (!HostOutage.isUnknown(node.orElseThrow())) {
            awaitSilence(stopCheck);
        }
        api.change(node.orElseThrow(), live -> {
            if (!recordedHost(live).equals(recorded)) {
                throw host.markCopy(name);
            }
            return withOwnHost(live);
        });
    }

    /** A kubelet renews its Lease four times within the Lease's duration. */
    private void awaitSilence(Runnable stopCheck) throws InterruptedException {
        Optional<LeaseSpec> first = lease();
        long seconds = Math.clamp(first.map(LeaseSpec::getLeaseDurationSeconds).orElse(DEFAULT_LEASE_SECONDS), 1, 600);
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos() * 3 / 4;
        while (System.nanoTime() - endNanos < 0) {
            stopCheck.run();
            Thread.sleep(POLL_INTERVAL);
            Optional<ZonedDateTime> renewal = lease().map(LeaseSpec::getRenewTime);
            if (renewal.isPresent() && !renewal.equals(first.map(LeaseSpec::getRenewTime))) {
                throw host.markCopy(name);
            }
        }
    }

    private Optional<LeaseSpec> lease() {
        return api.find(Lease.class, new ObjectKey("kube-node-lease", name)).map(Lease::getSpec);
    }

    /** Receives this node's Node. Does not block. */
    public void nodeChanged(Node node) {
        seen = node;
        if (!recordedHost(node).equals(id)) {
            task.wake();
        }
    }

    private void compare() {
        Node cached = seen;
        if (cached == null || recordedHost(cached).equals(id)) {
            return;
        }
        boolean isReplaced = api.change(cached, live -> recordedHost(live).isEmpty() ? withOwnHost(live) : live)
                .filter(live -> !recordedHost(live).equals(id))
                .isPresent();
        if (isReplaced) {
            host.delete(); // The next start asks the cluster before it runs anything.
            task.cancel();
            restart.accept("the Node names another host");
        }
    }

    private Node withOwnHost(Node node) {
        return new NodeBuilder(node)
                .editMetadata()
                .addToAnnotations(HOST, id)
                .endMetadata()
                .build();
    }

    private static String recordedHost(Node node) {
        return Optional.ofNullable(node.getMetadata().getAnnotations())
                .map(all -> all.get(HOST))
                .orElse("");
    }

    @Override
    public void close() {
        task.cancel();
    }
}
