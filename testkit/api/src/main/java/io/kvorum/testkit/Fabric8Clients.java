package io.kvorum.testkit;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.kvorum.testkit.process.Session;
import java.util.List;

/** Creates fabric8 clients, with only the methods that versions 6, 7 and 8 have in common. Thread-safe. */
final class Fabric8Clients {
    /** Shared, because inspecting the model classes again for each client would take longer than most tests. */
    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    private Fabric8Clients() {}

    /** @param closers receives the action that closes the client */
    static Object create(Kvorum kvorum, List<Runnable> closers) {
        // An empty configuration ignores the environment, which may name a proxy or another cluster.
        Session session = kvorum.session();
        Config config = Config.empty();
        config.setMasterUrl(session.url() + "/");
        config.setCaCertData(session.caBundle());
        config.setOauthToken(session.token());
        config.setNamespace(session.namespace());
        KubernetesClient client = new KubernetesClientBuilder()
                .withConfig(config)
                .withKubernetesSerialization(SERIALIZATION)
                .build();
        closers.add(client::close);
        return client.adapt(NamespacedKubernetesClient.class);
    }
}
