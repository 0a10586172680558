package com.example;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

/** Records names as ConfigMaps in the client's namespace. */
@ApplicationScoped
public class Registry {
    @Inject
    KubernetesClient client;

    @Startup
    void started() {
        add("started");
    }

    void add(String name) {
        client.resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .build())
                .create();
    }

    boolean contains(String name) {
        return client.configMaps().withName(name).get() != null;
    }
}
