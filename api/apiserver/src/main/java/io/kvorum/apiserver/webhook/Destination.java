package io.kvorum.apiserver.webhook;

import io.kvorum.apiserver.proxy.ServiceBackends;
import io.kvorum.apiserver.proxy.ServicePods;
import io.kvorum.apiserver.webhook.WebhookAddress.AtUrl;
import io.kvorum.apiserver.webhook.WebhookAddress.OfService;
import io.kvorum.apiserver.webhook.WebhookConnection.Target;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;

/** Resolves the network addresses of a webhook. Thread-safe. */
sealed interface Destination {
    /**
     * Returns the targets in the order to try, at least one.
     *
     * @throws io.kvorum.apimachinery.status.ApiException if a Service has none
     * @throws IllegalArgumentException if a URL has no host
     */
    List<Target> targets();

    /** Reports that a connection to the target failed. */
    void failed(Target target, String reason);

    static Destination of(WebhookAddress.Place place, ServiceBackends services) {
        return switch (place) {
            case AtUrl(String url) -> new Host(url);
            case OfService service ->
                new Pods(
                        service.serverName(),
                        new ServicePods(service.namespace(), service.name(), service.port(), services));
        };
    }

    /** A host given by URL. */
    record Host(String url) implements Destination {
        private static final int HTTPS = 443;

        @Override
        public List<Target> targets() {
            URI uri = URI.create(url);
            if (uri.getHost() == null) {
                throw new IllegalArgumentException("its URL has no valid host");
            }
            String host = uri.getHost().replaceAll("[\\[\\]]", "");
            int port = uri.getPort() < 0 ? HTTPS : uri.getPort();
            return List.of(new Target(InetSocketAddress.createUnresolved(host, port), host));
        }

        @Override
        public void failed(Target target, String reason) {
            // A URL has no other target to fail over to.
        }
    }

    /** The pods of a Service. */
    record Pods(String serverName, ServicePods pods) implements Destination {
        @Override
        public List<Target> targets() {
            return pods.ready().stream().map(pod -> new Target(pod, serverName)).toList();
        }

        @Override
        public void failed(Target target, String reason) {
            pods.failed(target.address(), reason);
        }
    }
}
