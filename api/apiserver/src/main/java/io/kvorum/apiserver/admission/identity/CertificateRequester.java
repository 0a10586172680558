package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authn.Caller;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Sets the user fields of a CertificateSigningRequest to the authenticated caller. Thread-safe. */
public final class CertificateRequester implements AdmissionPlugin {
    @Override
    public void change(AdmissionRequest request) {
        if (!AdmissionRequests.isNew(request, CertificateSignerAuthorization.REQUESTS)) {
            return;
        }
        Caller caller = request.caller();
        ObjectNode spec = Tree.ensureObject(AdmissionRequests.object(request), "spec");
        spec.put("username", caller.user());
        spec.put("uid", caller.uid());
        ArrayNode groups = spec.putArray("groups");
        caller.groups().forEach(groups::add);
        ObjectNode extra = spec.putObject("extra");
        new TreeMap<>(caller.extra()).forEach((name, values) -> {
            ArrayNode array = extra.putArray(name);
            values.forEach(array::add);
        });
    }
}
