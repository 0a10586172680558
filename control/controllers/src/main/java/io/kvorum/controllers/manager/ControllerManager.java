package io.kvorum.controllers.manager;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.reconcile.WorkQueue;
import io.kvorum.controllers.Controller;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.apiservice.ApiServiceController;
import io.kvorum.controllers.attach.AttachController;
import io.kvorum.controllers.autoscaler.AutoscalerController;
import io.kvorum.controllers.certificates.CertificateApprovingController;
import io.kvorum.controllers.certificates.CertificateCleanerController;
import io.kvorum.controllers.certificates.CertificateSigningController;
import io.kvorum.controllers.clusterrole.ClusterRoleController;
import io.kvorum.controllers.cronjob.CronJobController;
import io.kvorum.controllers.daemonset.DaemonSetController;
import io.kvorum.controllers.deployment.DeploymentController;
import io.kvorum.controllers.deployment.ReplicaSpreadController;
import io.kvorum.controllers.disruption.DisruptionController;
import io.kvorum.controllers.disruption.StaleDisruptionController;
import io.kvorum.controllers.endpoints.EndpointMirrorController;
import io.kvorum.controllers.endpoints.EndpointSliceController;
import io.kvorum.controllers.endpoints.EndpointsController;
import io.kvorum.controllers.garbagecollector.GarbageCollector;
import io.kvorum.controllers.job.JobController;
import io.kvorum.controllers.job.TrackingFinalizerController;
import io.kvorum.controllers.loadbalancer.LoadBalancerCleanupController;
import io.kvorum.controllers.namespace.NamespaceController;
import io.kvorum.controllers.nodelifecycle.DataHolds;
import io.kvorum.controllers.nodelifecycle.NodeIpam;
import io.kvorum.controllers.nodelifecycle.NodeLifecycleController;
import io.kvorum.controllers.nodelifecycle.PodCidrs;
import io.kvorum.controllers.nodelifecycle.TaintEvictionController;
import io.kvorum.controllers.podgc.PodGcController;
import io.kvorum.controllers.protection.AttributesClassProtectionController;
import io.kvorum.controllers.protection.ClaimProtectionController;
import io.kvorum.controllers.protection.VolumeProtectionController;
import io.kvorum.controllers.pullfailure.PullFailureController;
import io.kvorum.controllers.replicaset.ReplicaController;
import io.kvorum.controllers.resourceclaim.ClaimReservations;
import io.kvorum.controllers.resourceclaim.TemplateClaims;
import io.kvorum.controllers.restore.LostNodeController;
import io.kvorum.controllers.rootca.RootCaController;
import io.kvorum.controllers.serviceaccount.ServiceAccountController;
import io.kvorum.controllers.serviceaccount.TokenSecretController;
import io.kvorum.controllers.servicecidr.ServiceCidrController;
import io.kvorum.controllers.statefulset.StatefulSetController;
import io.kvorum.controllers.ttl.FinishedJobController;
import io.kvorum.controllers.volume.ClaimBinder;
import io.kvorum.controllers.volume.EphemeralClaims;
import io.kvorum.controllers.volume.VolumePhases;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all controllers on the leader. One instance per leadership term, started and closed once. The caller owns the client and the
 * informers, and may share them with the scheduler.
 */
