package io.kvorum.e2e.api;

import com.google.gson.JsonObject;
import io.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.kubernetes.client.extended.leaderelection.LeaderElector;
import io.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.kubernetes.client.informer.ResourceEventHandler;
import io.kubernetes.client.informer.SharedInformerFactory;
import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.util.generic.dynamic.DynamicKubernetesApi;
import io.kubernetes.client.util.generic.dynamic.DynamicKubernetesObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The sample operator, implemented with the official Java client. */
final class OfficialClientOperator implements SampleOperator {
    private final DynamicKubernetesApi widgets;
    private final String identity;
    private final SharedInformerFactory informers;
    private final LeaderElector elector;
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
    private volatile boolean leads;

    /** @param client without a limit for reading, since it watches */
    OfficialClientOperator(ApiClient client, String identity) {
        this.identity = identity;
        this.widgets = new DynamicKubernetesApi(GROUP, VERSION, PLURAL, client);
        this.informers = new SharedInformerFactory(client);
        this.elector = new LeaderElector(new LeaderElectionConfig(
                new LeaseLock(NAMESPACE, LEASE + "-official", identity, client),
                LEASE_DURATION,
                RENEW_DEADLINE,
                RETRY_PERIOD));
        Thread.ofVirtual().start(() -> elector.run(this::lead, () -> leads = false));
    }

    private void lead() {
        leads = true;
        informers
                .sharedIndexInformerFor(widgets, DynamicKubernetesObject.class, 0, NAMESPACE)
                .addEventHandler(new ResourceEventHandler<>() {
                    @Override
                    public void onAdd(DynamicKubernetesObject widget) {
                        worker.execute(() -> keep(widget));
                    }

                    @Override
                    public void onUpdate(DynamicKubernetesObject before, DynamicKubernetesObject widget) {
                        worker.execute(() -> keep(widget));
                    }

                    @Override
                    public void onDelete(DynamicKubernetesObject widget, boolean isUnknown) {
                        // The finalizer was already removed.
                    }
                });
        informers.startAllRegisteredInformers();
    }

    private void keep(DynamicKubernetesObject widget) {
        V1ObjectMeta metadata = widget.getMetadata();
        List<String> finalizers =
                new ArrayList<>(metadata.getFinalizers() == null ? List.of() : metadata.getFinalizers());
        boolean isOver = metadata.getDeletionTimestamp() != null;
        if (finalizers.contains(FINALIZER) != isOver) {
            return;
        }
        if (isOver) {
            finalizers.remove(FINALIZER);
        } else {
            finalizers.add(FINALIZER);
        }
        widget.setMetadata(metadata.finalizers(finalizers));
        DynamicKubernetesObject changed = widgets.update(widget).getObject();
        if (changed != null && !isOver) {
            var status = new JsonObject();
            status.addProperty("keeper", identity);
            widgets.updateStatus(changed, _ -> status);
        }
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public void close() {
        elector.close();
        informers.stopAllRegisteredInformers();
        worker.shutdownNow();
    }
}
