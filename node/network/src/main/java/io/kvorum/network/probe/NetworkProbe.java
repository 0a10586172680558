package io.kvorum.network.probe;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.LocalPods;
import io.kvorum.network.PodForwarding;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests regularly what a pod of this node would experience. It is no pod, so network policies neither select it nor need to allow it.
 * Create it before the informers start. One owner starts and closes it; any thread may read its problems.
 */
public final class NetworkProbe implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofMillis(1500);
    /** The longest wait for the addresses of the stored pods, which the probe must not take. */
    private static final Duration POD_WAIT = Duration.ofSeconds(30);

    private final ProbeConfig config;
    private final Sources sources;
    private final Informer<Node> nodes;
    private final ProbeAddress addresses;
    private final FailureStreak streak = new FailureStreak();
    private final BackgroundTask task;
    private final BackgroundTask announceTask;
    private @Nullable ProbeRound round;
    private long startNanos;
    private volatile @Nullable ProbeEndpoint endpoint;

    /**
     * @param api must be allowed to update this Node
     * @param dnsAddress empty unless the built-in server is the cluster's DNS server
     * @param mtuBytes the MTU of new pods
     */
    public record Sources(
            Informers informers,
            ObjectApi api,
            LocalPods pods,
            Supplier<Optional<String>> dnsAddress,
            IntSupplier mtuBytes) {}

    public NetworkProbe(ProbeConfig config, Sources sources) {
        this.config = config;
        this.sources = sources;
        this.nodes = sources.informers().of(Node.class);
        this.addresses = new ProbeAddress(config.directories().addresses());
        this.task = BackgroundTask.named("network-probe")
                .every(() -> streak.isFailing() || endpoint == null ? RETRY : INTERVAL)
                .backoff(RETRY, INTERVAL)
                .expecting(IOException.class, EnvironmentFailed.class)
                .onPlatformThread()
                .build(this::probe);
        this.announceTask = BackgroundTask.named("network-probe-address")
                .expecting(KubernetesClientException.class)
                .backoff(RETRY, INTERVAL)
                .build(this::announce);
    }

    /** Returns the rules that {@link PodForwarding} must load for the probe. */
    public static String rules(String apiService) {
        return ProbeRound.serviceRules(PodForwarding.TABLE, apiService);
    }

    public void start() {
        startNanos = System.nanoTime();
        announceTask.start();
        task.start();
    }

    public List<NodeProblem> problems() {
        return streak.problems();
    }

    private void probe() throws IOException {
        long begun = System.nanoTime();
        Optional<ProbeEndpoint> attached;
        try {
            attached = attach();
        } catch (ProbeAddress.NoneFree full) {
            streak.record(Optional.of(full.problem()), begun, System.nanoTime());
            return;
        } catch (IOException | EnvironmentFailed failure) {
            var problem = new NodeProblem(
                    ProblemKind.POD_NETWORK_SETUP_FAILED,
                    "attaching to the pod network fails: " + failure.getMessage());
            streak.record(Optional.of(problem), begun, System.nanoTime());
            throw failure;
        }
        Optional<NodeProblem> failure = attached.flatMap(current -> round().run(
                        new ProbeClient(current, TIMEOUT), current.attachment().mtuBytes()));
        streak.record(failure, begun, System.nanoTime());
        if (failure.isPresent() && attached.filter(ProbeEndpoint::isDetached).isPresent()) {
            detach();
        }
        if (!announcement().equals(ownNode().map(ProbeAddress::annotationOf))) {
            announceTask.wake();
        }
    }

    /** Created on this task's thread, so that loading its classes does not delay the node's start. */
    private ProbeRound round() {
        if (round == null) {
            var peers = new PeerRotation(
                    () -> nodes.all().stream()
                            .map(node -> node.getMetadata().getName())
                            .filter(name -> !name.equals(config.nodeName()))
                            .toList(),
                    name -> nodes.find(ObjectKey.ofCluster(name)).flatMap(node -> ProbePeer.of(node, config.family())),
                    new Random());
            round = new ProbeRound(config, sources.dnsAddress(), peers);
        }
        return round;
    }

    /** Returns empty while the node has no pod CIDR, or the addresses of its pods are unknown. */
    private Optional<ProbeEndpoint> attach() throws IOException {
        IpNetwork podCidr = sources.pods().podCidr().orElse(null);
        ProbeEndpoint current = endpoint;
        if (current != null
                && current.attachment().podCidr().equals(podCidr)
                && current.attachment().mtuBytes() == sources.mtuBytes().getAsInt()
                && addresses.reserve(current.attachment().address())) {
            return Optional.of(current);
        }
        detach();
        Optional<String> address = podCidr == null ? Optional.empty() : reserve(podCidr);
        if (podCidr == null || address.isEmpty()) {
            return Optional.empty();
        }
        current = new ProbeEndpoint(
                new ProbeEndpoint.Attachment(podCidr, sources.mtuBytes().getAsInt(), address.get()),
                config.directories());
        endpoint = current;
        if (task.isClosed()) {
            detach();
        }
        return Optional.ofNullable(endpoint);
    }

    /** Prefers the previous address, which other nodes know even if this one cannot announce another without a quorum. */
    private Optional<String> reserve(IpNetwork podCidr) throws IOException {
        Optional<String> previous = ownNode()
                .flatMap(node -> ProbeAddress.announced(node, config.family()))
                .filter(address ->
                        IpNetwork.address(address).filter(podCidr::contains).isPresent());
        if (previous.isPresent() && addresses.reserve(previous.get())) {
            return previous;
        }
        LocalPods pods = sources.pods();
        if (!pods.isReported() && System.nanoTime() - startNanos < POD_WAIT.toNanos()) {
            return Optional.empty();
        }
        List<String> ofPods = Stream.concat(pods.addresses().stream(), pods.vacantAddresses().stream())
                .toList();
        return Optional.of(addresses.reserveAny(podCidr, ofPods::contains));
    }

    private Optional<Node> ownNode() {
        return nodes.find(ObjectKey.ofCluster(config.nodeName()));
    }

    private Optional<String> announcement() {
        return Optional.ofNullable(endpoint)
                .map(current -> ProbeAddress.annotation(current.attachment().address(), config.version()));
    }

    /** Has its own task, because it needs a quorum and the probe does not. */
    private void announce() {
        announcement()
                .ifPresent(value -> sources.api()
                        .mergePatch(
                                Node.class,
                                ObjectKey.ofCluster(config.nodeName()),
                                "{\"metadata\":{\"annotations\":{\"%s\":\"%s\"}}}"
                                        .formatted(ProbeAddress.ANNOTATION, value)));
    }

    private synchronized void detach() {
        ProbeEndpoint current = endpoint;
        endpoint = null;
        if (current != null) {
            current.close();
        }
    }

    @Override
    public void close() {
        announceTask.cancel();
        task.close();
        detach();
    }
}
