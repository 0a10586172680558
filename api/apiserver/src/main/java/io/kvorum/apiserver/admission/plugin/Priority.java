package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.scheduling.PriorityClass;
import java.util.Comparator;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Resolves a pod's PriorityClass name to its priority value. Thread-safe. */
public final class Priority implements AdmissionPlugin {

    private static final String PREEMPT = "PreemptLowerPriority";

    private final ClusterObjects objects;

    public Priority(ClusterObjects objects) {
        this.objects = objects;
    }

    @Override
    public void change(AdmissionRequest request) {
        if (AdmissionRequests.isNew(request, KnownResources.PODS)) {
            resolve(request, AdmissionRequests.object(request).withObjectProperty("spec"));
        } else if (request.operation() == Operation.UPDATE && AdmissionRequests.is(request, KnownResources.PODS)) {
            keep(
                    AdmissionRequests.object(request).withObjectProperty("spec"),
                    AdmissionRequests.old(request).path("spec"));
        }
    }

    @Override
    public void check(AdmissionRequest request) {
        boolean isWrite = request.operation() == Operation.CREATE || request.operation() == Operation.UPDATE;
        if (isWrite && AdmissionRequests.is(request, KnownResources.PRIORITY_CLASSES)) {
            checkOnlyDefault(request);
        }
        boolean isDeletion = request.operation() == Operation.DELETE
                && AdmissionRequests.is(request, KnownResources.PRIORITY_CLASSES);
        if (isDeletion && PriorityClass.SYSTEM_VALUES.containsKey(request.objectName())) {
            throw AdmissionRequests.forbidden(request, "this is a system priority class and cannot be deleted");
        }
    }

    private void checkOnlyDefault(AdmissionRequest request) {
        if (!AdmissionRequests.object(request).path("globalDefault").asBoolean(false)) {
            return;
        }
        objects.list(KnownResources.PRIORITY_CLASSES, "").stream()
                .filter(each -> each.path("globalDefault").asBoolean(false))
                .map(Fields::name)
                .filter(name -> !name.equals(Fields.name(AdmissionRequests.object(request))))
                .findFirst()
                .ifPresent(name -> {
                    throw AdmissionRequests.forbidden(
                            request,
                            "PriorityClass %s is already marked as default. Only one default can exist"
                                    .formatted(name));
                });
    }

    private void resolve(AdmissionRequest request, ObjectNode spec) {
        String name = spec.path("priorityClassName").asString("");
        Optional<ObjectNode> chosen =
                name.isEmpty() ? byDefault() : objects.find(KnownResources.PRIORITY_CLASSES, "", name);
        if (!name.isEmpty() && chosen.isEmpty()) {
            throw AdmissionRequests.forbidden(request, "no PriorityClass with name " + name + " was found");
        }
        int value = chosen.map(each -> each.path("value").asInt(0)).orElse(0);
        JsonNode given = spec.path("priority");
        if (given.isNumber() && given.asInt(value) != value) {
            throw AdmissionRequests.forbidden(
                    request,
                    "the integer value of priority (%d) must not be provided in pod spec; priority admission controller computed %d from the given PriorityClass name"
                            .formatted(given.asInt(0), value));
        }
        chosen.filter(each -> name.isEmpty()).ifPresent(each -> spec.put("priorityClassName", Fields.name(each)));
        spec.put("priority", value);
        String policy = chosen.map(each -> each.path("preemptionPolicy").asString(PREEMPT))
                .orElse(PREEMPT);
        String wanted = spec.path("preemptionPolicy").stringValue(policy);
        if (!wanted.equals(policy)) {
            throw AdmissionRequests.forbidden(
                    request,
                    "the string value of PreemptionPolicy (%s) must not be provided in pod spec; priority admission controller computed %s from the given PriorityClass name"
                            .formatted(wanted, policy));
        }
        spec.put("preemptionPolicy", policy);
    }

    /** Keeps the old priority fields, because clients that update a pod from their own copy may omit them. */
    private static void keep(ObjectNode spec, JsonNode old) {
        for (String field : new String[] {"priority", "preemptionPolicy"}) {
            if (!spec.hasNonNull(field) && old.hasNonNull(field)) {
                spec.set(field, old.path(field));
            }
        }
    }

    /** Returns the default class; the lowest if there are several. */
    private Optional<ObjectNode> byDefault() {
        return objects.list(KnownResources.PRIORITY_CLASSES, "").stream()
                .filter(each -> each.path("globalDefault").asBoolean(false))
                .min(Comparator.comparingInt(each -> each.path("value").asInt(0)));
    }
}
