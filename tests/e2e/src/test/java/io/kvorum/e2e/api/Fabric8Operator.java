package io.kvorum.e2e.api;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The sample operator, implemented with the fabric8 client. */
final class Fabric8Operator implements SampleOperator {
    private final NonNamespaceOperation<
                    GenericKubernetesResource, GenericKubernetesResourceList, Resource<GenericKubernetesResource>>
            widgets;
    private final KubernetesClient client;
    private final String identity;
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
    private final CompletableFuture<?> election;
    private volatile boolean leads;

    /** @param client which is closed with this */
    Fabric8Operator(KubernetesClient client, String identity) {
        this.client = client;
        this.identity = identity;
        this.widgets = client.genericKubernetesResources(new ResourceDefinitionContext.Builder()
                        .withGroup(GROUP)
                        .withVersion(VERSION)
                        .withKind("Widget")
                        .withPlural(PLURAL)
                        .withNamespaced(true)
                        .build())
                .inNamespace(NAMESPACE);
        this.election = client.leaderElector()
                .withConfig(new LeaderElectionConfigBuilder()
                        .withName(LEASE)
                        .withLock(new LeaseLock(NAMESPACE, LEASE + "-fabric8", identity))
                        .withLeaseDuration(LEASE_DURATION)
                        .withRenewDeadline(RENEW_DEADLINE)
                        .withRetryPeriod(RETRY_PERIOD)
                        .withReleaseOnCancel(true)
                        .withLeaderCallbacks(new LeaderCallbacks(this::lead, () -> leads = false, _ -> {}))
                        .build())
                .build()
                .start();
    }

    private void lead() {
        leads = true;
        widgets.inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(GenericKubernetesResource widget) {
                worker.execute(() -> keep(widget));
            }

            @Override
            public void onUpdate(GenericKubernetesResource before, GenericKubernetesResource widget) {
                worker.execute(() -> keep(widget));
            }

            @Override
            public void onDelete(GenericKubernetesResource widget, boolean isUnknown) {
                // The finalizer was already removed.
            }
        });
    }

    private void keep(GenericKubernetesResource widget) {
        Resource<GenericKubernetesResource> there =
                widgets.withName(widget.getMetadata().getName());
        if (widget.isMarkedForDeletion()) {
            if (widget.hasFinalizer(FINALIZER)) {
                there.edit(each -> {
                    each.removeFinalizer(FINALIZER);
                    return each;
                });
            }
        } else if (widget.addFinalizer(FINALIZER)) {
            there.edit(each -> {
                each.addFinalizer(FINALIZER);
                return each;
            });
            there.editStatus(each -> {
                each.setAdditionalProperty("status", Map.of("keeper", identity));
                return each;
            });
        }
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public void close() {
        election.cancel(true);
        worker.shutdownNow();
        client.close();
    }
}
