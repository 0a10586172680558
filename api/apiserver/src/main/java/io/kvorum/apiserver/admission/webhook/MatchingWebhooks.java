package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apiserver.admission.dynamic.RequestMatcher;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import java.util.List;

/** Selects the webhooks of one type that may match a request. Thread-safe. */
final class MatchingWebhooks {
    private final WebhookWatcher feed;
    private final ServedKinds kinds;
    private final ClusterObjects objects;

    MatchingWebhooks(WebhookWatcher feed, ServedKinds kinds, ClusterObjects objects) {
        this.feed = feed;
        this.kinds = kinds;
        this.objects = objects;
    }

    /** @throws io.kvorum.apimachinery.status.ApiException 403 if the webhook configurations are not loaded yet */
    List<Webhook> by(AdmissionRequest request) {
        if (RequestMatcher.isExempt(request)) {
            return List.of();
        }
        feed.firstRead().await(request);
        return feed.webhooks();
    }

    Kinds kinds() {
        return kinds.now();
    }

    RequestMatcher matcher(AdmissionRequest request, Kinds now) {
        return new RequestMatcher(request, now, objects);
    }
}
