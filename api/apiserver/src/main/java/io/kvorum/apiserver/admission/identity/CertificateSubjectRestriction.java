package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.model.SubjectName;
import io.kvorum.pki.CertificateRequest;
import io.kvorum.pki.KubernetesSigner;
import io.kvorum.pki.PkiException;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Rejects certificate requests for an administrator's identity, and a node's requests for another node's identity. Thread-safe. */
public final class CertificateSubjectRestriction implements AdmissionPlugin {
    private static final String ADMINISTRATORS = "system:masters";

    @Override
    public void check(AdmissionRequest request) {
        if (!AdmissionRequests.isNew(request, CertificateSignerAuthorization.REQUESTS)) {
            return;
        }
        ObjectNode object = AdmissionRequests.object(request);
        SubjectName wanted = subject(object);
        String signerName = Tree.text(object, "spec", "signerName");
        KubernetesSigner.named(signerName).ifPresent(signer -> {
            switch (signer) {
                case API_CLIENT -> {
                    if (wanted.organizations().contains(ADMINISTRATORS)) {
                        throw AdmissionRequests.forbidden(
                                request,
                                "use of %s signer with %s group is not allowed".formatted(signerName, ADMINISTRATORS));
                    }
                }
                case KUBELET_CLIENT, KUBELET_SERVING -> requireOwnName(request, wanted);
            }
        });
    }

    private static void requireOwnName(AdmissionRequest request, SubjectName wanted) {
        Caller caller = request.caller();
        if (NodeRestriction.isNode(caller) && !wanted.commonName().equals(caller.user())) {
            throw AdmissionRequests.forbidden(
                    request,
                    "%s can only request certificates for its own name, not for \"%s\""
                            .formatted(caller.user(), wanted.commonName()));
        }
    }

    private static SubjectName subject(ObjectNode object) {
        try {
            byte[] request = Base64.getDecoder().decode(Tree.text(object, "spec", "request"));
            return CertificateRequest.parse(request).subjectName();
        } catch (PkiException | IllegalArgumentException e) {
            throw ApiException.invalid(
                    "CertificateSigningRequest",
                    CertificateSignerAuthorization.REQUESTS.group(),
                    Tree.text(object, "metadata", "name"),
                    List.of(new Cause(
                            "FieldValueInvalid",
                            "Invalid value: must be a PEM-encoded PKCS#10 request with a valid signature",
                            "spec.request")));
        }
    }
}
