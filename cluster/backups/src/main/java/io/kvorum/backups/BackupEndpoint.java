package io.kvorum.backups;

import io.kvorum.backups.kept.KeptData;
import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.repository.DataLoss;
import io.kvorum.backups.restore.CopySelector;
import io.kvorum.backups.restore.KeptPlanner;
import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.backups.restore.RestorePlanner;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.restore.RestoreSources;
import io.kvorum.backups.restore.Restores;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.state.ConfirmedLosses;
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
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves the {@code k3s backup} commands. The response has one line of JSON for each step, and the result last. Thread-safe. */
record BackupEndpoint(BackupContext context, ClusterLock lock, Restores restores, KeptData kept) implements Endpoint {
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
        // Snapshots in S3 need the token too.
        List<BackupTarget> targets = request.operation().equals("confirm-token") ? List.of() : targets(request);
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

    private List<BackupTarget> targets(BackupRequest request) {
        String wanted = request.target();
        List<BackupTarget> targets = context.settings().targets().stream()
                .filter(each -> wanted.isEmpty() || each.text().equals(wanted))
                .toList();
        boolean usesKeptData = wanted.isEmpty() && request.operation().matches("restore|cancel|list-deleted|erase.*");
        if (targets.isEmpty() && !usesKeptData) {
            throw new RequestRejected(
                    409,
                    "this server has no backup target%s; set backup-target or remove backup-disable-default in the configuration of all servers, and restart them"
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
        if (context.settings().isDrill() && request.operation().matches("save|prune.*|erase-with-backups")) {
            throw new BackupFailed("this cluster is a restore drill, and only reads the target");
        }
        boolean isDryRun = request.dryRun();
        return switch (request.operation()) {
            case "list", "list-hidden" ->
                onEach(
                        targets,
                        name,
                        progress,
                        each -> each.list(
                                new BackupListing(name, request.operation().equals("list-hidden"))));
            case "save" -> {
                String full = "%.100s-%d"
                        .formatted(
                                name.isEmpty() ? "on-demand" : name,
                                context.server().now().getEpochSecond());
                var results = new TargetResults(context.settings(), "", progress);
                lock.call(
                                progress,
                                () -> new BackupRound(context, BackupOccasion.onDemand(full), targets, _ -> false)
                                        .save(progress))
                        .forEach(results::add);
                yield withWarnings(targets, results.toJson());
            }
            case "external-copies" -> result("volumes", new ExternalCopies(context).find(targets, progress), List.of());
            case "verify" -> lock.call(progress, () -> onEach(targets, name, progress, each -> each.verify(name)));
            case "prune", "prune-other-writers" -> {
                var results = new TargetResults(context.settings(), name, progress);
                yield lock.call(
                        progress,
                        () -> onEach(
                                targets,
                                isDryRun ? results.listingAll() : results,
                                progress,
                                each -> each.prune(request)));
            }
            case "confirm-token" -> lock.call(progress, () -> confirmToken(progress));
            case "confirm-loss" -> confirmLoss(order(request).claims());
            case "restore" -> restore(order(request), targets, request.target().isEmpty(), isDryRun, progress);
            case "list-deleted" -> {
                KeptData.Listing listing = kept.list("");
                yield result(
                        "deleted",
                        listing.entries().stream().map(KeptVolume::describe).toList(),
                        listing.problems());
            }
            case "erase", "erase-with-backups" ->
                new ClaimErasure(context, kept, lock, progress)
                        .run(order(request).claims(), !request.operation().equals("erase"), isDryRun);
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

    private ObjectNode withWarnings(List<BackupTarget> targets, ObjectNode result) {
        ArrayNode warnings = result.putArray("warnings");
        new TargetWarnings(context).of(targets).forEach(each -> warnings.add(each.message() + " " + each.action()));
        return result;
    }

    private static RestoreOrder order(BackupRequest request) {
        return Optional.ofNullable(request.order()).orElseThrow(() -> new BackupFailed("the request names no volume"));
    }

    private ObjectNode confirmToken(Consumer<String> progress) throws IOException, InterruptedException {
        BackupKeys keys = context.keys();
        List<String> problems = new ArrayList<>();
        for (BackupTarget target : context.targetsInUse()) {
            if (!context.settings().isDrill()
                    && !context.state(target).read().mark().equals(keys.mark())) {
                new BackupOperations(context, target, progress)
                        .replaceToken()
                        .problems()
                        .forEach(problem -> problems.add("%s still needs the previous token, so keep that one too: %s"
                                .formatted(target, problem)));
            }
        }
        if (problems.isEmpty()) {
            context.tokenConfirmation().confirm(keys.token());
        }
        return result("backups", List.of(), problems);
    }

    private ObjectNode confirmLoss(List<String> claims) {
        List<DataLoss> losses = context.openLosses().stream()
                .filter(loss -> claims.contains(loss.claim()))
                .toList();
        ConfirmedLosses.in(context.server().store()).update(confirmed -> confirmed.with(losses));
        return result(
                "backups",
                List.of(),
                claims.stream()
                        .filter(claim ->
                                losses.stream().noneMatch(loss -> loss.claim().equals(claim)))
                        .map("no loss of data is reported for %s"::formatted)
                        .toList());
    }

    private ObjectNode onEach(
            List<BackupTarget> targets, String name, Consumer<String> progress, TargetOperation operation)
            throws InterruptedException {
        return onEach(targets, new TargetResults(context.settings(), name, progress), progress, operation);
    }

    private ObjectNode onEach(
            List<BackupTarget> targets, TargetResults results, Consumer<String> progress, TargetOperation operation)
            throws InterruptedException {
        for (BackupTarget target : targets) {
            results.add(target, operation.run(new BackupOperations(context, target, progress)));
        }
        return results.toJson();
    }

    ObjectNode restore(
            RestoreOrder order,
            List<BackupTarget> targets,
            boolean usesKeptData,
            boolean isDryRun,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        var keptPlanner = new KeptPlanner(order, kept, context.server().api(), progress);
        if (usesKeptData) {
            keptPlanner.search();
        }
        RestorePlanner.Plan plan;
        try (var opened = new ShutdownStack()) {
            var sources = new RestoreSources(progress);
            for (BackupTarget target : KeptVolume.isId(order.backup()) ? List.<BackupTarget>of() : targets) {
                try {
                    BackupCatalogue catalogue = opened.started("backup target", context.open(target));
                    catalogue.problems().forEach(progress);
                    sources.add(CopySelector.Target.of(catalogue, context.history(catalogue)));
                } catch (IOException | RuntimeException e) { // Another target may have the data.
                    sources.skip(target, e);
                }
            }
            if (order.claims().isEmpty()) {
                sources.requireAny();
            }
            plan = new RestorePlanner(
                            order, sources, context.site(), context.server().api(), keptPlanner)
                    .plan();
        }
        plan.notes().forEach(progress);
        List<RestoreRequest> requests = plan.requests();
        if (!isDryRun) {
            requests.forEach(request -> progress.accept(request.planLine()));
            keptPlanner.hold();
            Restores.Outcome outcome = restores.run(requests, progress);
            plan.problems().addAll(outcome.problems());
            requests = outcome.requests();
            context.endLosses(requests);
        }
        return result(
                "restores", requests.stream().map(RestoreRequest::describe).toList(), plan.problems());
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
