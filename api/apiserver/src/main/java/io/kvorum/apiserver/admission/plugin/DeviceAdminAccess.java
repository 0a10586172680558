package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Allows administrative access to devices only in namespaces that are labelled for it. Thread-safe. */
public final class DeviceAdminAccess implements AdmissionPlugin {
    private static final String LABEL = "resource.kubernetes.io/admin-access";

    private final ClusterObjects objects;

    public DeviceAdminAccess(ClusterObjects objects) {
        this.objects = objects;
    }

    @Override
    public void check(AdmissionRequest request) {
        boolean isClaim = AdmissionRequests.isPartOf(request, KnownResources.RESOURCE_CLAIMS);
        if (request.object() == null
                || !(isClaim || AdmissionRequests.isPartOf(request, KnownResources.RESOURCE_CLAIM_TEMPLATES))) {
            return;
        }
        List<ValidationPath> added = adminAccess(request.object(), isClaim);
        if (request.old() != null) {
            added.removeAll(adminAccess(request.old(), isClaim));
        }
        if (added.isEmpty() || isLabelled(request.namespace())) {
            return;
        }
        ValidationErrors problems = new ValidationErrors();
        problems.forbidden(
                added.getFirst(),
                "admin access to devices requires the `" + LABEL + ": true` label on the containing namespace");
        AdmissionRequests.requireValid(request, problems);
    }

    private static List<ValidationPath> adminAccess(ObjectNode object, boolean isClaim) {
        List<ValidationPath> found = new ArrayList<>();
        JsonNode spec = isClaim ? object.path("spec") : object.path("spec").path("spec");
        List<ObjectNode> requests = Tree.objects(spec, "devices", "requests");
        for (int i = 0; i < requests.size(); i++) {
            if (Tree.flag(requests.get(i), "exactly", "adminAccess")) {
                found.add(ValidationPath.of("spec", "devices", "requests")
                        .index(i)
                        .field("adminAccess"));
            }
        }
        List<ObjectNode> results = Tree.objects(object, "status", "allocation", "devices", "results");
        for (int i = 0; i < results.size(); i++) {
            if (Tree.flag(results.get(i), "adminAccess")) {
                found.add(ValidationPath.of("status", "allocation", "devices", "results")
                        .index(i)
                        .field("adminAccess"));
            }
        }
        return found;
    }

    private boolean isLabelled(String namespace) {
        return objects.find(KnownResources.NAMESPACES, "", namespace)
                .filter(found -> Tree.text(found, "metadata", "labels", LABEL).equals("true"))
                .isPresent();
    }
}
