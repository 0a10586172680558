package io.kvorum.apiserver.admission.podsecurity;

import static java.util.Map.entry;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Finds the pod template of a workload. Stateless. */
final class PodTemplate {
    private static final Map<String, String> PATHS = Map.ofEntries(
            entry("podtemplates", "template"),
            entry("replicationcontrollers", "spec.template"),
            entry("daemonsets.apps", "spec.template"),
            entry("deployments.apps", "spec.template"),
            entry("replicasets.apps", "spec.template"),
            entry("statefulsets.apps", "spec.template"),
            entry("jobs.batch", "spec.template"),
            entry("cronjobs.batch", "spec.jobTemplate.spec.template"));

    private PodTemplate() {}

    /** Returns the pod template of the request's object; empty if the object has no template. */
    static Optional<ObjectNode> of(AdmissionRequest request) {
        return Optional.ofNullable(PATHS.get(request.type().id().qualified()))
                .filter(_ -> request.subresource().isEmpty())
                .flatMap(path -> Tree.objectAt(AdmissionRequests.object(request), path.split("\\.")));
    }
}
