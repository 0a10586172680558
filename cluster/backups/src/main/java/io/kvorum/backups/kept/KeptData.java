package io.kvorum.backups.kept;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.backups.node.PerNode;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.http.client.ServerJson;
import io.kvorum.nodestate.replaced.KeptItem;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BinaryOperator;

/**
 * Lists, holds and erases the data that the nodes keep, through their kubelets. Thread-safe.
 *
 * @param kubelets sends a request with a method and a path of the node proxy, and returns the response
 */
public record KeptData(SiteInventory site, BinaryOperator<String> kubelets) {
    /** Suffices for the 1,000 entries of a node. */
    public static final int MAX_RESPONSE_BYTES = 8 << 20;

    /**
     * @param entries the latest first
     * @param problems the nodes whose data is unknown
     */
    public record Listing(List<KeptVolume> entries, List<String> problems) {}

    /** @param claim empty for all entries */
    public Listing list(String claim) throws IOException, InterruptedException {
        return onAllNodes("GET", claim);
    }

    /** Returns the erased entries. */
    public Listing erase(String claim) throws IOException, InterruptedException {
        return onAllNodes("DELETE", claim);
    }

    /** Keeps the entry from giving way, until the restore's clean-up. */
    public void hold(KeptVolume entry) {
        var _ = kubelets.apply(
                "POST",
                path(entry.node(), entry.item().origin().subject()) + "&path="
                        + encoded(entry.item().path()));
    }

    private Listing onAllNodes(String method, String claim) throws IOException, InterruptedException {
        Queue<KeptVolume> entries = new ConcurrentLinkedQueue<>();
        Queue<String> problems = new ConcurrentLinkedQueue<>();
        PerNode.run(site.nodes(), SiteInventory.SiteNode::name, (name, same) -> {
            SiteInventory.SiteNode node = same.getFirst();
            try {
                if (node.isReady()) {
                    entries.addAll(request(node, method, claim));
                } else {
                    problems.add("the kept data of node %s is unknown, because it is not Ready".formatted(name));
                }
            } catch (RuntimeException e) { // affects only this node
                boolean isOld = e instanceof KubernetesClientException rejected
                        && rejected.getCode() == HttpURLConnection.HTTP_NOT_FOUND;
                problems.add("the kept data of node %s is unknown: %s"
                        .formatted(
                                name, isOld ? "its kubelet does not list any; upgrade it" : BackupFailed.describe(e)));
            }
        });
        // All nodes report the entries of a shared file system.
        List<String> shared = entries.stream()
                .filter(entry -> entry.source().volume().isShared())
                .map(entry -> entry.item().path())
                .toList();
        Set<String> ids = new HashSet<>();
        return new Listing(
                entries.stream()
                        .filter(entry -> entry.isTrusted()
                                || !shared.contains(entry.item().path()))
                        .sorted(Comparator.comparingInt(
                                        (KeptVolume entry) -> entry.item().hours())
                                .thenComparing(entry -> entry.item().time(), Comparator.reverseOrder())
                                .thenComparing(KeptVolume::node))
                        .filter(entry -> ids.add(entry.id()))
                        .toList(),
                problems.stream().sorted().toList());
    }

    private List<KeptVolume> request(SiteInventory.SiteNode node, String method, String claim) {
        byte[] response = kubelets.apply(method, path(node.name(), claim)).getBytes(StandardCharsets.UTF_8);
        return List.of(ServerJson.read(response, KeptItem[].class)).stream()
                .filter(item -> claim.isEmpty() || item.origin().subject().equals(claim))
                .map(item -> KeptVolume.of(node.name(), TrustedPlacement.isTrusted(node.labels()), item))
                .toList();
    }

    private static String path(String node, String claim) {
        return "/api/v1/nodes/%s/proxy/%s?claim=%s".formatted(node, KeptItem.ENDPOINT, encoded(claim));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
