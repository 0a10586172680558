package io.kvorum.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.controllers.Metadata;
import io.kvorum.controllers.MutationCache;
import java.util.function.Consumer;

/** Writes the status and the revision annotation of Deployments, and reads from the server only after a conflict. Thread-safe. */
final class StatusWriter {
    private final ObjectApi api;
    private final MutationCache<Deployment> latest;

    StatusWriter(ObjectApi api, MutationCache<Deployment> latest) {
        this.api = api;
        this.latest = latest;
    }

    /**
     * Applies a change to a copy of the newest state of this Deployment. The change may set the status and the annotations, which the
     * status subresource accepts without raising the generation.
     */
    void change(Deployment deployment, Consumer<Deployment> change) {
        String uid = deployment.getMetadata().getUid();
        Deployment known = latest.find(ObjectKey.of(deployment))
                .filter(found -> uid.equals(found.getMetadata().getUid()))
                .orElse(deployment);
        Deployment wanted = changed(known, change);
        if (Progress.before(wanted).equals(Progress.before(known)) && Revisions.of(wanted) == Revisions.of(known)) {
            return;
        }
        try {
            latest.add(api.updateStatus(wanted));
        } catch (KubernetesClientException e) {
            if (e.getCode() == 409) {
                api.changeStatus(deployment, live -> changed(live, change)).ifPresent(latest::add);
            } else if (e.getCode() != 404) {
                throw e;
            }
        }
    }

    private static Deployment changed(Deployment given, Consumer<Deployment> change) {
        Deployment copy = new Deployment(
                given.getApiVersion(),
                given.getKind(),
                Metadata.copy(given.getMetadata()),
                given.getSpec(),
                Progress.status(Progress.before(given)));
        change.accept(copy);
        return copy;
    }
}
