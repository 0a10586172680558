package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.backups.restore.RestorePlanner;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.restore.Restores;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.ShutdownStack;
import io.kvorum.restic.BackupFailed;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves the {@code k3s backup} commands. The response has one line of JSON for each step, and the result last. Thread-safe. */
record BackupEndpoint(BackupContext context, ClusterLock lock, Restores restores) implements Endpoint {
    private interface TargetOperation {
        BackupOperations.Outcome run(BackupOperations operations) throws InterruptedException;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        BackupRequest request;
        try {
            request = ServerJson.read(exchange.body().readAllBytes(), BackupRequest.class);
        } catch (JacksonException e) {
            throw new RequestRejected(400, "the request is invalid: " + e.getOriginalMessage());
        }
        List<BackupTarget> targets = targets(request.target());
        exchange.responseHeaders().set("Content-Type", "application/x-ndjson");
        try (OutputStream out = exchange.respond(200)) {
            var lines = new ProgressLines(out);
            try {
                lines.send(run(request, targets, lines));
            } catch (IOException | RuntimeException e) { // the top of the request
                lines.send(object().put("kind", "Status").put("message", BackupFailed.describe(e)));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private List<BackupTarget> targets(String wanted) {
        List<BackupTarget> targets = context.settings().targets().stream()
                .filter(each -> wanted.isEmpty() || each.text().equals(wanted))
                .toList();
        if (targets.isEmpty()) {
            throw new RequestRejected(
                    409,
                    "this server has no backup target%s; set backup-target in the configuration of all servers, and restart them"
                            .formatted(wanted.isEmpty() ? "" : " " + wanted));
        }
        return targets;
    }

    private ObjectNode run(BackupRequest request, List<BackupTarget> targets, Consumer<String> progress)
            throws IOException, InterruptedException {
        String name = request.name();
        if (!name.matches("([A-Za-z0-9][\\w.-]{0,150})?")) {
            throw new BackupFailed("a name must consist of letters, digits, \"-\", \"_\" and \".\"");
        }
        boolean isDryRun = request.dryRun();
        return switch (request.operation()) {
            case "list" -> onEach(targets, name, progress, each -> each.list(name));
            case "save" -> {
                String full = "%.100s-%d"
                        .formatted(
                                name.isEmpty() ? "on-demand" : name,
                                context.server().now().getEpochSecond());
                yield lock.call(
                        progress,
                        () -> onEach(targets, "", progress, each -> each.save(full, BackupManifest.ON_DEMAND)));
            }
            case "verify" -> lock.call(progress, () -> onEach(targets, name, progress, each -> each.verify(name)));
            case "prune" ->
                lock.call(
                        progress,
                        () -> onEach(
                                targets,
                                name,
                                progress,
                                each -> each.prune(
                                        name,
                                        Objects.requireNonNullElse(
                                                request.retention(),
                                                context.settings().retention()),
                                        isDryRun)));
            case "restore" ->
                restore(
                        Optional.ofNullable(request.order())
                                .orElseThrow(() -> new BackupFailed("the request names no volume")),
                        targets,
                        isDryRun,
                        progress);
            case "cancel" ->
                result(
                        "restores",
                        restores.cancel(progress).stream()
                                .map(RestoreRequest::describe)
                                .toList(),
                        List.of());
            default -> throw new BackupFailed("unknown operation");
        };
    }

    private ObjectNode onEach(
            List<BackupTarget> targets, String name, Consumer<String> progress, TargetOperation operation)
            throws InterruptedException {
        List<ObjectNode> backups = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (BackupTarget target : targets) {
            BackupOperations.Outcome outcome = operation.run(new BackupOperations(context, target, progress));
            outcome.backups().forEach(backup -> backups.add(backup.describe(target)));
            outcome.problems().forEach(problem -> problems.add(target + ": " + problem));
        }
        if (backups.isEmpty() && !name.isEmpty()) {
            problems.add("there is no backup named " + name);
        }
        return result("backups", backups, problems);
    }

    private ObjectNode restore(
            RestoreOrder order, List<BackupTarget> targets, boolean isDryRun, Consumer<String> progress)
            throws IOException, InterruptedException {
        RestorePlanner.Plan plan;
        try (var opened = new ShutdownStack()) {
            List<BackupCatalogue> catalogues = new ArrayList<>();
            for (BackupTarget target : targets) {
                try {
                    catalogues.add(opened.started("backup target", context.open(target)));
                    catalogues.getLast().problems().forEach(progress);
                } catch (IOException | RuntimeException e) { // Another target may have the data.
                    progress.accept("skipping %s: %s".formatted(target, BackupFailed.describe(e)));
                }
            }
            if (catalogues.isEmpty()) {
                throw new BackupFailed("no backup target is available");
            }
            plan = new RestorePlanner(
                            order,
                            catalogues,
                            context.server().clusterId(),
                            context.site(),
                            context.server().api())
                    .plan();
        }
        if (!isDryRun) {
            plan.problems().addAll(restores.run(plan.requests(), progress));
        }
        return result(
                "restores",
                plan.requests().stream().map(RestoreRequest::describe).toList(),
                plan.problems());
    }

    static ObjectNode result(String field, List<ObjectNode> items, List<String> problems) {
        ObjectNode result = object();
        result.putArray(field).addAll(items);
        problems.forEach(result.putArray("problems")::add);
        return result;
    }

    private static ObjectNode object() {
        return JsonMapper.shared().createObjectNode();
    }
}
