package io.kvorum.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.certificates.CertificateSigners.Verdict;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Signs approved CertificateSigningRequests, or reports why it cannot. Reads them and writes their status. */
public final class CertificateSigningController extends KeyedController {
    private final ControllerContext context;
    private final CertificateSigners signers;
    private final Informer<CertificateSigningRequest> requests;

    public CertificateSigningController(ControllerContext context, CertificateSigners signers) {
        super("csrsigning", 1);
        this.context = context;
        this.signers = signers;
        this.requests = context.informers().of(CertificateSigningRequest.class);
        follow(requests);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        requests.find(key).filter(CertificateSigningController::isDue).ifPresent(this::sign);
        return Result.done();
    }

    private static boolean isDue(CertificateSigningRequest request) {
        return Conditions.has(request, Conditions.APPROVED)
                && !Conditions.has(request, Conditions.DENIED)
                && !Conditions.has(request, Conditions.FAILED)
                && !Conditions.isSigned(request);
    }

    private void sign(CertificateSigningRequest request) {
        switch (signers.examine(request.getSpec())) {
            case Verdict.ForOthers _ -> {}
            case Verdict.Unacceptable rejected ->
                context.api()
                        .updateStatus(Conditions.with(
                                request,
                                Conditions.FAILED,
                                "SignerValidationFailure",
                                rejected.reason(),
                                context.clock().instant()));
            case Verdict.Acceptable _ -> {
                byte[] certificate = signers.sign(request.getSpec()).getBytes(StandardCharsets.US_ASCII);
                context.api()
                        .updateStatus(new CertificateSigningRequestBuilder(request)
                                .editOrNewStatus()
                                .withCertificate(Base64.getEncoder().encodeToString(certificate))
                                .endStatus()
                                .build());
            }
        }
    }
}
