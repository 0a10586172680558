package io.kvorum.kinds.resource;

import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.tree.Tree;
import tools.jackson.databind.node.ObjectNode;

/** The defaults of ResourceClaims: a request without a count is for one device. */
final class DeviceDefaults {
    private DeviceDefaults() {}

    static void claim(ObjectNode claim) {
        objectAt(claim, "spec").ifPresent(DeviceDefaults::requests);
    }

    static void claimTemplate(ObjectNode template) {
        objectAt(template, "spec", "spec").ifPresent(DeviceDefaults::requests);
    }

    private static void requests(ObjectNode spec) {
        for (ObjectNode request : objects(spec, "devices", "requests")) {
            objectAt(request, "exactly").ifPresent(DeviceDefaults::request);
            objects(request, "firstAvailable").forEach(DeviceDefaults::request);
        }
    }

    private static void request(ObjectNode request) {
        fill(request, "allocationMode", "ExactCount");
        if (Tree.text(request, "allocationMode").equals("ExactCount") && Tree.number(request, "count") == 0) {
            request.put("count", 1);
        }
        objects(request, "tolerations").forEach(toleration -> fill(toleration, "operator", "Equal"));
    }
}
