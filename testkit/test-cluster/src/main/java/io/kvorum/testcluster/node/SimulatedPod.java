package io.kvorum.testcluster.node;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Changes the status of a pod in place, as a kubelet would report it. The status holds all state of the simulation. Not thread-safe. */
public final class SimulatedPod {
    private static final Backoff RESTARTS = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(5));
    private static final int EXIT_AFTER_SIGTERM = 143;

    private final ObjectNode pod;
    private final ObjectNode status;
    private final Instant now;

    public SimulatedPod(ObjectNode pod, Instant now) {
        this.pod = pod;
        this.status = Tree.ensureObject(pod, "status");
        this.now = now;
    }

    /** Returns true if all containers run and the pod is not terminating. */
    public static boolean isRunning(JsonNode pod) {
        return Tree.text(pod, "status", "phase").equals("Running")
                && !Tree.has(pod, "metadata", "deletionTimestamp")
                && Tree.objects(pod, "status", "containerStatuses").stream()
                        .allMatch(each -> Tree.has(each, "state", "running"));
    }

    public void apply(PodChange change) {
        switch (change) {
            case PodChange.Exit(int code) -> exit(code);
            case PodChange.Readiness(boolean isReady) -> containers().forEach(each -> each.put("ready", isReady));
            case PodChange.Eviction() -> {
                String message = "The node was low on resource: memory.";
                fail("Evicted", message);
                setCondition("DisruptionTarget", true, "TerminationByKubelet").put("message", message);
            }
        }
        updateConditions();
    }

    /** Completes the init containers and starts the others. */
    void start(String hostIp, String podIp) {
        status.put("phase", "Running").put("startTime", time()).put("podIP", podIp);
        status.putArray("podIPs").addObject().put("ip", podIp);
        if (!hostIp.isEmpty()) {
            status.put("hostIP", hostIp).putArray("hostIPs").addObject().put("ip", hostIp);
        }
        status.remove(List.of("initContainerStatuses", "containerStatuses"));
        for (ObjectNode container : Tree.objects(pod, "spec", "initContainers")) {
            ObjectNode started = addStarted("initContainerStatuses", container);
            if (!Tree.text(container, "restartPolicy").equals("Always")) {
                terminate(started, 0);
                started.put("ready", true);
            }
        }
        Tree.objects(pod, "spec", "containers").forEach(container -> addStarted("containerStatuses", container));
        setCondition("PodScheduled", true, "");
        setCondition("Initialized", true, "");
    }

    private ObjectNode addStarted(String list, JsonNode container) {
        ObjectNode added = status.withArrayProperty(list)
                .addObject()
                .put("name", Tree.text(container, "name"))
                .put("image", Tree.text(container, "image"))
                .put("imageID", "")
                .put("restartCount", 0);
        run(added);
        return added;
    }

    /** Restarts the containers and sidecars whose image has changed. */
    void followImages() {
        followImages("containers", "containerStatuses");
        followImages("initContainers", "initContainerStatuses");
    }

    private void followImages(String specs, String statuses) {
        for (ObjectNode spec : Tree.objects(pod, "spec", specs)) {
            String image = Tree.text(spec, "image");
            Tree.objects(status, statuses).stream()
                    .filter(each -> Tree.text(each, "name").equals(Tree.text(spec, "name")))
                    // A status from a snapshot has an image ID, and the name as its runtime resolved it.
                    .filter(each -> !Tree.text(each, "image").equals(image)
                            && (Tree.text(each, "imageID").isEmpty()
                                    || Tree.number(pod, "metadata", "generation")
                                            > Tree.numberOr(1, status, "observedGeneration")))
                    .filter(each -> !Tree.has(each, "state", "terminated"))
                    .forEach(each -> replace(each, image));
        }
    }

    private void replace(ObjectNode container, String image) {
        if (Tree.has(container, "state", "running")) {
            terminate(container, 0);
            container.set("lastState", container.path("state"));
        }
        restart(container.put("image", image).put("imageID", ""));
    }

    /** Applies the deadline and ends back-offs; returns the time until the next of these. */
    Optional<Duration> passTime() {
        List<Duration> pending = new ArrayList<>();
        if (Tree.has(pod, "spec", "activeDeadlineSeconds") && Tree.has(status, "startTime")) {
            Duration left = Duration.between(now, Instant.parse(Tree.text(status, "startTime")))
                    .plusSeconds(Tree.number(pod, "spec", "activeDeadlineSeconds"));
            if (!left.isPositive()) {
                fail("DeadlineExceeded", "Pod was active on the node longer than the specified deadline");
                return Optional.empty();
            }
            pending.add(left);
        }
        for (ObjectNode container : containers()) {
            String finished = Tree.text(container, "lastState", "terminated", "finishedAt");
            if (Tree.has(container, "state", "waiting") && !finished.isEmpty()) {
                Duration left = Duration.between(now, Instant.parse(finished)).plus(backoff(container));
                if (left.isPositive()) {
                    pending.add(left);
                } else {
                    restart(container);
                }
            }
        }
        return pending.stream().min(Comparator.naturalOrder());
    }

    /** Stops the containers of a pod that is being deleted. */
    void stop() {
        finish(EXIT_AFTER_SIGTERM);
    }

    private void exit(int code) {
        String policy = Tree.text(pod, "spec", "restartPolicy");
        if (policy.equals("Never") || (policy.equals("OnFailure") && code == 0)) {
            finish(code);
            return;
        }
        for (ObjectNode container : containers()) {
            terminate(container, code);
            container.set("lastState", container.path("state"));
            if (backoff(container).isZero()) {
                restart(container);
            } else {
                container
                        .putObject("state")
                        .putObject("waiting")
                        .put("reason", "CrashLoopBackOff")
                        .put(
                                "message",
                                "back-off %ds restarting failed container=%s"
                                        .formatted(backoff(container).toSeconds(), Tree.text(container, "name")));
            }
        }
    }

    /** The first restart is immediate. */
    private static Duration backoff(JsonNode container) {
        int restarts = (int) Tree.number(container, "restartCount");
        return restarts == 0 ? Duration.ZERO : RESTARTS.after(restarts);
    }

    private void restart(ObjectNode container) {
        run(container.put("restartCount", (int) Tree.number(container, "restartCount") + 1));
    }

    private void fail(String reason, String message) {
        finish(EXIT_AFTER_SIGTERM);
        status.put("reason", reason).put("message", message);
    }

    private void finish(int code) {
        status.put("phase", code == 0 ? "Succeeded" : "Failed");
        containers().forEach(container -> terminate(container, code));
        Tree.objects(status, "initContainerStatuses").stream()
                .filter(each -> Tree.has(each, "state", "running"))
                .forEach(sidecar -> terminate(sidecar, 0));
    }

    private void run(ObjectNode container) {
        container
                .put("ready", true)
                .put("started", true)
                .putObject("state")
                .putObject("running")
                .put("startedAt", time());
    }

    private void terminate(ObjectNode container, int code) {
        String started = Tree.text(container, "state", "running", "startedAt");
        container
                .put("ready", false)
                .put("started", false)
                .putObject("state")
                .putObject("terminated")
                .put("exitCode", code)
                .put("reason", code == 0 ? "Completed" : "Error")
                .put("startedAt", started.isEmpty() ? time() : started)
                .put("finishedAt", time());
    }

    /** Derives the conditions from the phase, the containers and the readiness gates. */
    void updateConditions() {
        String phase = Tree.text(status, "phase");
        boolean areReady = containers().stream().allMatch(each -> Tree.flag(each, "ready"));
        boolean areGatesOpen = Tree.objects(pod, "spec", "readinessGates").stream()
                .allMatch(gate -> condition(Tree.text(gate, "conditionType"))
                        .filter(each -> Tree.text(each, "status").equals("True"))
                        .isPresent());
        String reason = switch (phase) {
            case "Succeeded" -> "PodCompleted";
            case "Failed" -> "PodFailed";
            default -> areReady ? "" : "ContainersNotReady";
        };
        setCondition("PodReadyToStartContainers", phase.equals("Running"), "");
        setCondition("ContainersReady", reason.isEmpty(), reason);
        setCondition(
                "Ready",
                reason.isEmpty() && areGatesOpen,
                reason.isEmpty() && !areGatesOpen ? "ReadinessGatesNotReady" : reason);
    }

    private ObjectNode setCondition(String type, boolean isTrue, String reason) {
        ObjectNode condition = condition(type)
                .orElseGet(
                        () -> status.withArrayProperty("conditions").addObject().put("type", type));
        String value = isTrue ? "True" : "False";
        if (!Tree.text(condition, "status").equals(value)) {
            condition.put("status", value).put("lastTransitionTime", time()).remove("message");
        }
        if (reason.isEmpty()) {
            condition.remove("reason");
        } else {
            condition.put("reason", reason);
        }
        return condition;
    }

    private Optional<ObjectNode> condition(String type) {
        return Tree.objects(status, "conditions").stream()
                .filter(each -> Tree.text(each, "type").equals(type))
                .findFirst();
    }

    private List<ObjectNode> containers() {
        return Tree.objects(status, "containerStatuses");
    }

    private String time() {
        return now.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
