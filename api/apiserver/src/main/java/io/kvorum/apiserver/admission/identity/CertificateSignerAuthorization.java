package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authz.Access.ToResource;
import io.kvorum.apiserver.authz.Authorizer;
import java.util.List;

/** Requires the {@code approve} or {@code sign} permission for the signer of a CertificateSigningRequest. Thread-safe. */
public final class CertificateSignerAuthorization implements AdmissionPlugin {
    static final GroupVersionResource REQUESTS =
            new GroupVersionResource("certificates.k8s.io", "v1", "certificatesigningrequests");

    private final Authorizer authorizer;

    public CertificateSignerAuthorization(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public void check(AdmissionRequest request) {
        if (request.operation() != Operation.UPDATE || !AdmissionRequests.isPartOf(request, REQUESTS)) {
            return;
        }
        switch (request.subresource()) {
            case "approval" -> require(request, "approve");
            case "status" -> require(request, "sign");
            default -> {}
        }
    }

    private void require(AdmissionRequest request, String verb) {
        String signer =
                AdmissionRequests.old(request).path("spec").path("signerName").asString("");
        String allOfDomain = signer.substring(0, Math.max(0, signer.indexOf('/'))) + "/*";
        boolean isAllowed = List.of(signer, allOfDomain).stream()
                .anyMatch(name -> authorizer
                        .decide(request.caller(), new ToResource(verb, REQUESTS.group(), "signers", "", "", name))
                        .isAllowed());
        if (!isAllowed) {
            throw AdmissionRequests.forbidden(
                    request, "user not permitted to %s requests with signerName \"%s\"".formatted(verb, signer));
        }
    }
}
