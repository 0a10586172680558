package io.kvorum.controllers.daemonset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatusBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ControllerRefManager;
import io.kvorum.controllers.Expectations;
import io.kvorum.controllers.FailedPodBackoff;
import io.kvorum.controllers.IntOrPercent;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Metadata;
import io.kvorum.controllers.MinReady;
import io.kvorum.controllers.MutationCache;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.PodControl;
import io.kvorum.controllers.PodTemplates;
import io.kvorum.controllers.SelectorIndex;
import io.kvorum.controllers.TemplateHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one pod on each eligible node; the scheduler binds it by its node affinity. Reads DaemonSets, pods, nodes and revisions; writes
 * pods, revisions and the DaemonSets' status.
 */
public final class DaemonSetController extends KeyedController {
    private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";
    private static final String BY_SET_AND_NODE = "daemonset-node";

    private final ControllerContext context;
    private final MutationCache<DaemonSet> latest;
    private final Informer<Pod> pods;
    private final Informer<Node> nodes;
    private final TemplateHistory history;
    private final ControllerRefManager claims;
    private final Expectations expectations = new Expectations(this::enqueueAfter);
    private final PodControl podControl;
    private final FailedPodBackoff backoff;
    private final Map<ObjectKey, DaemonPodIndex> coverages = new ConcurrentHashMap<>();

    public DaemonSetController(ControllerContext context) {
        super("daemonset", 2);
        this.context = context;
        this.backoff = new FailedPodBackoff(Duration.ofMinutes(15), context.nanoTime());
        Informer<DaemonSet> daemonSets = context.informers().of(DaemonSet.class);
        this.latest = new MutationCache<>(daemonSets);
        this.pods = context.informers().of(Pod.class);
        this.nodes = context.informers().of(Node.class);
        this.history = new TemplateHistory(context.api(), context.informers().of(ControllerRevision.class));
        this.claims = new ControllerRefManager(context.api());
        this.podControl = new PodControl(context, expectations);
        SelectorIndex selectors =
                followSelectors(daemonSets, set -> set.getSpec().getSelector());
        followOwners(context.informers().of(ControllerRevision.class), "DaemonSet");
        followOrphans(history.orphans(), selectors);
        followOrphans(context.pods().orphans(), selectors);
        pods.addIndex(
                BY_SET_AND_NODE,
                pod -> setOf(pod)
                        .map(owner -> List.of(owner.getUid() + "/" + target(pod)))
                        .orElse(List.of()));
        pods.onChange((before, after) -> {
            markChanged(before); // before the expectation is met
            markChanged(after);
            podChanged(expectations, "DaemonSet", before, after);
        });
        nodes.onChange((before, after) -> {
            if (before == null || after == null || affectsFit(before, after)) {
                coverages.forEach((key, coverage) -> {
                    coverage.markChanged(newest(before, after).getMetadata().getName());
                    enqueue(key);
                });
            }
        });
    }

    private static Optional<OwnerReference> setOf(Pod pod) {
        return Owners.controllerOf(pod).filter(owner -> owner.getKind().equals("DaemonSet"));
    }

    private void markChanged(@Nullable Pod pod) {
        if (pod != null) {
            setOf(pod)
                    .map(owner -> coverages.get(new ObjectKey(pod.getMetadata().getNamespace(), owner.getName())))
                    .ifPresent(coverage -> coverage.markChanged(target(pod)));
        }
    }

    private static boolean affectsFit(Node before, Node after) {
        return !taints(before).equals(taints(after))
                || !Objects.equals(
                        before.getMetadata().getLabels(), after.getMetadata().getLabels());
    }

    private static List<Taint> taints(Node node) {
        return node.getSpec() == null ? List.of() : node.getSpec().getTaints();
    }

