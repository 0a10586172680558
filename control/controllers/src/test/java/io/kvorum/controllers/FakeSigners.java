package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestSpec;
import io.kvorum.controllers.certificates.CertificateSigners;
import io.kvorum.controllers.certificates.CertificateSigners.Verdict;

/** Fake signers whose requests are plain text: the user name, or {@code bad}. */
final class FakeSigners implements CertificateSigners {
    @Override
    public Verdict examine(CertificateSigningRequestSpec request) {
        if (!request.getSignerName().startsWith("kubernetes.io/")) {
            return new Verdict.ForOthers();
        }
        return request.getRequest().equals("bad")
                ? new Verdict.Unacceptable("it is bad")
                : new Verdict.Acceptable(request.getRequest());
    }

    @Override
    public String sign(CertificateSigningRequestSpec request) {
        return "certificate of " + request.getRequest();
    }
}
