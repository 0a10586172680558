package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/** Maintains the ControllerRevisions that record the past templates of a DaemonSet or StatefulSet. One thread per owner. */
public final class TemplateHistory {
    public static final String HASH_LABEL = "controller-revision-hash";

    private static final String STATEFUL_SET_HASH_LABEL = "controller.kubernetes.io/hash";

    private final ObjectApi api;
    private final ControllerRefManager claims;
    private final Orphans<ControllerRevision> orphans;
    private final Informer<ControllerRevision> revisions;

    public TemplateHistory(ObjectApi api, Informer<ControllerRevision> revisions) {
        this.api = api;
        this.claims = new ControllerRefManager(api);
        this.revisions = revisions;
        this.orphans = new Orphans<>(revisions);
    }

    public Orphans<ControllerRevision> orphans() {
        return orphans;
    }

    /**
     * The revision of the current template, created if it is new and renumbered if it is an older one. Adopts orphaned revisions.
     * Revisions are found by their template and not by their name, because other releases compute other hashes.
     */
    public ControllerRevision current(HasMetadata owner, PodTemplateSpec template) {
        int collisions = collisionCount(owner);
        String hash = PodTemplates.hash(template, collisions == 0 ? null : collisions);
        String name = owner.getMetadata().getName() + "-" + hash;
        ObjectKey key = new ObjectKey(owner.getMetadata().getNamespace(), name);
        List<ControllerRevision> known = claims.settle(
                owner,
                orphans.claimableBy(owner, selector(owner)),
                revision -> LabelSelectors.matches(
                        selector(owner), revision.getMetadata().getLabels()));
        long newest =
                known.stream().mapToLong(ControllerRevision::getRevision).max().orElse(0);
        Optional<ControllerRevision> found =
                recorded(known, template).or(() -> api.find(ControllerRevision.class, key));
        if (found.isPresent() && recorded(List.of(found.get()), template).isEmpty()) {
            api.mergePatchStatus(
                    owner.getClass(),
                    ObjectKey.of(owner),
                    "{\"status\":{\"collisionCount\":%d}}".formatted(collisions + 1));
            throw new IllegalStateException("the name " + name + " is taken by another template; trying the next hash");
        }
        if (found.isPresent()) {
            return found.get().getRevision() >= newest ? found.get() : renumbered(found.get(), newest + 1);
        }
        ControllerRevision revision = new ControllerRevisionBuilder()
                .withNewMetadata()
                .withNamespace(key.namespace())
                .withName(name)
                .withLabels(PodTemplates.copy(
                        template.getMetadata() == null
                                ? null
                                : template.getMetadata().getLabels()))
                .addToLabels(owner instanceof StatefulSet ? STATEFUL_SET_HASH_LABEL : HASH_LABEL, hash)
                .withAnnotations(PodTemplates.copy(owner.getMetadata().getAnnotations()))
                .withOwnerReferences(Owners.controllerReference(owner))
                .endMetadata()
                .withRevision(newest + 1)
                .withData(data(template))
                .build();
        return api.create(revision);
    }

    private static int collisionCount(HasMetadata owner) {
        Optional<Integer> count = owner instanceof StatefulSet set
                ? Optional.ofNullable(set.getStatus()).map(StatefulSetStatus::getCollisionCount)
                : Optional.ofNullable(((DaemonSet) owner).getStatus()).map(DaemonSetStatus::getCollisionCount);
        return count.orElse(0);
    }

    private static LabelSelector selector(HasMetadata owner) {
        return owner instanceof StatefulSet set
                ? set.getSpec().getSelector()
                : ((DaemonSet) owner).getSpec().getSelector();
    }

    /**
     * Sets the revision's number with a patch, because the revision's data is immutable and the model classes do not write it back
     * exactly.
     */
    private ControllerRevision renumbered(ControllerRevision revision, long number) {
        api.mergePatch(ControllerRevision.class, ObjectKey.of(revision), "{\"revision\":%d}".formatted(number));
        return new ControllerRevisionBuilder(revision).withRevision(number).build();
    }

    private static Optional<ControllerRevision> recorded(List<ControllerRevision> known, PodTemplateSpec template) {
        return known.stream()
                .filter(revision -> template(revision)
                        .filter(each -> PodTemplates.areEqual(each, template, HASH_LABEL))
                        .isPresent())
                .max(Comparator.comparingLong(ControllerRevision::getRevision));
    }

    /** Returns the revision data in the form that {@code kubectl rollout undo} applies as a patch. */
    private static Object data(PodTemplateSpec template) {
        ObjectNode tree = Json.of(template);
        tree.put("$patch", "replace");
        ObjectNode data = Json.object();
        data.putObject("spec").set("template", tree);
        return Json.read(data.toString(), Map.class);
    }

    /** The hash of a DaemonSet's revision. The pods of a StatefulSet carry the revision's name instead. */
    public static String hash(ControllerRevision revision) {
        return OptionalFields.or(revision.getMetadata().getLabels()).getOrDefault(HASH_LABEL, "");
    }

    /** Returns the pod template stored in a ControllerRevision. */
    public Optional<PodTemplateSpec> template(ObjectKey key) {
        return revisions
                .find(key)
                .or(() -> api.find(ControllerRevision.class, key))
                .flatMap(TemplateHistory::template);
    }

    /** Returns the revision's pod template; empty if the revision's data, which any client may have written, holds no template. */
    private static Optional<PodTemplateSpec> template(ControllerRevision revision) {
        if (!(Json.of(revision).at("/data/spec/template") instanceof ObjectNode tree)) {
            return Optional.empty();
        }
        tree.remove("$patch");
        try {
            return Optional.of(Json.read(tree.toString(), PodTemplateSpec.class));
        } catch (KubernetesClientException | JacksonException e) {
            return Optional.empty();
        }
    }

    /** Deletes the oldest unused revisions that exceed the history limit. */
    public void prune(HasMetadata owner, Predicate<ControllerRevision> isUsed, int kept) {
        List<ControllerRevision> unused = of(owner).stream()
                .filter(isUsed.negate())
                .sorted(Comparator.comparingLong(ControllerRevision::getRevision))
                .toList();
        unused.subList(0, Math.max(0, unused.size() - kept))
                .forEach(revision -> api.delete(revision, ObjectApi.Dependents.BACKGROUND));
    }

    private List<ControllerRevision> of(HasMetadata owner) {
        return revisions.controlledBy(owner.getMetadata().getUid());
    }
}
