package io.kvorum.cli.site;

import io.kvorum.http.client.ServerRequest;
import io.kvorum.model.OperatorError;
import io.kvorum.site.NodeReport;
import io.kvorum.site.Rollout;
import io.kvorum.site.SiteRollouts;
import io.kvorum.site.UpgradePlanner;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Prints the progress of a rollout. The rollout continues if the command ends. Used once. */
final class RolloutView {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** This server restarts too, and may need its own rollback. */
    private static final Duration SILENCE_LIMIT = Duration.ofMinutes(15);

    private final ServerFlags server;
    private final PrintWriter out;
    private final Map<String, String> printed = new HashMap<>();

    RolloutView(ServerFlags server, PrintWriter out) {
        this.server = server;
        this.out = out;
    }

    /** Returns the exit code. */
    int show(UpgradePlanner.Plan plan, boolean waits) throws InterruptedException {
        if (plan.nodes().isEmpty()) {
            print("The %s is not needed: no node has an older release.".formatted(plan.subject()));
            return 0;
        }
        print("The %s restarts one node at a time: %s.".formatted(plan.subject(), String.join(", ", plan.nodes())));
        print(
                plan.id().isEmpty()
                        ? "Nothing was changed."
                        : "It continues if this command ends; k3s upgrade --status shows it.");
        return plan.id().isEmpty() || !waits ? 0 : follow(plan.id());
    }

    Optional<Rollout> fetch() {
        return Optional.ofNullable(server.send(ServerRequest.get(SiteRollouts.PATH), SiteRollouts.Progress.class)
                .rollout());
    }

    int follow(String id) throws InterruptedException {
        long respondedNanos = System.nanoTime();
        while (true) {
            try {
                Optional<Rollout> found = fetch().filter(rollout -> rollout.id().equals(id));
                if (found.isPresent()) {
                    respondedNanos = System.nanoTime();
                    print(found.get());
                    if (isOverriddenEverywhere(found.get())) {
                        print(
                                "The values are stored, but no server uses them, because each sets them in its own configuration. Remove them from its flags and from /etc/rancher/k3s/config.yaml.");
                        return 1;
                    }
                    if (!found.get().phase().isActive()) {
                        return exitCode(found.get());
                    }
                }
            } catch (OperatorError e) {
                printIfNew("server", "This server does not respond, probably because it restarts.");
            }
            if (System.nanoTime() - respondedNanos > SILENCE_LIMIT.toNanos()) {
                throw new OperatorError("the result is unknown; run k3s upgrade --status on another server");
            }
            Thread.sleep(INTERVAL);
        }
    }

    private static boolean isOverriddenEverywhere(Rollout rollout) {
        return rollout.phase() == Rollout.Phase.DONE
                && rollout.change().release() == null
                && rollout.nodes().stream()
                        .allMatch(node -> rollout.report(node)
                                .filter(report -> report.state() == NodeReport.State.UNCHANGED
                                        && !report.message().isEmpty())
                                .isPresent());
    }

    static int exitCode(Rollout rollout) {
        return rollout.phase() == Rollout.Phase.FAILED || rollout.phase() == Rollout.Phase.CANCELLED ? 1 : 0;
    }

    void print(Rollout rollout) {
        for (String node : rollout.nodes()) {
            rollout.report(node)
                    .filter(report -> rollout.phase().isActive() || report.state() != NodeReport.State.PREPARING)
                    .ifPresent(report -> printIfNew(
                            "node " + node,
                            "  %s: %s%s"
                                    .formatted(
                                            node,
                                            report.state().name().toLowerCase(Locale.ROOT),
                                            report.message().isEmpty() ? "" : " (" + report.message() + ")")));
        }
        String reason = rollout.message().isEmpty()
                ? "."
                : ": " + rollout.message().replaceAll("\\p{Cc}", " ").replaceFirst("\\.$", "") + ".";
        printIfNew(
                "phase",
                "The %s %s%s"
                        .formatted(
                                rollout.change().subject(),
                                switch (rollout.phase()) {
                                    case PREPARING -> "is being prepared";
                                    case SWITCHING ->
                                        "is at node %d of %d"
                                                .formatted(
                                                        rollout.position() + 1,
                                                        rollout.nodes().size());
                                    case RETURNING -> "is being reverted";
                                    case DONE -> "is complete";
                                    case FAILED -> "has failed, and the nodes run as before";
                                    case CANCELLED -> "was cancelled";
                                },
                                reason));
    }

    private void printIfNew(String topic, String line) {
        if (!line.equals(printed.put(topic, line))) {
            print(line);
        }
    }

    void print(String line) {
        out.println(line);
        out.flush();
    }
}
