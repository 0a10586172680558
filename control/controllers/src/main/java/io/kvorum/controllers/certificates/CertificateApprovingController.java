package io.kvorum.controllers.certificates;

import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReview;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReviewBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestSpec;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.certificates.CertificateSigners.Verdict;

/**
 * Approves CertificateSigningRequests for kubelet client certificates if the requester is authorized to have one. All other requests
 * need manual approval. Reads CertificateSigningRequests, creates SubjectAccessReviews, and writes approvals.
 */
public final class CertificateApprovingController extends KeyedController {
    private static final String KUBELET_CLIENT = "kubernetes.io/kube-apiserver-client-kubelet";

    private final ControllerContext context;
    private final CertificateSigners signers;
    private final Informer<CertificateSigningRequest> requests;

    public CertificateApprovingController(ControllerContext context, CertificateSigners signers) {
        super("csrapproving", 1);
        this.context = context;
        this.signers = signers;
        this.requests = context.informers().of(CertificateSigningRequest.class);
        follow(requests);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        requests.find(key)
                .filter(request -> KUBELET_CLIENT.equals(request.getSpec().getSignerName()))
                .filter(Conditions::isUndecided)
                .filter(request -> isAllowed(request.getSpec()))
                .ifPresent(this::approve);
        return Result.done();
    }

    private boolean isAllowed(CertificateSigningRequestSpec request) {
        return isRenewal(request)
                || (signers.examine(request) instanceof Verdict.Acceptable && hasRight(request, "nodeclient"));
    }

    private boolean isRenewal(CertificateSigningRequestSpec request) {
        return signers.examine(request) instanceof Verdict.Acceptable(String commonName)
                && commonName.equals(request.getUsername())
                && hasRight(request, "selfnodeclient");
    }

    /** @param subresource of CertificateSigningRequests; it exists only for authorization */
    private boolean hasRight(CertificateSigningRequestSpec requester, String subresource) {
        SubjectAccessReview question = new SubjectAccessReviewBuilder()
                .withNewSpec()
                .withUser(requester.getUsername())
                .withUid(requester.getUid())
                .withGroups(requester.getGroups())
                .withExtra(requester.getExtra())
                .withNewResourceAttributes()
                .withVerb("create")
                .withGroup("certificates.k8s.io")
                .withVersion("*")
                .withResource("certificatesigningrequests")
                .withSubresource(subresource)
                .endResourceAttributes()
                .endSpec()
                .build();
        SubjectAccessReview answer = context.api()
                .client()
                .authorization()
                .v1()
                .subjectAccessReview()
                .create(question);
        return answer.getStatus() != null
                && Boolean.TRUE.equals(answer.getStatus().getAllowed());
    }

    private void approve(CertificateSigningRequest request) {
        String path = "/apis/certificates.k8s.io/v1/certificatesigningrequests/"
                + request.getMetadata().getName() + "/approval";
        context.api()
                .client()
                .raw(
                        path,
                        "PUT",
                        Conditions.with(
                                request,
                                Conditions.APPROVED,
                                "AutoApproved",
                                "Auto approving %skubelet client certificate after SubjectAccessReview."
                                        .formatted(isRenewal(request.getSpec()) ? "self " : ""),
                                context.clock().instant()));
    }
}
