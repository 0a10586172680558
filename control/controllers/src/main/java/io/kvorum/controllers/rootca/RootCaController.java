package io.kvorum.controllers.rootca;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Namespace;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.util.Map;
import java.util.Optional;

/** Maintains the ConfigMap {@code kube-root-ca.crt} in each active namespace. Reads namespaces; writes only that ConfigMap. */
public final class RootCaController extends KeyedController {
    private static final String NAME = "kube-root-ca.crt";
    private static final String DESCRIPTION = "kubernetes.io/description";
    private static final String PURPOSE =
            "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";

    private final ControllerContext context;
    private final Map<String, String> data;
    private final Informer<Namespace> namespaces;
    private final Informer<ConfigMap> maps;

    public RootCaController(ControllerContext context, String authorityPem) {
        super("root-ca", 1);
        this.context = context;
        this.data = Map.of("ca.crt", authorityPem);
        this.namespaces = context.informers().of(Namespace.class);
        this.maps = context.informers().of(ConfigMap.class, InformerScope.field("metadata.name", NAME));
        follow(namespaces);
        maps.onChange((before, after) ->
                enqueue(ObjectKey.ofCluster(newest(before, after).getMetadata().getNamespace())));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        boolean isAlive = namespaces
                .find(key)
                .filter(found -> found.getMetadata().getDeletionTimestamp() == null)
                .isPresent();
        if (!isAlive) {
            return Result.done();
        }
        Optional<ConfigMap> present = maps.find(new ObjectKey(key.name(), NAME));
        if (present.isEmpty()) {
            context.api()
                    .createIfAbsent(new ConfigMapBuilder()
                            .withNewMetadata()
                            .withNamespace(key.name())
                            .withName(NAME)
                            .addToAnnotations(DESCRIPTION, PURPOSE)
                            .endMetadata()
                            .withData(data)
                            .build());
        } else if (!data.equals(present.get().getData())
                || !OptionalFields.or(present.get().getMetadata().getAnnotations())
                        .containsKey(DESCRIPTION)) {
            context.api()
                    .update(new ConfigMapBuilder(present.get())
                            .editMetadata()
                            .addToAnnotations(DESCRIPTION, PURPOSE)
                            .endMetadata()
                            .withData(data)
                            .build());
        }
        return Result.done();
    }
}
