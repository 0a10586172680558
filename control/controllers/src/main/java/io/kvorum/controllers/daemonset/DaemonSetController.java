package io.kvorum.controllers.daemonset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatusBuilder;
import io.kvorum.client.Informer;
import io.kvorum.client.LabelSelectors;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.PodState;
import io.kvorum.client.Result;
import io.kvorum.controllers.Claims;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Expectations;
import io.kvorum.controllers.IntOrPercent;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.MinReady;
import io.kvorum.controllers.PodControl;
import io.kvorum.controllers.PodTemplates;
import io.kvorum.controllers.TemplateHistory;
import io.kvorum.controllers.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Keeps one pod per fitting node; the scheduler puts it there by its node affinity. Reads DaemonSets, pods, nodes,
 * revisions; writes pods, revisions and the DaemonSets' status.
 */
public final class DaemonSetController extends KeyedController {
    private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

    private final ControllerContext context;
    private final Informer<DaemonSet> daemonSets;
    private final Informer<Pod> pods;
    private final Informer<Node> nodes;
    private final TemplateHistory history;
    private final Claims claims;
    private final Expectations expectations = new Expectations(this::enqueueAfter);
    private final PodControl podControl;
    private final FailedPodBackoff backoff = new FailedPodBackoff(System::nanoTime);

    public DaemonSetController(ControllerContext context) {
        super("daemonset", 2);
        this.context = context;
        this.daemonSets = context.informers().of(DaemonSet.class);
        this.pods = context.informers().of(Pod.class);
        this.nodes = context.informers().of(Node.class);
        this.history = new TemplateHistory(context.api(), context.informers().of(ControllerRevision.class));
        this.claims = new Claims(context.api());
        this.podControl = new PodControl(context, expectations);
        follow(daemonSets);
        Informer<ControllerRevision> revisions = context.informers().of(ControllerRevision.class);
        followOwners(revisions, "DaemonSet");
        followOrphans(revisions, daemonSets, DaemonSetController::selects);
        followOrphans(pods, daemonSets, DaemonSetController::selects);
        pods.onChange((before, after) -> podChanged(expectations, "DaemonSet", before, after));
        nodes.onChange((before, after) -> {
            boolean matters = before == null
                    || after == null
                    || !Objects.equals(before.getSpec(), after.getSpec())
                    || !Objects.equals(
                            before.getMetadata().getLabels(),
                            after.getMetadata().getLabels());
            if (matters) {
                daemonSets.all().forEach(set -> enqueue(ObjectKey.of(set)));
            }
        });
    }

    private static boolean selects(DaemonSet set, HasMetadata object) {
        return LabelSelectors.matches(
                set.getSpec().getSelector(), object.getMetadata().getLabels());
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<DaemonSet> found = daemonSets.find(key);
        if (found.isEmpty()) {
            expectations.forget(key);
            backoff.forget(key);
            return Result.done();
        }
        DaemonSet set = found.get();
        if (set.getMetadata().getDeletionTimestamp() != null) {
            return Result.done();
        }
        boolean isUpToDate = expectations.areMet(key);
        List<Pod> mine = claims.settle(set, pods.claimableBy(set), pod -> selects(set, pod));
        ControllerRevision current = history.current(set, set.getSpec().getTemplate());
        Map<String, List<Pod>> byNode = mine.stream()
                .filter(pod -> !(PodState.isDeleting(pod) && PodState.isFinished(pod)))
                .sorted(Comparator.comparing((Pod pod) -> !PodState.isScheduled(pod))
                        .thenComparing(pod -> Values.time(pod.getMetadata().getCreationTimestamp())))
                .collect(Collectors.groupingBy(DaemonSetController::target, TreeMap::new, Collectors.toList()));
        MinReady minReady = MinReady.of(set.getSpec().getMinReadySeconds(), context.clock());
        try {
            if (isUpToDate && !manage(set, byNode, TemplateHistory.hash(current))) {
                update(set, byNode, TemplateHistory.hash(current));
            }
        } finally {
            report(set, byNode, TemplateHistory.hash(current));
        }

        Set<String> used = mine.stream()
                .map(pod -> Values.or(pod.getMetadata().getLabels()).getOrDefault(TemplateHistory.HASH_LABEL, ""))
                .collect(Collectors.toSet());
        used.add(TemplateHistory.hash(current));
        history.prune(
                set,
                revision -> used.contains(TemplateHistory.hash(revision)),
                Values.or(set.getSpec().getRevisionHistoryLimit(), 10));
        return minReady.nextChange(mine);
    }

