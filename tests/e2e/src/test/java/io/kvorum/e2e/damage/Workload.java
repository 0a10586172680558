package io.kvorum.e2e.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The objects and the pod that must survive. Uses the kubeconfig of the first start, so every request also verifies that the CAs are the
 * same. Not thread-safe.
 */
final class Workload implements AutoCloseable {
    private static final int OBJECTS = 20;
    private static final String POD = """
            apiVersion: v1
            kind: Pod
            metadata: {name: reader}
            spec:
              containers:
              - name: reader
                image: busybox:1
                command:
                - sh
                - -c
                - |
                  until nc -w 1 $KUBERNETES_SERVICE_HOST 443 </dev/null; do sleep 1; done
                  echo $(cat /boot-id) $(cat /secret/value) $(cat /config/value) $(grep -c reader /etc/hosts)
                  exec sleep 86400
                volumeMounts:
                - {name: boot, mountPath: /boot-id}
                - {name: secret, mountPath: /secret}
                - {name: config, mountPath: /config}
              volumes:
              - {name: boot, hostPath: {path: /run/boot-id}}
              - {name: secret, secret: {secretName: mounted}}
              - {name: config, configMap: {name: mounted}}
            """;

    private final KubernetesClient client;

    Workload(String kubeconfig, String address) {
        Config config = Config.fromKubeconfig(kubeconfig.replace("127.0.0.1", address));
        config.setNamespace("default");
        config.setRequestRetryBackoffLimit(0);
        config.setRequestTimeout(30_000);
        client = new KubernetesClientBuilder()
                .withConfig(config)
                .withHttpClientFactory(new JdkHttpClientFactory())
                .build();
    }

    void createPod() {
        write("mounted");
        client.resource(POD).serverSideApply();
    }

    void writeObjects() {
        IntStream.range(0, OBJECTS).forEach(i -> write("object-" + i));
    }

    private void write(String name) {
        client.resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToLabels("kept", "true")
                        .endMetadata()
                        .addToData("value", name)
                        .build())
                .serverSideApply();
        client.resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToLabels("kept", "true")
                        .endMetadata()
                        .addToStringData("value", name)
                        .build())
                .serverSideApply();
    }

    /** The data of the written objects, by UID. */
    Map<String, Map<String, String>> readObjects() {
        Map<String, Map<String, String>> objects = new TreeMap<>();
        client.configMaps()
                .withLabel("kept")
                .list()
                .getItems()
                .forEach(each -> objects.put(each.getMetadata().getUid(), each.getData()));
        client.secrets()
                .withLabel("kept")
                .list()
                .getItems()
                .forEach(each -> objects.put(each.getMetadata().getUid(), each.getData()));
        return objects;
    }

    /** Asserts that this server accepts a write, and that the other belongs to the same cluster. */
    void assertWriteReaches(Workload other) {
        ConfigMap written = client.resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withGenerateName("probe-")
                        .endMetadata()
                        .build())
                .create();
        assertThat(other.client.resource(written).get()).as("a new object").isNotNull();
    }

    /** Asserts that the pod has started since the boot, has reached a Service and has read its volumes. */
    void assertPodWorks(String bootId) {
        Pod pod = client.pods().withName("reader").require();
        assertThat(pod.getStatus().getContainerStatuses())
                .withFailMessage(() -> "the pod is not ready: "
                        + pod.getStatus().getContainerStatuses().stream()
                                .map(status -> status.getState())
                                .toList())
                .anyMatch(status -> status.getReady());
        assertThat(client.raw("/api/v1/namespaces/default/pods/reader/log"))
                .as("the pod's log")
                .contains(bootId + " mounted mounted 1");
    }

    @Override
    public void close() {
        client.close();
    }
}
