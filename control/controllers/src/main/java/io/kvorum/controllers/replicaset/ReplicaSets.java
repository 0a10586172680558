package io.kvorum.controllers.replicaset;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetConditionBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import io.kvorum.controllers.Metadata;
import io.kvorum.controllers.OptionalFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and writes apps/v1 ReplicaSets. */
final class ReplicaSets implements ReplicatedKind<ReplicaSet> {
    @Override
    public Class<ReplicaSet> kind() {
        return ReplicaSet.class;
    }

    @Override
    public String kindName() {
        return "ReplicaSet";
    }

    @Override
    public int replicas(ReplicaSet object) {
        return OptionalFields.or(object.getSpec().getReplicas(), 1);
    }

    @Override
    public @Nullable LabelSelector selector(ReplicaSet object) {
        return object.getSpec().getSelector();
    }

    @Override
    public PodTemplateSpec template(ReplicaSet object) {
        return object.getSpec().getTemplate();
    }

    @Override
    public int minReadySeconds(ReplicaSet object) {
        return OptionalFields.or(object.getSpec().getMinReadySeconds(), 0);
    }

    @Override
    public boolean countsTerminating() {
        return true;
    }

    @Override
    public ReplicaStatus status(ReplicaSet object) {
        ReplicaSetStatus status = object.getStatus() == null ? new ReplicaSetStatus() : object.getStatus();
        return new ReplicaStatus(
                OptionalFields.or(status.getReplicas(), -1),
                OptionalFields.or(status.getFullyLabeledReplicas(), 0),
                OptionalFields.or(status.getReadyReplicas(), 0),
                OptionalFields.or(status.getAvailableReplicas(), 0),
                OptionalFields.or(status.getTerminatingReplicas(), -1),
                OptionalFields.or(status.getObservedGeneration(), 0L),
                status.getConditions().stream()
                        .filter(condition -> "ReplicaFailure".equals(condition.getType()))
                        .findFirst()
                        .map(condition -> new ReplicaStatus.Failure(condition.getReason(), condition.getMessage())));
    }

    @Override
    public ReplicaSet withStatus(ReplicaSet object, ReplicaStatus status, String now) {
        ReplicaSetStatus written = new ReplicaSetStatus();
        written.setReplicas(status.replicas());
        written.setFullyLabeledReplicas(status.fullyLabeled());
        written.setReadyReplicas(status.ready());
        written.setAvailableReplicas(status.available());
        written.setTerminatingReplicas(status.terminating());
        written.setObservedGeneration(status.observedGeneration());
        written.setConditions(conditions(object, status.failure(), now));
        return new ReplicaSet(
                object.getApiVersion(),
                object.getKind(),
                Metadata.copy(object.getMetadata()),
                object.getSpec(),
                written);
    }

    private static List<ReplicaSetCondition> conditions(
            ReplicaSet object, Optional<ReplicaStatus.Failure> failure, String now) {
        List<ReplicaSetCondition> conditions = new ArrayList<>();
        if (object.getStatus() != null) {
            conditions.addAll(object.getStatus().getConditions());
        }
        if (failure.isPresent()
                && conditions.stream().anyMatch(condition -> "ReplicaFailure".equals(condition.getType()))) {
            return conditions;
        }
        conditions.removeIf(condition -> "ReplicaFailure".equals(condition.getType()));
        failure.ifPresent(why -> conditions.add(new ReplicaSetConditionBuilder()
                .withType("ReplicaFailure")
                .withStatus("True")
                .withReason(why.reason())
                .withMessage(why.message())
                .withLastTransitionTime(now)
                .build()));
        return conditions;
    }
}