    private static boolean selects(DaemonSet set, HasMetadata object) {
        return LabelSelectors.matches(
                set.getSpec().getSelector(), object.getMetadata().getLabels());
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<DaemonSet> found = latest.find(key);
        if (found.isEmpty()) {
            expectations.forget(key);
            backoff.forget(key);
            coverages.remove(key);
            return Result.done();
        }
        DaemonSet set = found.get();
        if (set.getMetadata().getDeletionTimestamp() != null) {
            return Result.done();
        }
        boolean isUpToDate = expectations.areMet(key);
        String hash = TemplateHistory.hash(history.current(set, set.getSpec().getTemplate()));
        DaemonPodIndex coverage = coverage(set, hash);
        MinReady minReady = MinReady.of(set.getSpec().getMinReadySeconds(), context.clock());
        SortedSet<String> unsettled = coverage.takeChanged();
        try {
            List<NodePods> changed = read(set, unsettled, hash, minReady);
            changed.forEach(coverage::put);
            try {
                if (isUpToDate && !manage(set, changed, unsettled, coverage, hash)) {
                    update(set, coverage, hash);
                }
            } finally {
                report(set, coverage.total());
            }
            history.prune(
                    set,
                    revision -> hash.equals(TemplateHistory.hash(revision))
                            || coverage.hasPodsOf(TemplateHistory.hash(revision)),
                    OptionalFields.or(set.getSpec().getRevisionHistoryLimit(), 10));
            return minReady.nextChange(
                    changed.stream().flatMap(node -> node.all().stream()).toList());
        } finally {
            unsettled.forEach(coverage::markChanged);
        }
    }

    /**
     * Returns the DaemonSet's index of nodes and pods. A change to the DaemonSet's spec creates a new index, in which every node is
     * marked as changed.
     */
    private DaemonPodIndex coverage(DaemonSet set, String hash) {
        String version = set.getMetadata().getUid() + "/" + set.getMetadata().getGeneration() + "/" + hash;
        DaemonPodIndex known = coverages.get(ObjectKey.of(set));
        if (known != null && known.isOf(version)) {
            return known;
        }
        DaemonPodIndex coverage = new DaemonPodIndex(version);
        coverages.put(ObjectKey.of(set), coverage); // before the informers are read, so that no change is missed
        nodes.all().forEach(node -> coverage.markChanged(node.getMetadata().getName()));
        pods.controlledBy(set.getMetadata().getUid()).forEach(pod -> coverage.markChanged(target(pod)));
        return coverage;
    }

    /**
     * Returns the DaemonSet's pods on each named node, after adopting and releasing pods. Adds the nodes of matching orphans to {@code
     * names}.
     */
    private List<NodePods> read(DaemonSet set, SortedSet<String> names, String hash, MinReady minReady) {
        Map<String, Pod> candidates = new TreeMap<>();
        for (Pod orphan :
                context.pods().orphans().adoptableBy(set, set.getSpec().getSelector())) {
            candidates.put(orphan.getMetadata().getName(), orphan);
            names.add(target(orphan));
        }
        names.stream()
                .flatMap(name -> pods.byIndex(BY_SET_AND_NODE, set.getMetadata().getUid() + "/" + name).stream())
                .filter(pod -> set.getMetadata()
                        .getNamespace()
                        .equals(pod.getMetadata().getNamespace()))
                .forEach(pod -> candidates.put(pod.getMetadata().getName(), pod));
        Map<String, List<Pod>> byNode =
                claims.settle(set, List.copyOf(candidates.values()), pod -> selects(set, pod)).stream()
                        .collect(Collectors.groupingBy(DaemonSetController::target));
        return names.stream()
                .map(name -> new NodePods(name, fit(set, name), byNode.getOrDefault(name, List.of()), hash, minReady))
                .toList();
    }

    private NodePods.Fit fit(DaemonSet set, String name) {
        return nodes.find(ObjectKey.ofCluster(name))
                .map(node -> NodePods.Fit.of(set.getSpec().getTemplate().getSpec(), node))
                .orElse(NodePods.Fit.NO_NODE);
    }

