package io.kvorum.controllers.statefulset;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Expectations;
import io.kvorum.controllers.MetadataPatch;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Creates, repairs and deletes the pods of StatefulSets and creates their claims, with an event for each. Thread-safe. */
record StatefulPods(ControllerContext context, Expectations expectations, Informer<PersistentVolumeClaim> claims) {
    void create(StatefulSet set, Pod pod) {
        expectations.expectCreation(ObjectKey.of(set));
        try {
            perform(set, "create", describe(set, pod), () -> {
                createClaims(set, pod);
                context.api().create(pod);
                return true;
            });
        } catch (RuntimeException e) {
            expectations.creationEnded(ObjectKey.of(set));
            throw e;
        }
    }

    void createClaims(StatefulSet set, Pod pod) {
        for (PersistentVolumeClaim claim : PodIdentity.claims(set, PodIdentity.ordinal(set, pod))) {
            String name = claim.getMetadata().getName();
            Optional<PersistentVolumeClaim> known = claims.find(ObjectKey.of(claim));
            if (known.isEmpty()) {
                createClaim(set, pod, claim);
            } else if (known.get().getMetadata().getDeletionTimestamp() != null
                    && pod.getMetadata().getUid() == null) {
                throw new IllegalStateException(
                        "pvc " + name + " is being deleted"); // a new pod could never start with it
            }
        }
    }

    private void createClaim(StatefulSet set, Pod pod, PersistentVolumeClaim claim) {
        String name = claim.getMetadata().getName();
        try {
            if (context.api().createIfAbsent(claim)) {
                context.events()
                        .normal(
                                set,
                                "SuccessfulCreate",
                                "create Claim %s %s success".formatted(name, describe(set, pod)));
            }
        } catch (KubernetesClientException e) {
            if (ApiErrors.isNamespaceTerminating(e)) {
                throw e;
            }
            context.events()
                    .warning(
                            set,
                            "FailedCreate",
                            "create Claim %s for %s failed error: %s"
                                    .formatted(name, describe(set, pod), ApiErrors.message(e)));
            throw new IllegalStateException("failed to create PVC " + name + ": " + ApiErrors.message(e), e);
        }
    }

    void restoreLabels(StatefulSet set, Pod pod) {
        Map<String, String> labels = PodIdentity.labels(set, PodIdentity.ordinal(set, pod));
        if (!PodState.isDeleting(pod)
                && !LabelSelectors.matches(labels, pod.getMetadata().getLabels())) {
            perform(
                    set,
                    "update",
                    describe(set, pod),
                    () -> MetadataPatch.replace(context.api(), pod, "labels", labels));
        }
    }

    void delete(StatefulSet set, Pod pod) {
        if (!PodState.isDeleting(pod)) {
            perform(
                    set,
                    "delete",
                    describe(set, pod),
                    () -> expectations.delete(ObjectKey.of(set), pod, context.api()));
        }
    }

    private static String describe(StatefulSet set, Pod pod) {
        return "Pod " + pod.getMetadata().getName() + " in StatefulSet "
                + set.getMetadata().getName();
    }

    /** @param request returns false if there was nothing to do */
    private void perform(StatefulSet set, String verb, String object, BooleanSupplier request) {
        String reason = Character.toUpperCase(verb.charAt(0)) + verb.substring(1);
        try {
            if (request.getAsBoolean()) {
                context.events().normal(set, "Successful" + reason, verb + " " + object + " successful");
            }
        } catch (RuntimeException e) {
            boolean isConflict = e instanceof KubernetesClientException rejection && rejection.getCode() == 409;
            if (!isConflict && !ApiErrors.isNamespaceTerminating(e)) {
                context.events()
                        .warning(
                                set, "Failed" + reason, verb + " " + object + " failed error: " + ApiErrors.message(e));
            }
            throw e;
        }
    }
}
