package io.kvorum.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.Finalizers;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.util.Map;

/**
 * Removes the finalizer {@code service.kubernetes.io/load-balancer-cleanup} from Services that are deleted or no longer of type
 * LoadBalancer, and deletes their K3s ServiceLB DaemonSet, which would keep the ports in use. A Service with a {@code loadBalancerClass}
 * is left to the controller of that class. Reads Services and DaemonSets.
 */
public final class LoadBalancerCleanupController extends KeyedController {
    private static final String FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

    private final ControllerContext context;
    private final Informer<Service> services;

    public LoadBalancerCleanupController(ControllerContext context) {
        super("service-lb-cleanup", 1);
        this.context = context;
        this.services = context.informers().of(Service.class);
        follow(services);
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        services.find(key)
                .filter(service -> Finalizers.has(service, FINALIZER) && needsCleanup(service))
                .ifPresent(this::release);
        return Result.done();
    }

    /**
     * Removes the Service's finalizer. Reads from the API server first, because the removal is final and a recent change must not be
     * missed.
     */
    private void release(Service service) {
        context.api().client().apps().daemonSets().inNamespace("kube-system").list().getItems().stream()
                .filter(set -> isServing(set, service))
                .forEach(set -> context.api().delete(set, ObjectApi.Dependents.BACKGROUND));
        Finalizers.remove(context.api(), service, FINALIZER);
    }

    private static boolean isServing(DaemonSet set, Service service) {
        ObjectMeta template = set.getSpec().getTemplate().getMetadata();
        Map<String, String> labels = template == null ? Map.of() : OptionalFields.or(template.getLabels());
        return service.getMetadata().getName().equals(labels.get("svccontroller.k3s.cattle.io/svcname"))
                && service.getMetadata().getNamespace().equals(labels.get("svccontroller.k3s.cattle.io/svcnamespace"));
    }

    private static boolean needsCleanup(Service service) {
        boolean isOurs = service.getSpec().getLoadBalancerClass() == null;
        boolean isWanted = "LoadBalancer".equals(service.getSpec().getType());
        return isOurs && (service.getMetadata().getDeletionTimestamp() != null || !isWanted);
    }
}
