package io.kvorum.kubelet.server.metrics;

import io.kvorum.http.BindFailed;
import io.kvorum.http.Exchange;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.kubelet.meter.ProxyMeters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves kube-proxy's metrics port, without TLS or authentication as in upstream. One owner starts and closes it. */
public final class ProxyMetricsListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyMetricsListener.class);
    private static final String PLAIN_TEXT = "text/plain; charset=utf-8";

    private final ProxyMeters meters;
    private final ComponentMetrics component;
    private final PlainHttpServer server;

    public ProxyMetricsListener(InetSocketAddress address, ProxyMeters meters, ComponentMetrics component) {
        this.meters = meters;
        this.component = component;
        this.server = new PlainHttpServer(HttpConfig.listeningOn(address), this::serve);
    }

    /** Logs a warning if the address cannot be bound, because the node works without this listener. */
    public void start() {
        try {
            server.start();
        } catch (BindFailed failure) {
            LOG.atWarn()
                    .addKeyValue("why", failure.getMessage())
                    .log(
                            "failed to serve the service proxy's metrics; set another address with --kube-proxy-arg=metrics-bind-address");
        }
    }

    private void serve(Exchange exchange) throws IOException {
        switch (exchange.path()) {
            case "/metrics" -> exchange.respond(200, "text/plain; version=0.0.4", bytes(metrics()));
            case "/healthz" -> exchange.respond(200, PLAIN_TEXT, bytes("ok"));
            case "/proxyMode" -> exchange.respond(200, PLAIN_TEXT, bytes("nftables"));
            default -> exchange.respond(404, PLAIN_TEXT, bytes("404 page not found"));
        }
    }

    private String metrics() {
        SortedMap<String, String> family = new TreeMap<>(Map.of("ip_family", meters.family()));
        MetricsText text = new MetricsText()
                .add("kubeproxy_sync_proxy_rules_duration_seconds", meters.syncs())
                .add("kubeproxy_network_programming_duration_seconds", meters.programming())
                .add(
                        "kubeproxy_sync_proxy_rules_last_timestamp_seconds",
                        family,
                        meters.lastSync().getEpochSecond())
                .add("kubeproxy_sync_proxy_rules_nftables_sync_failures_total", family, meters.failures());
        component.addTo(text);
        return text.toString();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        server.close();
    }
}
