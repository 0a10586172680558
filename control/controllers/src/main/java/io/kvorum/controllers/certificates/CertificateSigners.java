package io.kvorum.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestSpec;

/**
 * The built-in Kubernetes signers, backed by the cluster's CAs. They are implemented outside this module, so that no controller holds a
 * CA key. Thread-safe.
 */
public interface CertificateSigners {
    /** Checks whether the request can be signed once it is approved. */
    Verdict examine(CertificateSigningRequestSpec request);

    /** @return the PEM-encoded certificate for a valid request */
    String sign(CertificateSigningRequestSpec request);

    /** The result of checking a request against its signer's rules. */
    sealed interface Verdict {
        /**
         * The signer can sign the request.
         *
         * @param commonName the user that the certificate will identify
         */
        record Acceptable(String commonName) implements Verdict {}

        record Unacceptable(String reason) implements Verdict {}

        /** The request is for another signer. */
        record ForOthers() implements Verdict {}
    }
}
