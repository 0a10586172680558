package io.kvorum.controllers.resourceclaim;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Owners;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Creates the ResourceClaims of pods from templates, and records their names in the pods' status. Reads pods, templates and claims;
 * writes claims and pods.
 */
public final class TemplateClaims extends KeyedController {
    private static final String ANNOTATION = "resource.kubernetes.io/pod-claim-name";
    private static final String BY_TEMPLATE = "resource-claim-template";
    /**
     * The maximum length of a generateName. The API server appends five characters and truncates longer names at the end, which would
     * cut the claim's own name.
     */
    private static final int LONGEST_PREFIX = 56;

    /** A claim, identified by its pod and its name in the pod's spec. */
    private record Wanted(String podUid, String name) {}

    private final ControllerContext context;
    private final Informer<Pod> pods;
    private final Informer<ResourceClaimTemplate> templates;
    private final Informer<ResourceClaim> claims;
    /** The names of created claims that the informer may not show yet; removed with the pod. */
    private final Map<Wanted, String> made = new ConcurrentHashMap<>();

    public TemplateClaims(ControllerContext context) {
        super("resourceclaim-templates", 1);
        this.context = context;
        this.pods = context.informers().of(Pod.class);
        this.templates = context.informers().of(ResourceClaimTemplate.class);
        this.claims = context.informers().of(ResourceClaim.class);
        followOwners(claims, "Pod");
        pods.addIndex(BY_TEMPLATE, TemplateClaims::templateKeys);
        pods.onChange((before, after) -> {
            if (after != null && !templateKeys(after).isEmpty()) {
                enqueue(ObjectKey.of(after));
            } else if (after == null && before != null) {
                before.getSpec()
                        .getResourceClaims()
                        .forEach(each ->
                                made.remove(new Wanted(before.getMetadata().getUid(), each.getName())));
            }
        });
        templates.onChange((_, after) -> {
            if (after != null) {
                pods.byIndex(BY_TEMPLATE, ObjectKey.of(after).toString()).forEach(pod -> enqueue(ObjectKey.of(pod)));
            }
        });
    }

    private static List<String> templateKeys(Pod pod) {
        if (pod.getSpec().getResourceClaims().isEmpty()) {
            return List.of();
        }
        return pod.getSpec().getResourceClaims().stream()
                .flatMap(each -> Stream.ofNullable(each.getResourceClaimTemplateName()))
                .distinct()
                .map(name -> pod.getMetadata().getNamespace() + "/" + name)
                .toList();
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Pod> pod = pods.find(key).filter(PodState::isActive);
        if (pod.isPresent()) {
            List<PodResourceClaimStatus> named = new ArrayList<>();
            for (PodResourceClaim reference : pod.get().getSpec().getResourceClaims()) {
                if (reference.getResourceClaimTemplateName() != null && !isProvided(pod.get(), reference)) {
                    provide(pod.get(), reference)
                            .ifPresent(name -> named.add(new PodResourceClaimStatus(reference.getName(), name)));
                }
            }
            if (!named.isEmpty()) {
                tell(pod.get(), named);
            }
        }
        return Result.done();
    }

    private boolean isProvided(Pod pod, PodResourceClaim reference) {
        Optional<ObjectKey> key = PodResourceClaims.keyOf(pod, reference);
        return PodResourceClaims.isUnneeded(pod, reference)
                || (key.isPresent()
                        && (claims.find(key.get()).isPresent()
                                || context.api()
                                        .find(ResourceClaim.class, key.get())
                                        .isPresent()));
    }

    /** Creates the claim unless it exists and returns its name; empty if the template does not exist. */
    private Optional<String> provide(Pod pod, PodResourceClaim reference) {
        Wanted wanted = new Wanted(pod.getMetadata().getUid(), reference.getName());
        Optional<String> before = claims.controlledBy(wanted.podUid()).stream()
                .filter(claim -> reference
                        .getName()
                        .equals(annotations(claim.getMetadata()).get(ANNOTATION)))
                .map(claim -> claim.getMetadata().getName())
                .findFirst()
                .or(() -> Optional.ofNullable(made.get(wanted))
                        .filter(name -> context.api()
                                .find(
                                        ResourceClaim.class,
                                        new ObjectKey(pod.getMetadata().getNamespace(), name))
                                .isPresent()));
        if (before.isPresent()) {
            return before;
        }
        String template = reference.getResourceClaimTemplateName();
        Optional<ResourceClaimTemplate> found =
                templates.find(new ObjectKey(pod.getMetadata().getNamespace(), template));
        if (found.isEmpty()) {
            context.events()
                    .warning(
                            pod,
                            "FailedResourceClaimCreation",
                            "PodResourceClaim %s: resourceclaimtemplate.resource.k8s.io \"%s\" not found"
                                    .formatted(reference.getName(), template));
            return Optional.empty();
        }
        String name = context.api()
                .create(claim(pod, reference.getName(), found.get()))
                .getMetadata()
                .getName();
        made.put(wanted, name);
        return Optional.of(name);
    }

    private static ResourceClaim claim(Pod pod, String name, ResourceClaimTemplate template) {
        ObjectMeta metadata = template.getSpec().getMetadata();
        return new ResourceClaimBuilder()
                .withNewMetadata()
                .withNamespace(pod.getMetadata().getNamespace())
                .withGenerateName(prefix(pod.getMetadata().getName(), name))
                .withLabels(metadata == null ? null : metadata.getLabels())
                .withAnnotations(annotations(metadata))
                .addToAnnotations(ANNOTATION, name)
                .withOwnerReferences(Owners.controllerReference(pod))
                .endMetadata()
                .withSpec(template.getSpec().getSpec())
                .build();
    }

    private static Map<String, String> annotations(ObjectMeta metadata) {
        return metadata == null || metadata.getAnnotations() == null ? Map.of() : metadata.getAnnotations();
    }

    /** Joins the pod and claim names, truncating both proportionally if the result is too long. */
    static String prefix(String pod, String claim) {
        int length = pod.length() + claim.length();
        return length <= LONGEST_PREFIX
                ? pod + "-" + claim + "-"
                : start(pod, pod.length() * LONGEST_PREFIX / length)
                        + "-"
                        + start(claim, claim.length() * LONGEST_PREFIX / length)
                        + "-";
    }

    private static String start(String name, int length) {
        return name.substring(0, Math.max(1, length)).replaceAll("[^a-z0-9]+$", "");
    }

    private void tell(Pod pod, List<PodResourceClaimStatus> named) {
        List<String> names = named.stream().map(PodResourceClaimStatus::getName).toList();
        context.api()
                .changeStatus(
                        pod,
                        live -> new PodBuilder(live)
                                .editOrNewStatus()
                                .removeMatchingFromResourceClaimStatuses(each -> names.contains(each.getName()))
                                .addAllToResourceClaimStatuses(named)
                                .endStatus()
                                .build());
    }
}
