package io.kvorum.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestCondition;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestConditionBuilder;
import io.kvorum.controllers.OptionalFields;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads the conditions of a CertificateSigningRequest. Pure functions. */
final class Conditions {
    static final String APPROVED = "Approved";
    static final String DENIED = "Denied";
    static final String FAILED = "Failed";

    private Conditions() {}

    private static List<CertificateSigningRequestCondition> all(CertificateSigningRequest request) {
        return request.getStatus() == null ? List.of() : request.getStatus().getConditions();
    }

    static boolean has(CertificateSigningRequest request, String type) {
        return all(request).stream().anyMatch(condition -> type.equals(condition.getType()));
    }

    static boolean isUndecided(CertificateSigningRequest request) {
        return all(request).isEmpty();
    }

    static boolean isSigned(CertificateSigningRequest request) {
        return request.getStatus() != null
                && !OptionalFields.or(request.getStatus().getCertificate(), "").isEmpty();
    }

    /** Returns the time of the latest condition. */
    static Optional<Instant> latest(CertificateSigningRequest request) {
        return all(request).stream()
                .map(condition -> OptionalFields.time(condition.getLastUpdateTime()))
                .max(Instant::compareTo);
    }

    static CertificateSigningRequest with(
            CertificateSigningRequest request, String type, String reason, String message, Instant now) {
        String time = OptionalFields.text(now);
        return new CertificateSigningRequestBuilder(request)
                .editOrNewStatus()
                .addToConditions(new CertificateSigningRequestConditionBuilder()
                        .withType(type)
                        .withStatus("True")
                        .withReason(reason)
                        .withMessage(message)
                        .withLastUpdateTime(time)
                        .withLastTransitionTime(time)
                        .build())
                .endStatus()
                .build();
    }
}
