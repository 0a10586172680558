package io.kvorum.controllers.certificates;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.ExpiredObjectCleaner;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Deletes CertificateSigningRequests as upstream does: an hour after they were issued, denied or failed, and a day after creation if
 * they are still pending.
 */
public final class CertificateCleanerController extends KeyedController {
    private static final Duration SETTLED = Duration.ofHours(1);
    private static final Duration UNDECIDED = Duration.ofHours(24);

    private final ExpiredObjectCleaner<CertificateSigningRequest> expiry;

    public CertificateCleanerController(ControllerContext context) {
        super("csrcleaner", 1);
        Informer<CertificateSigningRequest> requests = context.informers().of(CertificateSigningRequest.class);
        this.expiry = new ExpiredObjectCleaner<>(
                context,
                requests,
                CertificateSigningRequest.class,
                CertificateCleanerController::end,
                ObjectApi.Dependents.BACKGROUND);
        follow(requests);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        return expiry.reconcile(key);
    }

    /** Returns the time at which the request is deleted; empty for an approved request that is not yet signed. */
    private static Optional<Instant> end(CertificateSigningRequest request) {
        if (Conditions.isUndecided(request)) {
            return Optional.of(OptionalFields.time(request.getMetadata().getCreationTimestamp())
                    .plus(UNDECIDED));
        }
        boolean isSettled = Conditions.isSigned(request)
                || Conditions.has(request, Conditions.DENIED)
                || Conditions.has(request, Conditions.FAILED);
        return isSettled ? Conditions.latest(request).map(latest -> latest.plus(SETTLED)) : Optional.empty();
    }
}
