package io.kvorum.kubelet.server;

import io.kvorum.http.BindFailed;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.http.Tls;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.TlsRules;
import io.kvorum.model.task.StartupProblem;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The listeners of the kubelet API and the health endpoint. Each listens on its configured address, and always on the address that
 * Kvorum's own components connect to. One owner opens and closes them.
 */
public final class KubeletListeners implements AutoCloseable {

    private final KubeletConfig.Listener listener;
    private final KubeletConfig.Limits settings;
    private final ShutdownStack servers = new ShutdownStack();

    public KubeletListeners(KubeletConfig.Listener listener, KubeletConfig.Limits settings) {
        this.listener = listener;
        this.settings = settings;
    }

    /** @throws BindFailed if the port is in use on the node IP */
    public void openApi(Endpoint endpoint) {
        Optional<String> address = addressSetting();
        var configured = new InetSocketAddress(address.orElse(listener.bindAddress()), listener.port());
        var required = new InetSocketAddress(listener.nodeAddress(), listener.port());
        TlsRules rules = TlsRules.of(
                settings.get(KubeletOptions.TLS_MIN_VERSION).equals("VersionTLS13"),
                String.join(",", settings.get(KubeletOptions.TLS_CIPHER_SUITES)));
        open(configured, required, each -> {
            boolean isExcluded = address.isPresent() && !covers(configured, each);
            var clients = isExcluded ? Tls.ClientCertificates.NEEDED : Tls.ClientCertificates.WANTED;
            var tls = new Tls(listener.keys(), listener.callers(), clients, rules);
            var server = servers.started("kubelet API", new HttpsServer(HttpConfig.listeningOn(each), tls, endpoint));
            server.start();
            server.ignoreConnectChecks(); // Other nodes probe this port twice a second.
        });
    }

    /** @throws BindFailed if the standard port is in use on 127.0.0.1 */
    public void openHealth(Endpoint endpoint) {
        var configured = new InetSocketAddress(
                settings.get(KubeletOptions.HEALTHZ_BIND_ADDRESS),
                settings.find(KubeletOptions.HEALTHZ_PORT).orElse(listener.healthPort()));
        open(
                configured,
                new InetSocketAddress("127.0.0.1", listener.healthPort()),
                each -> servers.started("health endpoint", new PlainHttpServer(HttpConfig.listeningOn(each), endpoint))
                        .start());
    }

    /** Only reports a failure, because no component depends on this port. */
    public void openReadOnly(Endpoint endpoint) {
        var address = new InetSocketAddress(
                addressSetting().orElse(listener.bindAddress()), settings.get(KubeletOptions.READ_ONLY_PORT));
        if (address.getPort() == 0) {
            return;
        }
        try {
            servers.started("read-only API", new PlainHttpServer(HttpConfig.listeningOn(address), endpoint))
                    .start();
        } catch (BindFailed failure) {
            report(address, failure);
        }
    }

    private Optional<String> addressSetting() {
        return settings.find(KubeletOptions.ADDRESS).filter(text -> !text.isEmpty());
    }

    private void open(InetSocketAddress configured, InetSocketAddress required, Consumer<InetSocketAddress> listen) {
        try {
            listen.accept(configured);
        } catch (BindFailed failure) {
            listen.accept(required);
            report(configured, failure);
            return;
        }
        if (!covers(configured, required)) {
            listen.accept(required);
        }
    }

    private void report(InetSocketAddress address, BindFailed failure) {
        servers.started(
                "listener report",
                StartupProblem.report(
                        "kubelet-listener", String.valueOf(address.getPort()), String.valueOf(failure.getMessage())));
    }

    private static boolean covers(InetSocketAddress bound, InetSocketAddress other) {
        return bound.equals(other)
                || (bound.getPort() == other.getPort() && bound.getAddress().isAnyLocalAddress());
    }

    @Override
    public void close() {
        servers.close();
    }
}
