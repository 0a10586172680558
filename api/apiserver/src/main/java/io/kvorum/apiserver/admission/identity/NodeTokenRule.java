package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Limits a node to tokens that are bound to one of its pods, for audiences that the pod's volumes request. Thread-safe. */
final class NodeTokenRule {
    private static final String ANY_AUDIENCE_VERB = "request-serviceaccounts-token-audience";

    private final ClusterObjects objects;
    private final Authorizer authorizer;

    NodeTokenRule(ClusterObjects objects, Authorizer authorizer) {
        this.objects = objects;
        this.authorizer = authorizer;
    }

    /** @throws io.kvorum.apimachinery.status.ApiException 403 if the node may not request this token */
    void require(AdmissionRequest request, String node) {
        JsonNode spec = AdmissionRequests.object(request).path("spec");
        if (!Tree.text(spec, "boundObjectRef", "kind").equals("Pod")) {
            throw AdmissionRequests.forbidden(request, "node requested token not bound to a pod");
        }
        ObjectNode pod = objects.find(
                        KnownResources.PODS, request.namespace(), Tree.text(spec, "boundObjectRef", "name"))
                .filter(found -> Tree.text(found, "spec", "nodeName").equals(node))
                .orElseThrow(() -> AdmissionRequests.forbidden(
                        request, "node requested token bound to a pod scheduled on a different node"));
        List<String> audiences = Tree.texts(spec, "audiences");
        for (String audience : audiences.isEmpty() ? List.of("") : audiences) {
            if (audiences(pod).noneMatch(audience::equals) && !isGranted(request, audience)) {
                throw AdmissionRequests.forbidden(
                        request,
                        "audience \"%s\" not found in pod spec volume, %s is not authorized to request tokens for this audience"
                                .formatted(audience, request.caller().user()));
            }
        }
    }

    static Stream<JsonNode> tokenProjections(ObjectNode pod) {
        return Tree.objects(pod, "spec", "volumes").stream()
                .flatMap(volume -> Tree.objects(volume, "projected", "sources").stream())
                .filter(source -> source.has("serviceAccountToken"))
                .map(source -> source.path("serviceAccountToken"));
    }

    /** Returns the token audiences that the pod's volumes request. The empty string stands for the API server's own audience. */
    private Stream<String> audiences(ObjectNode pod) {
        Stream<JsonNode> ofDrivers = Tree.objects(pod, "spec", "volumes").stream()
                .flatMap(volume -> csiDriver(pod, volume).stream())
                .flatMap(driver -> objects.find(KnownResources.CSI_DRIVERS, "", driver).stream())
                .flatMap(driver -> Tree.list(driver, "spec", "tokenRequests").stream());
        return Stream.concat(tokenProjections(pod), ofDrivers).map(token -> Tree.text(token, "audience"));
    }

    private Optional<String> csiDriver(ObjectNode pod, ObjectNode volume) {
        if (volume.has("csi")) {
            return nonEmpty(Tree.text(volume, "csi", "driver"));
        }
        String claim = volume.has("ephemeral")
                ? Fields.name(pod) + "-" + Tree.text(volume, "name")
                : Tree.text(volume, "persistentVolumeClaim", "claimName");
        return nonEmpty(claim)
                .flatMap(name -> objects.find(KnownResources.VOLUME_CLAIMS, Fields.namespace(pod), name))
                .flatMap(found -> nonEmpty(Tree.text(found, "spec", "volumeName")))
                .flatMap(name -> objects.find(KnownResources.VOLUMES, "", name))
                .flatMap(found -> nonEmpty(Tree.text(found, "spec", "csi", "driver")));
    }

    private static Optional<String> nonEmpty(String name) {
        return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }

    private boolean isGranted(AdmissionRequest request, String audience) {
        var access = new ToResource(ANY_AUDIENCE_VERB, "", audience, "", request.namespace(), request.name());
        return authorizer.decide(request.caller(), access).isAllowed();
    }
}