    /** The node a pod runs on or is bound for. */
    private static String target(Pod pod) {
        if (PodState.isScheduled(pod)) {
            return pod.getSpec().getNodeName();
        }
        return Optional.ofNullable(pod.getSpec().getAffinity())
                .map(affinity -> affinity.getNodeAffinity())
                .map(affinity -> affinity.getRequiredDuringSchedulingIgnoredDuringExecution())
                .stream()
                .flatMap(required -> required.getNodeSelectorTerms().stream())
                .flatMap(term -> term.getMatchFields().stream())
                .filter(field -> "metadata.name".equals(field.getKey()))
                .map(field -> field.getValues().getFirst())
                .findFirst()
                .orElse("");
    }

    /** Returns whether it changed anything, of which the pods at hand know nothing yet. */
    private boolean manage(DaemonSet set, Map<String, List<Pod>> byNode, String hash) {
        PodSpec spec = set.getSpec().getTemplate().getSpec();
        List<Pod> unwanted = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        boolean isSurging = surge(set) > 0;
        for (Node node : sortedNodes()) {
            List<Pod> here = byNode.getOrDefault(node.getMetadata().getName(), List.of());
            if (!NodeFit.mayStay(spec, node)) {
                unwanted.addAll(here);
                continue;
            }
            List<Pod> living = here.stream().filter(PodState::isActive).toList();
            here.stream()
                    .filter(pod -> PodState.isFinished(pod) && mayReplace(set, pod))
                    .forEach(unwanted::add);
            unwanted.addAll(RollingUpdate.superfluous(living, isSurging, pod -> hasHash(pod, hash)));
            boolean isVacant = here.stream().allMatch(pod -> isSurging && PodState.isDeleting(pod));
            if (isVacant && NodeFit.shouldRun(spec, node)) {
                missing.add(node.getMetadata().getName());
            }
        }
        byNode.forEach((node, here) -> {
            if (!node.isEmpty() && nodes.find(ObjectKey.ofCluster(node)).isEmpty()) {
                here.stream().filter(pod -> !PodState.isScheduled(pod)).forEach(unwanted::add);
            }
        });
        unwanted.removeIf(PodState::isDeleting);
        unwanted.forEach(pod -> podControl.delete(set, pod));
        missing.forEach(node -> create(set, node, hash));
        return !unwanted.isEmpty() || !missing.isEmpty();
    }

    /** Failed pods are replaced with a back-off, because a kubelet may reject each new pod at once. */
    private boolean mayReplace(DaemonSet set, Pod finished) {
        String place = " daemon pod " + ObjectKey.of(finished) + " on node " + target(finished);
        if (PodState.phase(finished).equals("Succeeded")) {
            context.events().normal(set, "SucceededDaemonPod", "Found succeeded" + place + ", will try to delete it");
            return true;
        }
        Duration wait = backoff.acquire(set, target(finished));
        if (wait.isPositive()) {
            enqueueAfter(ObjectKey.of(set), wait);
            return false;
        }
        context.events().warning(set, "FailedDaemonPod", "Found failed" + place + ", will try to kill it");
        return true;
    }

    private List<Node> sortedNodes() {
        return nodes.all().stream()
                .sorted(Comparator.comparing(node -> node.getMetadata().getName()))
                .toList();
    }

    private void create(DaemonSet set, String node, String hash) {
        Pod template = PodTemplates.pod(set, set.getSpec().getTemplate());
        Pod pod = new PodBuilder(template)
                .editMetadata()
                .addToLabels(TemplateHistory.HASH_LABEL, hash)
                .addToLabels(
                        "pod-template-generation",
                        Values.or(set.getMetadata().getAnnotations())
                                .getOrDefault(
                                        TEMPLATE_GENERATION,
                                        Long.toString(
                                                Values.or(set.getMetadata().getGeneration(), 1L))))
                .endMetadata()
                .editSpec()
                .withTolerations(NodeFit.tolerations(template.getSpec()))
                .editOrNewAffinity()
                .editOrNewNodeAffinity()
                .withRequiredDuringSchedulingIgnoredDuringExecution(pinned(node))
                .endNodeAffinity()
                .endAffinity()
                .endSpec()
                .build();
        podControl.create(set, pod);
    }

