package io.javaoperatorsdk.operator.junit;

import io.fabric8.kubernetes.client.KubernetesClient;

/** The name and method by which the library recognizes an extension of the Java Operator SDK. */
public interface HasKubernetesClient {
    KubernetesClient getKubernetesClient();
}
