package io.kvorum.kubelet.server;

import io.kvorum.files.DataMount;
import io.kvorum.http.Exchange;
import io.kvorum.http.QueryParameters;
import io.kvorum.http.client.ServerJson;
import io.kvorum.kubelet.volume.BlockingFileOperations;
import io.kvorum.kubelet.volume.DeletedVolumes;
import io.kvorum.kubelet.volume.LocalPathDirectories;
import io.kvorum.kubelet.volume.LocalPathDirectory;
import io.kvorum.kubelet.volume.LocalPathRoots;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.nodestate.replaced.KeptEntry;
import io.kvorum.nodestate.replaced.KeptItem;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.PreviousDatastores;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.nodestate.replaced.ReplacedDataUpkeep;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** The kubelet's endpoints for the local-path provisioner, and for the commands that list, restore and erase kept data. Thread-safe. */
final class LocalVolumesEndpoint {
    private final BlockingFileOperations files = new BlockingFileOperations(8, Duration.ofSeconds(10));
    private final LocalPathRoots roots;
    private final ReplacedDataUpkeep upkeep;
    private final ReplacedData store;
    private final boolean isDrill;

    LocalVolumesEndpoint(LocalPathRoots roots, ReplacedDataUpkeep upkeep, boolean isDrill) {
        this.isDrill = isDrill;
        this.roots = roots;
        this.upkeep = upkeep;
        this.store = upkeep.store();
    }

    /** Serves {@code localVolumes}, and its synonym {@code keptVolumes}, which a kubelet that would erase the directory does not know. */
    void serveDirectory(Exchange exchange, String name) throws IOException {
        QueryParameters query = exchange.query();
        LocalPathDirectory directory = query.first("root")
                .map(root ->
                        LocalPathDirectory.below(root, query.first("folder").orElse("")))
                .orElseGet(() -> LocalPathDirectory.of(query.first("in").orElse(""), name));
        roots.require(directory, exchange.method().equals("PUT"));
        if (isDrill && DataMount.OF_HOST.reachesNetwork(directory.path())) {
            throw new IllegalArgumentException(
                    "a restore drill changes nothing on the network file system of " + directory.root());
        }
        long bytes = query.first("bytes").map(Long::parseLong).orElse(0L);
        BlockingFileOperations.Act act;
        switch (exchange.method()) {
            case "PUT" ->
                act = () -> make(directory, bytes, query.first("mounted").isPresent());
            case "POST" -> act = () -> LocalPathDirectories.resize(directory, bytes);
            case "DELETE" ->
                act = () -> {
                    delete(directory, query);
                    return false;
                };
            default -> {
                reject(exchange, "use PUT to create a volume directory, POST to resize it, or DELETE to remove it");
                return;
            }
        }
        boolean isLimited = files.run(exchange.method() + " " + directory.path() + " " + bytes, act);
        ServerJson.respond(exchange, 200, Map.of("limited", isLimited));
    }

    private boolean make(LocalPathDirectory directory, long bytes, boolean isOnShare) throws IOException {
        store.makeRoom(directory.root(), 0, LocalPathDirectories.requiredFreeBytes(directory.root()));
        return isOnShare ? LocalPathDirectories.makeOnShare(directory) : LocalPathDirectories.make(directory, bytes);
    }

    private void delete(LocalPathDirectory directory, QueryParameters query) throws IOException {
        if (query.strictFlag("erase")) {
            DeletedVolumes.erase(directory);
            return;
        }
        Map<String, String> details = new TreeMap<>();
        query.first("volume")
                .or(() -> DeletedVolumes.describe(directory))
                .ifPresent(volume -> details.put(Origin.VOLUME, volume));
        query.first("labels").ifPresent(labels -> details.put(Origin.CLAIM_LABELS, labels));
        query.first("annotations").ifPresent(annotations -> details.put(Origin.CLAIM_ANNOTATIONS, annotations));
        boolean leavesDirectory = query.strictFlag("leave");
        if (leavesDirectory) {
            details.put(Origin.LINKED, "true");
        }
        var origin = new Origin(
                Origin.Kind.DELETED_VOLUME,
                query.first("claim")
                        .orElseGet(() -> DeletedVolumes.originOf(directory).subject()),
                details);
        String id = query.first("id").orElseGet(() -> UUID.randomUUID().toString());
        if (leavesDirectory) {
            new DeletedVolumes(store).keepCopy(directory, origin, id);
        } else {
            new DeletedVolumes(store).keep(directory, origin, id);
        }
        upkeep.wake();
    }

    /** Serves {@link KeptItem#ENDPOINT}, and responds with the entries of the claim, or with all. */
    void serveKeptData(Exchange exchange) throws IOException {
        String claim = exchange.query().first("claim").orElse("");
        String method = exchange.method();
        if (!method.equals("GET")
                && (claim.isEmpty() || !List.of("POST", "DELETE").contains(method))) {
            reject(exchange, "use GET to list kept data, or for one claim POST to hold it, or DELETE to erase it");
            return;
        }
        List<KeptItem> found = new CopyOnWriteArrayList<>();
        files.run(UUID.randomUUID().toString(), () -> {
            roots.configured().stream()
                    .filter(root -> !isDrill || !DataMount.OF_HOST.reachesNetwork(root))
                    .forEach(store::register);
            List<KeptEntry> entries = store.list().stream()
                    .filter(entry -> claim.isEmpty() || entry.origin().subject().equals(claim))
                    .toList();
            for (KeptEntry entry : entries) {
                if (method.equals("DELETE")) {
                    store.erase(entry, new Grounds.Command("k3s backup erase --claim " + claim));
                } else if (method.equals("POST")
                        && exchange.query().all("path").contains(entry.path().toString())) {
                    store.hold(entry);
                }
            }
            if (method.equals("DELETE")) {
                store.completeErasures();
            }
            found.addAll(entries.stream().map(KeptItem::of).toList());
            if (claim.isEmpty()) {
                found.addAll(PreviousDatastores.list(store.dataDirectory()));
            }
            return true;
        });
        upkeep.wake();
        ServerJson.respond(exchange, 200, List.copyOf(found));
    }

    private static void reject(Exchange exchange, String usage) throws IOException {
        exchange.respond(405, "text/plain; charset=utf-8", usage.getBytes(StandardCharsets.UTF_8));
    }
}
