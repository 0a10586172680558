package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteAdmission;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Handles the {@code binding} subresource and the bindings resource, which assign a pod to a node once. Thread-safe. */
final class Bindings {
    private static final GroupVersionResource PODS = new GroupVersionResource("", "v1", "pods");
    private static final GroupVersionResource BINDING = new GroupVersionResource("", "v1", "pods/binding");

    private static final DecodeTarget BODY =
            DecodeTarget.of(new GroupVersionKind("", "v1", "Binding"), "io.k8s.api.core.v1.Binding");

    private final Registry registry;
    private final RequestDecoder bodies;
    private final ResponseWriter answers;
    private final InstantSource clock;

    Bindings(Registry registry, RequestDecoder bodies, ResponseWriter answers, InstantSource clock) {
        this.registry = registry;
        this.bodies = bodies;
        this.answers = answers;
        this.clock = clock;
    }

    /** @param nameInUrl the pod name in the URL; empty if only the Binding names the pod */
    void bind(ResourceRequest call, String nameInUrl) throws IOException {
        ObjectNode binding = bodies.object(call, BODY);
        String name = Tree.text(binding, "metadata", "name");
        if (!nameInUrl.isEmpty() && !nameInUrl.equals(name)) {
            throw ApiException.badRequest("name in URL does not match name in Binding object");
        }
        String node = Tree.text(binding, "target", "name");
        String kind = Tree.text(binding, "target", "kind");
        if (!kind.isEmpty() && !kind.equals("Node")) {
            throw ApiException.unclassified(
                    "target.kind: Unsupported value: \"%s\": supported values: \"Node\", \"<empty>\"".formatted(kind));
        }
        if (node.isEmpty()) {
            throw ApiException.unclassified("target.name: Required value");
        }
        new RequestAdmission(call, Operation.CREATE, call.isDryRun()).admit(binding);
        ObjectPath path = new ObjectPath(registry.type(PODS), call.info().namespace(), name);
        registry.update(
                path,
                WriteScope.SERVER,
                current -> bound(current, binding, node, name),
                new WriteOptions(call.isDryRun(), call.term(), WriteAdmission.OPEN));
        answers.status(call, new ApiStatus(201, "", "", null));
    }

    private ObjectNode bound(ObjectNode pod, ObjectNode binding, String node, String name) {
        if (Tree.has(pod, "metadata", "deletionTimestamp")) {
            throw ApiException.conflict(
                    BINDING, name, "pod %s is being deleted, cannot be assigned to a host".formatted(name));
        }
        String assigned = Tree.text(pod, "spec", "nodeName");
        if (!assigned.isEmpty()) {
            throw ApiException.conflict(
                    BINDING, name, "pod %s is already assigned to node \"%s\"".formatted(name, assigned));
        }
        if (!Tree.list(pod, "spec", "schedulingGates").isEmpty()) {
            throw ApiException.conflict(BINDING, name, "pod %s has non-empty .spec.schedulingGates".formatted(name));
        }
        ObjectNode metadata = Tree.ensureObject(pod, "metadata");
        metadata.remove("resourceVersion");
        for (String field : List.of("uid", "resourceVersion")) {
            String wanted = Tree.text(binding, "metadata", field);
            if (!wanted.isEmpty()) {
                metadata.put(field, wanted);
            }
        }
        Tree.textMap(binding, "metadata", "annotations").forEach(Tree.ensureObject(metadata, "annotations")::put);
        ObjectNode labels = Tree.ensureObject(metadata, "labels");
        Tree.textMap(binding, "metadata", "labels").forEach((label, value) -> Tree.fill(labels, label, value));
        for (String field : List.of("annotations", "labels")) {
            if (Tree.ensureObject(metadata, field).isEmpty()) {
                metadata.remove(field);
            }
        }
        Tree.ensureObject(pod, "spec").put("nodeName", node);
        ObjectNode status = Tree.ensureObject(pod, "status");
        status.remove("nominatedNodeName");
        Conditions.set(status, "PodScheduled", "True", clock.instant());
        return pod;
    }
}