    /** Replaces the template's required terms, which this controller has already checked against the node. */
    private static NodeSelector pinned(String node) {
        return new NodeSelectorBuilder()
                .addNewNodeSelectorTerm()
                .addNewMatchField()
                .withKey("metadata.name")
                .withOperator("In")
                .withValues(node)
                .endMatchField()
                .endNodeSelectorTerm()
                .build();
    }

    private void update(DaemonSet set, Map<String, List<Pod>> byNode, String hash) {
        var strategy = set.getSpec().getUpdateStrategy();
        if (strategy != null && "OnDelete".equals(strategy.getType())) {
            return;
        }
        List<RollingUpdate.Place> places = desired(set).stream()
                .map(node -> place(set, node, byNode.getOrDefault(node, List.of()), hash))
                .toList();
        int surge = surge(set);
        int unavailable = IntOrPercent.roundedUp(
                strategy == null || strategy.getRollingUpdate() == null
                        ? null
                        : strategy.getRollingUpdate().getMaxUnavailable(),
                places.size(),
                "1");
        RollingUpdate update =
                surge > 0 ? RollingUpdate.surging(places, surge) : RollingUpdate.replacing(places, unavailable);
        update.outdated().forEach(pod -> podControl.delete(set, pod));
        update.surging().forEach(node -> create(set, node, hash));
    }

    private RollingUpdate.Place place(DaemonSet set, String node, List<Pod> pods, String hash) {
        Optional<Pod> old = pods.stream()
                .filter(pod -> PodState.isActive(pod) && !hasHash(pod, hash))
                .findFirst();
        Optional<Pod> current = pods.stream()
                .filter(pod -> PodState.isActive(pod) && hasHash(pod, hash))
                .findFirst();
        return new RollingUpdate.Place(
                node,
                old,
                old.filter(pod -> isAvailable(set, pod)).isPresent(),
                current.isPresent(),
                current.filter(pod -> isAvailable(set, pod)).isPresent());
    }

    private int surge(DaemonSet set) {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null || strategy.getRollingUpdate() == null
                ? 0
                : IntOrPercent.roundedUp(
                        strategy.getRollingUpdate().getMaxSurge(), desired(set).size(), "0");
    }

    private static boolean hasHash(Pod pod, String hash) {
        return hash.equals(Values.or(pod.getMetadata().getLabels()).get(TemplateHistory.HASH_LABEL));
    }

    private boolean isAvailable(DaemonSet set, Pod pod) {
        return MinReady.of(set.getSpec().getMinReadySeconds(), context.clock()).isAvailable(pod);
    }

    private List<String> desired(DaemonSet set) {
        return sortedNodes().stream()
                .filter(node -> NodeFit.shouldRun(set.getSpec().getTemplate().getSpec(), node))
                .map(node -> node.getMetadata().getName())
                .toList();
    }

    private void report(DaemonSet set, Map<String, List<Pod>> byNode, String hash) {
        Set<String> desired = Set.copyOf(desired(set));
        int scheduled = 0;
        int misscheduled = 0;
        int ready = 0;
        int available = 0;
        int updated = 0;
        for (Map.Entry<String, List<Pod>> entry : byNode.entrySet()) {
            if (!desired.contains(entry.getKey())) {
                misscheduled += nodes.find(ObjectKey.ofCluster(entry.getKey())).isPresent() ? 1 : 0;
                continue;
            }
            Pod oldest = entry.getValue().getFirst();
            scheduled++;
            ready += PodState.isReady(oldest) ? 1 : 0;
            available += isAvailable(set, oldest) ? 1 : 0;
            updated += hasHash(oldest, hash) ? 1 : 0;
        }

        DaemonSetStatus before = set.getStatus() == null ? new DaemonSetStatus() : set.getStatus();
        DaemonSetStatus status = new DaemonSetStatusBuilder(before)
                .withDesiredNumberScheduled(desired.size())
                .withCurrentNumberScheduled(scheduled)
                .withNumberMisscheduled(misscheduled)
                .withNumberReady(ready)
                .withNumberAvailable(Values.omitZero(available))
                .withNumberUnavailable(Values.omitZero(desired.size() - available))
                .withUpdatedNumberScheduled(Values.omitZero(updated))
                .withObservedGeneration(set.getMetadata().getGeneration())
                .build();
        if (!status.equals(before)) {
            context.api()
                    .updateStatus(new DaemonSetBuilder(set).withStatus(status).build());
        }
    }
}
