package io.kvorum.backups;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.http.client.ServerClient;
import io.kvorum.model.linux.DiskThresholds;
import io.kvorum.restic.ServerCall;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshots.SnapshotSettings;
import io.kvorum.status.workload.ObjectSource;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a server that backups use.
 *
 * @param urls the addresses at which a node may reach it
 * @param content null if the datastore is external
 * @param password the server token's current password
 * @param client an in-process client for the node proxy
 * @param serverNames the node names of all servers but the witnesses
 * @param caHash of the server CA
 * @param holders distinguishes the hosts that have had a node name
 * @param tls authenticates to other servers
 * @param isRestartingNodes true while an upgrade or a change of site settings restarts the nodes
 */
public record BackupServer(
        String name,
        List<String> urls,
        Path programs,
        SnapshotSettings snapshots,
        Store store,
        @Nullable Supplier<PointInTimeContent> content,
        Supplier<String> password,
        ClusterApi api,
        ObjectSource objects,
        Supplier<KubernetesClient> client,
        Supplier<List<String>> otherServers,
        Supplier<List<String>> serverNames,
        DiskThresholds disk,
        String caHash,
        UnaryOperator<String> holders,
        Supplier<SSLContext> tls,
        BooleanSupplier isRestartingNodes,
        InstantSource clock) {
    String clusterId() throws IOException {
        return api.find("/api/v1/namespaces/kube-system?resourceVersion=0")
                .map(namespace -> namespace.at("/metadata/uid").asString())
                .orElseThrow(() -> new IOException("the cluster is not ready yet"));
    }

    List<ServerCall> callsToOthers(String path) {
        return otherServers.get().stream()
                .map(server -> new ServerCall(new ServerClient(URI.create(server), tls.get()), path))
                .toList();
    }

    Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }
}
