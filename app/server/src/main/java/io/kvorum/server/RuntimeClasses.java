package io.kvorum.server;

import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ControlLoop;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.Result;
import io.kvorum.kubelet.containerd.AlternativeRuntimes;
import java.util.List;

/** Brings a RuntimeClass for each runtime that nodes configure where they have it, as K3s does. One per leadership. */
final class RuntimeClasses implements AutoCloseable {
    /** As {@code --disable} has it. */
    static final String NAME = "runtimes";

    private final ControlLoop loop;

    RuntimeClasses(KubernetesClient client) {
        var api = new ObjectApi(client);
        this.loop = new ControlLoop("runtime-classes", 1, key -> {
            all().forEach(api::createIfAbsent);
            return Result.done();
        });
    }

    static List<RuntimeClass> all() {
        return AlternativeRuntimes.handlers().stream()
                .map(handler -> new RuntimeClassBuilder()
                        .withNewMetadata()
                        .withName(handler)
                        .endMetadata()
                        .withHandler(handler)
                        .build())
                .toList();
    }

    void start() {
        loop.start();
        loop.enqueue(ObjectKey.ofCluster(NAME));
    }

    @Override
    public void close() {
        loop.close();
    }
}