public final class ControllerManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerManager.class);
    private static final Duration FIRST_LISTS = Duration.ofSeconds(60);

    private final Informers informers;
    private final EventRecorder events;
    private final Set<OptionalController> disabled;
    private final List<Controller> controllers = new ArrayList<>();
    private final AtomicLong skippedNanos = new AtomicLong();

    public ControllerManager(
            KubernetesClient client, Informers informers, ControllersConfig config, InstantSource clock) {
        this.informers = informers;
        this.disabled = config.tuning().disabled();
        ObjectApi api = new ObjectApi(client);
        this.events = new EventRecorder(api, "controllermanager", "", clock);
        ControllerContext context =
                new ControllerContext(api, informers, events, clock, () -> System.nanoTime() + skippedNanos.get());
        addClusterControllers(context, config);
        addWorkloadControllers(context, config);
        addNodeAndStorageControllers(context, config);
    }

    private void addClusterControllers(ControllerContext context, ControllersConfig config) {
        add(OptionalController.SERVICE_ACCOUNT, () -> new ServiceAccountController(context));
        add(
                OptionalController.SERVICE_ACCOUNT_TOKEN,
                () -> new TokenSecretController(context, config.clusterAuthorityPem()));
        add(OptionalController.ROOT_CA, () -> new RootCaController(context, config.clusterAuthorityPem()));
        add(OptionalController.CSR_APPROVING, () -> new CertificateApprovingController(context, config.signers()));
        add(OptionalController.CSR_SIGNING, () -> new CertificateSigningController(context, config.signers()));
        add(OptionalController.CSR_CLEANER, () -> new CertificateCleanerController(context));
        controllers.add(new ApiServiceController(context));
        add(OptionalController.LOAD_BALANCER_CLEANUP, () -> new LoadBalancerCleanupController(context));
        add(OptionalController.SERVICE_CIDR, () -> new ServiceCidrController(context));
        add(OptionalController.ROLE_AGGREGATION, () -> new ClusterRoleController(context));
        add(OptionalController.NAMESPACE, () -> new NamespaceController(context));
        add(
                OptionalController.GARBAGE_COLLECTOR,
                () -> new GarbageCollector(context.as("garbage-collector-controller")));
    }

    private void addWorkloadControllers(ControllerContext context, ControllersConfig config) {
        add(OptionalController.REPLICA_SET, () -> ReplicaController.ofReplicaSets(context.as("replicaset-controller")));
        add(
                OptionalController.REPLICATION,
                () -> ReplicaController.ofReplicationControllers(context.as("replication-controller")));
        add(OptionalController.DEPLOYMENT, () -> new DeploymentController(context.as("deployment-controller")));
        boolean spreads = !disabled.contains(OptionalController.REPLICA_SPREAD);
        controllers.add(new ReplicaSpreadController(context.as("replica-spread-controller"), spreads));
        add(OptionalController.PULL_FAILURE, () -> new PullFailureController(context.as("pull-failure-controller")));
        add(OptionalController.JOB, () -> new JobController(context.as("job-controller")));
        add(OptionalController.JOB, () -> new TrackingFinalizerController(context));
        add(OptionalController.TTL_AFTER_FINISHED, () -> new FinishedJobController(context));
        add(OptionalController.CRON_JOB, () -> new CronJobController(context.as("cronjob-controller"), config.zone()));
        add(OptionalController.DAEMON_SET, () -> new DaemonSetController(context.as("daemonset-controller")));
        add(OptionalController.STATEFUL_SET, () -> new StatefulSetController(context.as("statefulset-controller")));
        add(
                OptionalController.AUTOSCALER,
                () -> new AutoscalerController(
                        context.as("horizontal-pod-autoscaler"), config.tuning().autoscaler()));
        add(OptionalController.DISRUPTION, () -> new DisruptionController(context));
        add(OptionalController.DISRUPTION, () -> new StaleDisruptionController(context));
        add(OptionalController.ENDPOINTS, () -> new EndpointsController(context, config.allowsLoopbackEndpoints()));
        add(
                OptionalController.ENDPOINT_SLICE,
                () -> new EndpointSliceController(context, config.allowsLoopbackEndpoints()));
        add(OptionalController.ENDPOINT_MIRRORING, () -> new EndpointMirrorController(context));
    }

    private void addNodeAndStorageControllers(ControllerContext context, ControllersConfig config) {
        NodeIpam ipam = disabled.contains(OptionalController.NODE_IPAM)
                ? null
                : new NodeIpam(
                        context,
                        new PodCidrs(config.clusterCidrs(), config.nodeMaskIpv4(), config.nodeMaskIpv6())
                                .without(config.serviceCidrs()));
        var holds = new DataHolds(FailoverRules.of(context.informers())
                .withDefaultSeconds(config.tuning().heldTolerationSeconds()));
        controllers.add(new NodeLifecycleController(
                context.as("node-controller"),
                ipam,
                holds,
                config.nodeMonitorGrace(),
                config.tuning().nodeMonitorPeriod()));
        add(
                OptionalController.TAINT_EVICTION,
                () -> new TaintEvictionController(context.as("taint-eviction-controller"), holds));
        controllers.add(new LostNodeController(context.as("node-controller")));
        add(
                OptionalController.POD_GC,
                () -> new PodGcController(context, config.tuning().endedPodsKept()));
        add(OptionalController.VOLUME_BINDER, () -> new ClaimBinder(context.as("persistentvolume-controller")));
        add(OptionalController.VOLUME_BINDER, () -> new VolumePhases(context.as("persistentvolume-controller")));
        add(OptionalController.EPHEMERAL_VOLUME, () -> new EphemeralClaims(context.as("ephemeral_volume")));
        add(OptionalController.RESOURCE_CLAIM, () -> new TemplateClaims(context.as("resource_claim")));
        add(OptionalController.RESOURCE_CLAIM, () -> new ClaimReservations(context));
        add(OptionalController.ATTACH_DETACH, () -> new AttachController(context.as("attachdetach-controller")));
        add(OptionalController.PVC_PROTECTION, () -> new ClaimProtectionController(context));
        add(OptionalController.PV_PROTECTION, () -> new VolumeProtectionController(context));
        add(OptionalController.ATTRIBUTES_CLASS_PROTECTION, () -> new AttributesClassProtectionController(context));
    }

    private void add(OptionalController name, Supplier<Controller> controller) {
        if (!disabled.contains(name)) {
            controllers.add(controller.get());
        }
    }

    /** Passes each controller's work queue to the receiver, with its name for metrics. Two queues may have the same name. */
    public void forEachQueue(BiConsumer<String, WorkQueue<?>> receiver) {
        controllers.forEach(controller -> controller.forEachQueue(receiver));
    }

    /** Lets delays, back-offs and grace periods elapse as if the time had passed. Advance the wall clock first. Thread-safe. */
    public void skipTime(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
        forEachQueue((_, queue) -> queue.skipTime(time));
    }

    /** Waits for the informers to sync, so that no controller acts on incomplete data, then starts every controller. */
    public void start() throws InterruptedException {
        for (boolean isFirst = true; !informers.start(FIRST_LISTS); isFirst = false) {
            (isFirst ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("duration", FIRST_LISTS)
                    .log("controllers are waiting for informer caches to sync");
        }
        controllers.forEach(Controller::start);
        LOG.atInfo().addKeyValue("controllers", controllers.size()).log("controllers started");
    }

    @Override
    public void close() {
        controllers.forEach(Controller::cancel); // all stop concurrently, so that the next term can start soon
        for (Controller controller : controllers.reversed()) {
            controller.close();
        }
        events.close();
    }
}
