package io.kvorum.controlplane;

import io.fabric8.kubernetes.api.model.APIServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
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
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An extension API server that trusts only the front proxy. */
final class ExtensionApiServer {
    private ExtensionApiServer() {}

    static HttpsServer start(Path directory, KubernetesClient client, Endpoint endpoint) {
        String frontProxy = client.configMaps()
                .inNamespace("kube-system")
                .withName("extension-apiserver-authentication")
                .waitUntilCondition(map -> map != null, 60, TimeUnit.SECONDS)
                .getData()
                .get("requestheader-client-ca-file");
        var authority = CertificateAuthority.openOrCreate(directory, "other", "other", InstantSource.system());
        HttpsServer server = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)),
                new Tls(
                        new ReloadableKeyManager(authority.issue(LeafProfile.server("other", List.of("localhost")))),
                        Trust.in(Pem.certificatesIn(frontProxy)),
                        ClientCertificates.NEEDED),
                endpoint);
        server.start();
        return server;
    }

    /** Registers this server for a group version, behind a Service of the same cluster. */
    static void register(KubernetesClient client, int port, String group, String version) {
        client.resource(new ServiceBuilder()
                        .withNewMetadata()
                        .withName("other")
                        .withNamespace("default")
                        .endMetadata()
                        .withNewSpec()
                        .addNewPort()
                        .withPort(443)
                        .endPort()
                        .endSpec()
                        .build())
                .create();
        client.resource(new EndpointSliceBuilder()
                        .withNewMetadata()
                        .withName("other")
                        .withNamespace("default")
                        .addToLabels("kubernetes.io/service-name", "other")
                        .endMetadata()
                        .withAddressType("IPv4")
                        .addNewPort()
                        .withPort(port)
                        .endPort()
                        .addNewEndpoint()
                        .withAddresses("127.0.0.1")
                        .endEndpoint()
                        .build())
                .create();
        client.resource(new APIServiceBuilder()
                        .withNewMetadata()
                        .withName(version + "." + group)
                        .endMetadata()
                        .withNewSpec()
                        .withGroup(group)
                        .withVersion(version)
                        .withGroupPriorityMinimum(100)
                        .withVersionPriority(100)
                        .withInsecureSkipTLSVerify(true)
                        .withNewService()
                        .withName("other")
                        .withNamespace("default")
                        .endService()
                        .endSpec()
                        .build())
                .create();
    }
}
