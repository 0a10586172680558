package io.kvorum.server.packaged;

import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.kubelet.containerd.AlternativeRuntimes;
import java.util.List;

/** Creates a RuntimeClass for each alternative runtime that nodes can detect, as K3s does. One instance per leadership term. */
final class RuntimeClasses implements AutoCloseable {
    /** The name in {@code --disable}. */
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
