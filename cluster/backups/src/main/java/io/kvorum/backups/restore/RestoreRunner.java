package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.PerNode;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.UploadLog;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.model.ShutdownStack;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Takes requests through their stages, and records each step. The caller holds the restore lock. Used for one run. */
final class RestoreRunner {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRunner.class);

    private final Restores.Parts parts;
    private final VolumeObjects objects;
    private final Consumer<String> progress;
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final Map<String, RestoreRequest> recorded = new ConcurrentHashMap<>();

    RestoreRunner(Restores.Parts parts, Consumer<String> progress) {
        this.parts = parts;
        this.objects = new VolumeObjects(parts.api());
        this.progress = progress;
    }

    Restores.Outcome run(List<RestoreRequest> requests) throws InterruptedException {
        PerNode.run(requests, RestoreRequest::node, (node, own) -> {
            download(node, current(own, RestoreRequest.Stage.DOWNLOAD));
            move(node, current(own, RestoreRequest.Stage.MOVE));
            cleanUp(node, current(own, RestoreRequest.Stage.CLEAN_UP));
        });
        return new Restores.Outcome(
                requests.stream()
                        .map(each -> recorded.getOrDefault(each.id(), each))
                        .toList(),
                problems);
    }

    private List<RestoreRequest> current(List<RestoreRequest> requests, RestoreRequest.Stage stage) {
        Set<String> ids = requests.stream().map(RestoreRequest::id).collect(Collectors.toSet());
        return parts.queue().read().requests().stream()
                .filter(each -> ids.contains(each.id()) && each.stage() == stage)
                .toList();
    }

    private void download(String node, List<RestoreRequest> requests) throws InterruptedException {
        try (var opened = new ShutdownStack()) {
            Map<String, BackupCatalogue> catalogues = new HashMap<>();
            Map<RestoreRequest, NodeJobs.Assignment> assignments = new LinkedHashMap<>();
            for (RestoreRequest request : requests) {
                String target = request.source().target();
                try {
                    if (request.options().retried() && !objects.exists(request.destination())) {
                        record(request.cancelled());
                        continue;
                    }
                    if (!request.source().namesKeptData() && !catalogues.containsKey(target)) {
                        catalogues.put(
                                target,
                                opened.started(
                                        "backup target", parts.catalogues().open(new BackupTarget(target))));
                    }
                    NodeJobs.Assignment assignment = request.source().namesKeptData()
                            ? withoutData(request)
                            : assignment(request, Objects.requireNonNull(catalogues.get(target)));
                    String owner = request.destination().hasCopies()
                            ? new ReplicatedDestination(parts.api(), request.destination())
                                    .prepare(request, parts.site())
                            : node;
                    if (owner.equals(node)) {
                        assignments.put(request, assignment);
                    } else {
                        downloaded(request.on(owner), "the replicated volume is mounted on node " + owner);
                    }
                } catch (IOException | RuntimeException e) { // affects only this request
                    downloaded(request, BackupFailed.describe(e));
                }
            }
            Iterator<VolumeResult> results = parts.jobs()
                    .run(node, NodeJob.Kind.RESTORE, List.copyOf(assignments.values()), progress)
                    .iterator();
            for (RestoreRequest request : assignments.keySet()) {
                VolumeResult result = results.next();
                downloaded(request.withAction(result.action()), result.error());
            }
        }
    }

    private static NodeJobs.Assignment assignment(RestoreRequest request, BackupCatalogue catalogue)
            throws IOException {
        if (request.source().consistency().isEmpty()) {
            return withoutData(request);
        }
        BackupManifest backup = catalogue
                .named(request.source().backup())
                .filter(each -> each.volume(request.source().volume()).isPresent())
                .orElseThrow(() -> new BackupFailed("the target does not have the backup "
                        + request.source().backup()));
        SavedVolume saved = backup.volume(request.source().volume()).orElseThrow();
        Optional<Location> location = catalogue.locate(saved);
        if (location.isEmpty() && request.options().existing() != NodeJob.Existing.KEEP) {
            throw new BackupFailed("its data is not in the target, or the server that stores it is down");
        }
        // A node that still has the volume needs no data.
        return new NodeJobs.Assignment(
                new NodeJob.Item(request.destination().volume(), saved.password(), request.forNode(saved.result())),
                location.map(found -> new UploadLog(found.repository(saved.repository()))
                                .asOf(backup.sequence(), saved.result().snapshot()))
                        .orElse(null));
    }

    private void downloaded(RestoreRequest request, String error) {
        if (error.isEmpty()) {
            record(request.at(RestoreRequest.Stage.MOVE, ""));
        } else {
            // A restore that a command has reported as failed must not replace data later.
            fail(
                    request,
                    request.options().retried() ? RestoreRequest.Stage.DOWNLOAD : RestoreRequest.Stage.CLEAN_UP,
                    error);
        }
    }

    private void move(String node, List<RestoreRequest> requests) throws InterruptedException {
        for (RestoreRequest request : requests) {
            try {
                LeftDirectories.record(parts.queue().store(), request);
                objects.place(
                        request.destination(),
                        parts.site().node(node).orElse(new SiteInventory.SiteNode(node, node, false, false, Map.of())));
                RestoreRequest unbound = request.replacesClaim() ? deleteOtherClaim(request) : request;
                if (request.options().createsClaim()) {
                    objects.createClaim(request.destination());
                }
                movePods(unbound);
                setPreviousDirectoryAside(request);
                record(request.withPods(List.of()).at(RestoreRequest.Stage.CLEAN_UP, ""));
                LOG.atInfo()
                        .addKeyValue("volume", request.claim())
                        .addKeyValue("node", node)
                        .addKeyValue("name", request.source().backup())
                        .log(
                                request.hasKept()
                                        ? "kept the existing data of a volume"
                                        : "the restore of a volume is complete");
            } catch (IOException e) {
                fail(
                        current(List.of(request), RestoreRequest.Stage.MOVE).getFirst(),
                        RestoreRequest.Stage.MOVE,
                        BackupFailed.describe(e));
            }
        }
    }

    private void movePods(RestoreRequest request) throws IOException {
        List<JsonNode> pods = request.destination().volume().isShared()
                        || request.destination().hasCopies()
                ? List.of()
                : objects.podsElsewhere(request.destination(), request.node());
        for (String pod : deletePods(request, pods).pods()) {
            objects.createPod(pod);
        }
    }

    /** Deletes the claim if it has another volume, whose data its nodes then keep. The restored volume is reserved for its successor. */
    private RestoreRequest deleteOtherClaim(RestoreRequest request) throws IOException, InterruptedException {
        if (!objects.deleteClaimOfOtherVolume(request.destination())) {
            return request;
        }
        RestoreRequest unbound = deletePods(request, objects.podsElsewhere(request.destination(), ""));
        objects.awaitClaimDeletion(request.destination());
        return unbound;
    }

    /** First records those that no controller would create again. */
    private RestoreRequest deletePods(RestoreRequest request, List<JsonNode> pods) throws IOException {
        RestoreRequest changed = request.withPods(Stream.concat(
                        request.pods().stream(), pods.stream().flatMap(pod -> VolumeObjects.replacement(pod).stream()))
                .distinct()
                .toList());
        record(changed);
        for (JsonNode pod : pods) {
            objects.deletePod(pod);
        }
        return changed;
    }

    /** The claim was created again on another node. If this fails, the directory stays there, and is reported. */
    private void setPreviousDirectoryAside(RestoreRequest request) throws IOException, InterruptedException {
        LocalVolume previous = request.destination();
        if (request.source().namesKeptData()
                && !previous.node().equals(request.node())
                && !previous.hasCopies()
                && !previous.volume().isShared()
                && !previous.volume().isStatic()
                && parts.site().isReady(previous.node())) {
            parts.jobs().run(previous.node(), NodeJob.Kind.SET_ASIDE, List.of(withoutData(request)), progress);
        }
    }

    private void cleanUp(String node, List<RestoreRequest> requests) throws IOException, InterruptedException {
        if (parts.site().node(node).isEmpty()
                || parts
                        .jobs()
                        .run(
                                node,
                                NodeJob.Kind.CLEAN_UP,
                                requests.stream()
                                        .map(RestoreRunner::withoutData)
                                        .toList(),
                                progress)
                        .stream()
                        .allMatch(result -> result.error().isEmpty())) {
            for (RestoreRequest request : requests) {
                if (request.destination().hasCopies() && request.options().createsClaim()) {
                    new ReplicatedDestination(parts.api(), request.destination()).deleteIfIncomplete();
                }
                parts.queue().update(queue -> queue.without(request));
            }
        } else {
            problems.add("node %s has not deleted the restore's temporary directories yet".formatted(node));
        }
    }

    private static NodeJobs.Assignment withoutData(RestoreRequest request) {
        return new NodeJobs.Assignment(
                new NodeJob.Item(
                        request.destination().volume(), "", request.forNode(VolumeResult.of(request.volume(), ""))),
                null);
    }

    private void fail(RestoreRequest request, RestoreRequest.Stage next, String error) {
        if (!error.equals(request.error())) {
            LOG.atError()
                    .addKeyValue("volume", request.claim())
                    .addKeyValue("reason", error)
                    .log("failed to restore a volume");
        }
        problems.add(request.claim() + ": " + error);
        record(request.at(next, error));
    }

    private void record(RestoreRequest request) {
        parts.queue().update(queue -> queue.replacing(request));
        recorded.put(request.id(), request);
    }
}
