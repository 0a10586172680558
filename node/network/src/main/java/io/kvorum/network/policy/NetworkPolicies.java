package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.PodCidrOwners;
import io.kvorum.client.objects.PodState;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.BudgetWarnings;
import io.kvorum.network.LocalPods;
import io.kvorum.network.NetworkUpdateFailed;
import io.kvorum.network.NftRuleset;
import io.kvorum.network.NftTables;
import io.kvorum.network.PendingChanges;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.kernel.NetworkDevice;
import io.kvorum.network.kernel.RuleCounter;
import io.kvorum.network.policy.PolicyPod.PortName;
import io.kvorum.network.policy.StartingPods.Starting;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces NetworkPolicies with this node's nftables, on a background thread. Create it before the informers start, and start it
 * afterwards. Closing leaves the rules, so that pods stay isolated while the process restarts.
 */
public final class NetworkPolicies implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkPolicies.class);
    /** Changes come in bursts, which are batched into one transaction. */
    private static final long SHORTEST_GATHER_MILLIS = 50;

    private static final long LONGEST_GATHER_MILLIS = 500;
    /**
     * The pause before the next update, as a multiple of the last update's duration. With thousands of policies an update is expensive,
     * and a long burst of changes must not use a whole CPU.
     */
    private static final int REST = 4;

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration LIST_DEADLINE = Duration.ofSeconds(30);
    private static final Duration NFT_DEADLINE = Duration.ofSeconds(30);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    /** The state of one IP family. */
    private static final class Table {
        final IpFamily family;
        final StartingPods starting = new StartingPods();
        final RuleCounter counter;

        /** The rules in the kernel; null if unknown. */
        @Nullable
        NftRuleset loaded;

        Table(IpFamily family) {
            this.family = family;
            this.counter = new RuleCounter(family, PolicyTable.TABLE);
        }
    }

    /** The informers that start only once a policy exists. */
    private record Peers(Informers informers, Informer<Pod> pods, Informer<Namespace> namespaces) {}

    private final Informer<NetworkPolicy> policies;
    private final Informer<Node> nodes;
    private final List<String> clusterCidrs;
    private final KubernetesClient client;
    private final String nodeName;
    private final LocalPods localPods;
    private final BudgetWarnings warnings;
    private final List<Table> tables;
    private final PendingChanges changes = new PendingChanges();

    private volatile @Nullable Peers peers;
    private @Nullable List<String> rejection;
    private boolean isFirstUpdate = true;
    private long gatherMillis = SHORTEST_GATHER_MILLIS;
    private final BackgroundTask task;

    /** @param clusterCidrs empty with another CNI plugin, which may ignore the nodes' pod CIDRs */
    public NetworkPolicies(
            Informers informers,
            KubernetesClient client,
            String nodeName,
            LocalPods localPods,
            List<String> clusterCidrs,
            EventRecorder events) {
        this.warnings = new BudgetWarnings(
                events,
                ("pods that this policy selects are isolated: their policies need more than %d pairs of port and peer for"
                                + " one pod, or more than %d rule entries for the namespace")
                        .formatted(RuleBudget.PER_POD, RuleBudget.PER_NAMESPACE));
        this.policies = informers.of(NetworkPolicy.class).onChange((before, after) -> {
            if (before == null || after == null || !before.getSpec().equals(after.getSpec())) {
                changes.signal();
            }
        });
        this.nodes = informers.of(Node.class).onChange(whereDiffers(NodeClaims::podCidrs));
        this.clusterCidrs = List.copyOf(clusterCidrs);
        this.tables =
                localPods.views().stream().map(view -> new Table(view.family())).toList();
        this.client = client;
        this.nodeName = nodeName;
        this.localPods = localPods;
        localPods.onChange(() -> {
            if (peers != null) {
                changes.signal();
            }
        });
        this.task = BackgroundTask.named("network-policies")
                .continuously()
                .backoff(RETRY, RETRY)
                .expecting(NetworkUpdateFailed.class)
                .build(this::syncOnChange);
    }

    /** Removes the rules of an earlier run when network policies are disabled. */
    public static void removeRules(IpFamily family) {
        try {
            NftTables.load(family, PolicyTable.NONE.whole());
        } catch (CommandFailed failure) {
            LOG.atWarn()
                    .addKeyValue("why", failure.getMessage())
                    .addKeyValue("remedy", "nft delete table " + family.select("ip ", "ip6 ") + PolicyTable.TABLE)
                    .log("failed to remove the network policy rules; they may still be enforced");
        }
    }

    public void start() {
        task.start();
    }

    /**
     * Waits until the policies of this pod are enforced. The pod has an address but no running container yet.
     *
     * @throws PoliciesNotEnforced after a few seconds
     */
    public void awaitInForce(Pod pod, String address) {
        Optional<Table> table =
                tables.stream().filter(each -> each.family.includes(address)).findFirst();
        Optional<PolicyPod> seen = PolicyPod.of(pod, address);
        if (seen.isEmpty() || table.isEmpty()) {
            return;
        }
        boolean isSelected = policies.isListed()
                && policies.inNamespace(pod.getMetadata().getNamespace()).stream()
                        .anyMatch(policy -> LabelSelectors.matches(
                                policy.getSpec().getPodSelector(),
                                pod.getMetadata().getLabels()));
        // Add the pod last, so that any ruleset that includes the pod also includes the policies that select the pod.
        Starting own = table.get().starting.add(pod.getMetadata().getUid(), seen.get(), isSelected);
        if (isSelected && own.inForce().getCount() > 0) {
            changes.signal();
            await(own, pod.getMetadata().getName());
        }
    }

    private static void await(Starting own, String name) {
        try {
            if (!own.inForce().await(LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new PoliciesNotEnforced(name);
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new PoliciesNotEnforced(name);
        }
    }

    /** Signals that the pod was removed from this node. */
    public void forget(String podUid) {
        tables.forEach(table -> table.starting.forget(podUid));
        changes.signal(); // The API server may have reported its deletion earlier.
    }

    private void syncOnChange() throws InterruptedException {
        boolean isDue = changes.await(task, NetworkDevice.CHECK_INTERVAL);
        for (Table table : tables) {
            isDue |= detectRemoval(table);
        }
        if (isDue) {
            changes.gather(Duration.ofMillis(gatherMillis));
            long begin = System.nanoTime();
            Map<ObjectKey, NetworkPolicy> overBudget = new TreeMap<>();
            for (Table table : tables) {
                apply(table, policy -> overBudget.put(ObjectKey.of(policy), policy));
            }
            isFirstUpdate = false;
            warnings.report(overBudget.values());
            changes.applied();
            gatherMillis = Math.clamp(
                    REST * (System.nanoTime() - begin) / 1_000_000, SHORTEST_GATHER_MILLIS, LONGEST_GATHER_MILLIS);
        }
    }

    private static boolean detectRemoval(Table table) {
        if (table.loaded == null || table.loaded.isEmpty() || !table.counter.hasFewerThan(table.loaded::ruleCount)) {
            return false;
        }
        table.loaded = null;
        LOG.atWarn()
                .addKeyValue("family", table.family)
                .log("the network policy rules were removed, for example by nft flush ruleset; reloading them");
        return true;
    }

    private void apply(Table table, Consumer<NetworkPolicy> overBudget) throws InterruptedException {
        List<Starting> waiting = table.starting.all();
        try {
            NftRuleset wanted = wanted(table.family, waiting, overBudget);
            String script = table.loaded == null ? wanted.whole() : wanted.changeFrom(table.loaded);
            table.loaded = null; // After a failure, the next attempt replaces the whole table.
            NftTables.load(table.family, script);
            table.loaded = wanted;
            waiting.forEach(each -> each.inForce().countDown());
        } catch (CommandFailed | UncheckedIOException | KubernetesClientException failure) {
            throw new NetworkUpdateFailed(
                    "failed to load the network policy rules, so new pods that a policy selects do not start "
                            + "(--disable-network-policy turns policies off)",
                    failure);
        }
    }

    /** Computes the desired rules. Throws while pods and namespaces cannot be listed; the loaded rules then stay unchanged. */
    private NftRuleset wanted(IpFamily family, List<Starting> waiting, Consumer<NetworkPolicy> overBudget)
            throws InterruptedException {
        List<NetworkPolicy> all = policies.all();
        if (all.isEmpty()) {
            return PolicyTable.NONE;
        }
        Peers known = peers();
        if (!known.informers().start(LIST_DEADLINE)) {
            throw new NetworkUpdateFailed("failed to list pods and namespaces for network policies");
        }
        if (isFirstUpdate) {
            // The rules of the previous process may isolate addresses that it could not report.
            List<Pod> local = known.pods().all().stream()
                    .filter(pod -> isLocal(pod) && PodState.isActive(pod))
                    .toList();
            if (!localPods.awaitKnown(local, LONGEST_WAIT)) {
                throw new NetworkUpdateFailed(
                        "keeping the network policy rules until the addresses of this node's pods are known");
            }
        }
        List<PolicyPod> pods = new ArrayList<>(StartingPods.merge(
                family,
                known.pods().all(),
                waiting,
                pod -> isLocal(pod) ? localPods.in(family).find(pod) : Optional.empty()));
        family.first(clusterCidrs)
                .map(IpNetwork::parse)
                .map(cidr -> new PodCidrOwners(nodes.all(), cidr))
                .ifPresent(owners ->
                        pods.removeIf(pod -> !pod.node().equals(nodeName) && pod.hasAddressOfAnotherNode(owners)));
        pods.add(clusterDns(family));
        Map<String, Map<String, String>> namespaces = known.namespaces().all().stream()
                .collect(Collectors.toMap(each -> each.getMetadata().getName(), NetworkPolicies::labels));
        return PolicyTable.of(new PolicyTable.View(family, all, namespaces, pods), nodeName, rejection(), overBudget);
    }

    /** Represents cluster DNS as a pod. It runs in each node's process, but policies written for K3s select it by the labels of DNS pods. */
    private static PolicyPod clusterDns(IpFamily family) {
        return new PolicyPod(
                "kube-system",
                Map.of("k8s-app", "kube-dns"),
                DnsConfig.localAddress(family),
                new TreeMap<>(Map.of(new PortName("udp", "dns"), 53, new PortName("tcp", "dns-tcp"), 53)),
                "");
    }

    private boolean isLocal(Pod pod) {
        return nodeName.equals(pod.getSpec().getNodeName());
    }

    private List<String> rejection() {
        if (rejection == null) {
            boolean canLog = new Command(List.of("nft", "--check", "-f", "-"), PolicyTable.logTrial(), NFT_DEADLINE)
                    .run()
                    .succeeded();
            rejection = canLog ? List.of(PolicyTable.LOG, PolicyTable.REJECT) : List.of(PolicyTable.REJECT);
        }
        return rejection;
    }

    private Peers peers() {
        if (peers == null) {
            Informers informers = new Informers(client);
            peers = new Peers(
                    informers,
                    informers
                            .of(Pod.class)
                            .onChange(whereDiffers(pod -> tables.stream()
                                    .map(table -> PolicyPod.of(pod, table.family))
                                    .toList())),
                    informers.of(Namespace.class).onChange(whereDiffers(NetworkPolicies::labels)));
        }
        return peers;
    }

    private <T> Informer.Listener<T> whereDiffers(Function<T, ?> relevant) {
        return (before, after) -> {
            Object old = before == null ? null : relevant.apply(before);
            Object now = after == null ? null : relevant.apply(after);
            if (!Objects.equals(old, now)) {
                changes.signal();
            }
        };
    }

    private static Map<String, String> labels(Namespace namespace) {
        return Optional.ofNullable(namespace.getMetadata().getLabels()).orElse(Map.of());
    }

    @Override
    public void close() {
        task.close();
        Optional.ofNullable(peers).ifPresent(known -> known.informers().close());
    }
}