    /** Returns the node that the pod runs on or is to be scheduled to. */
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
                .flatMap(field -> field.getValues().stream())
                .findFirst()
                .orElse("");
    }

    /**
     * Creates and deletes pods, and removes from {@code unsettled} the nodes that need no further action.
     *
     * @return true if pods were created or deleted; {@code coverage} does not show these changes yet
     */
    private boolean manage(
            DaemonSet set, List<NodePods> changed, Set<String> unsettled, DaemonPodIndex coverage, String hash) {
        List<Pod> unwanted = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        boolean isSurging = surge(set, coverage) > 0;
        for (NodePods node : changed) {
            List<Pod> surplus = unwanted(set, node, isSurging)
                    .filter(pod -> !PodState.isDeleting(pod))
                    .toList();
            unwanted.addAll(surplus);
            boolean isVacant = node.present().stream().allMatch(pod -> isSurging && PodState.isDeleting(pod));
            if (isVacant && node.fit() == NodePods.Fit.SHOULD_RUN) {
                missing.add(node.name());
            } else if (surplus.isEmpty() && !node.isWaiting()) {
                unsettled.remove(node.name());
            }
        }
        apply(set, unwanted, missing, hash);
        return !unwanted.isEmpty() || !missing.isEmpty();
    }

    private Stream<Pod> unwanted(DaemonSet set, NodePods node, boolean isSurging) {
        List<Pod> here = node.present();
        return switch (node.fit()) {
            case NO_NODE -> here.stream().filter(pod -> !node.name().isEmpty() && !PodState.isScheduled(pod));
            case MUST_LEAVE -> here.stream();
            case SHOULD_RUN, MAY_STAY ->
                Stream.concat(
                        here.stream().filter(pod -> PodState.isFinished(pod) && mayReplace(set, pod)),
                        RollingUpdate.superfluous(
                                here.stream().filter(PodState::isActive).toList(), isSurging, node::isCurrent)
                                .stream());
        };
    }

    private void apply(DaemonSet set, List<Pod> unwanted, List<String> missing, String hash) {
        podControl.deleteAll(set, unwanted);
        podControl.createAll(
                set, missing.stream().map(node -> pod(set, node, hash)).toList());
    }

    /**
     * Returns true if the finished pod may be replaced now. Failed pods are replaced with a back-off, because a kubelet may reject each
     * new pod at once.
     */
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

    private static Pod pod(DaemonSet set, String node, String hash) {
        Pod template = PodTemplates.pod(set, set.getSpec().getTemplate());
        return new PodBuilder(template)
                .editMetadata()
                .addToLabels(TemplateHistory.HASH_LABEL, hash)
                .addToLabels(
                        "pod-template-generation",
                        OptionalFields.or(set.getMetadata().getAnnotations())
                                .getOrDefault(
                                        TEMPLATE_GENERATION,
                                        Long.toString(OptionalFields.or(
                                                set.getMetadata().getGeneration(), 1L))))
                .endMetadata()
                .editSpec()
                .withTolerations(NodeEligibility.tolerations(template.getSpec()))
                .editOrNewAffinity()
                .editOrNewNodeAffinity()
                .withRequiredDuringSchedulingIgnoredDuringExecution(pinned(node))
                .endNodeAffinity()
                .endAffinity()
                .endSpec()
                .build();
    }

    /**
     * Returns a node selector that matches only this node. It replaces the template's required node affinity terms, which this
     * controller has already checked against the node.
     */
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

    private void update(DaemonSet set, DaemonPodIndex coverage, String hash) {
        var strategy = set.getSpec().getUpdateStrategy();
        if (coverage.total().outdated() == 0 || (strategy != null && "OnDelete".equals(strategy.getType()))) {
            return;
        }
        List<RollingUpdate.Place> places = coverage.unfinished();
        int surge = surge(set, coverage);
        int unavailable = IntOrPercent.roundedUp(
                strategy == null || strategy.getRollingUpdate() == null
                        ? null
                        : strategy.getRollingUpdate().getMaxUnavailable(),
                coverage.total().desired(),
                "1");
        RollingUpdate update =
                surge > 0 ? RollingUpdate.surging(places, surge) : RollingUpdate.replacing(places, unavailable);
        apply(set, update.outdated(), update.surging(), hash);
    }

    private static int surge(DaemonSet set, DaemonPodIndex coverage) {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null || strategy.getRollingUpdate() == null
                ? 0
                : IntOrPercent.roundedUp(
                        strategy.getRollingUpdate().getMaxSurge(),
                        coverage.total().desired(),
                        "0");
    }

    private void report(DaemonSet set, DaemonPodIndex.Counts counts) {
        DaemonSetStatus before = set.getStatus() == null ? new DaemonSetStatus() : set.getStatus();
        DaemonSetStatus status = new DaemonSetStatusBuilder(before)
                .withDesiredNumberScheduled(counts.desired())
                .withCurrentNumberScheduled(counts.scheduled())
                .withNumberMisscheduled(counts.misscheduled())
                .withNumberReady(counts.ready())
                .withNumberAvailable(OptionalFields.omitZero(counts.available()))
                .withNumberUnavailable(OptionalFields.omitZero(counts.desired() - counts.available()))
                .withUpdatedNumberScheduled(OptionalFields.omitZero(counts.updated()))
                .withObservedGeneration(set.getMetadata().getGeneration())
                .build();
        if (!status.equals(before)) {
            latest.add(context.api()
                    .updateStatus(new DaemonSet(
                            set.getApiVersion(),
                            set.getKind(),
                            Metadata.copy(set.getMetadata()),
                            set.getSpec(),
                            status)));
        }
    }
}
