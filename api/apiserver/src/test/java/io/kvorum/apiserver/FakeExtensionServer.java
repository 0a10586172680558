package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;

/**
 * A fake extension API server behind a Service in kube-system, with its own CA. It trusts only callers with a front proxy certificate,
 * whose CA it reads from the cluster.
 */
final class FakeExtensionServer implements AutoCloseable {
    private static final String SLICES = "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices";

    private final RunningServer cluster;
    private final String service;
    private final CertificateAuthority authority;
    private final HttpsServer listener;

    FakeExtensionServer(RunningServer cluster, Path directory, String service, Endpoint endpoint) throws Exception {
        this(cluster, directory, service, service + ".kube-system.svc", endpoint);
    }

    /** @param certified the name that its certificate is for */
    FakeExtensionServer(RunningServer cluster, Path directory, String service, String certified, Endpoint endpoint)
            throws Exception {
        this.cluster = cluster;
        this.service = service;
        this.authority = CertificateAuthority.openOrCreate(directory, service, service, InstantSource.system());
        Answer known =
                cluster.admin().get("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication");
        String frontProxy = known.at("/data/requestheader-client-ca-file").asString();
        this.listener = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)),
                new Tls(
                        new ReloadableKeyManager(authority.issue(LeafProfile.server(service, List.of(certified)))),
                        Trust.in(Pem.certificatesIn(frontProxy)),
                        ClientCertificates.NEEDED),
                endpoint);
        listener.start();
        placeBehind(cluster, service, listener.addresses().getFirst().getPort());
    }

    /** Creates a Service with one endpoint on this host. */
    static void placeBehind(RunningServer cluster, String service, int port) throws Exception {
        require(cluster.admin()
                .post(
                        "/api/v1/namespaces/kube-system/services",
                        ("{'apiVersion':'v1','kind':'Service','metadata':{'name':'%s'},"
                                        + "'spec':{'ports':[{'name':'https','port':443,'targetPort':10250}]}}")
                                .formatted(service)));
        require(cluster.admin()
                .post(
                        SLICES,
                        ("{'apiVersion':'discovery.k8s.io/v1','kind':'EndpointSlice','metadata':{'name':'%s',"
                                        + "'labels':{'kubernetes.io/service-name':'%s'}},'addressType':'IPv4',"
                                        + "'ports':[{'name':'https','port':%d}],'endpoints':[{'addresses':['127.0.0.1']}]}")
                                .formatted(service, service, port)));
    }

    /** Creates an APIService that trusts this server's CA. */
    void register(String group, String version) throws Exception {
        String bundle =
                Base64.getEncoder().encodeToString(Pem.encode(authority.chain()).getBytes(StandardCharsets.UTF_8));
        register(cluster, service, group, version, "'caBundle':'%s'".formatted(bundle));
    }

    /** @param trust the APIService's TLS verification fields */
    static void register(RunningServer cluster, String service, String group, String version, String trust)
            throws Exception {
        require(cluster.admin()
                .post(
                        "/apis/apiregistration.k8s.io/v1/apiservices",
                        ("{'apiVersion':'apiregistration.k8s.io/v1','kind':'APIService','metadata':{'name':'%s.%s'},"
                                        + "'spec':{'group':'%s','version':'%s','groupPriorityMinimum':100,'versionPriority':100,"
                                        + "'service':{'name':'%s','namespace':'kube-system'},%s}}")
                                .formatted(version, group, group, version, service, trust)));
    }

    /** Removes the Service's endpoint. */
    void leave() throws Exception {
        require(cluster.admin().delete(SLICES + "/" + service));
    }

    private static void require(Answer answer) {
        assertThat(answer.code()).as(answer.text()).isLessThan(300);
    }

    @Override
    public void close() {
        listener.stop(Duration.ZERO);
    }
}
