package io.kvorum.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Clients;
import io.kvorum.client.Json;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.volume.DriverVolumeNames;
import io.kvorum.controllers.attach.AttachController;
import io.kvorum.controllers.podgc.PodGcController;
import io.kvorum.controllers.protection.VolumeProtectionController;
import io.kvorum.controllers.resourceclaim.ClaimReservations;
import io.kvorum.http.Exchange;
import io.kvorum.http.StaleReadWarning;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests single reconciliations of controllers whose caches get no changes after their first list. */
@Timeout(60)
class OutdatedCacheTest {
    private static final ObjectKey NODE = ObjectKey.ofCluster("a");
    private static final ObjectKey POD = new ObjectKey("default", "web");
    private static final ObjectKey CLAIM = new ObjectKey("default", "data");
    private static final ObjectKey VOLUME = ObjectKey.ofCluster("pv");
    private static final String NODE_USING_THE_VOLUME =
            "{'metadata':{'name':'a'},'spec':{},'status':{'volumesInUse':['kubernetes.io/csi/disk^1']}}";

    private final InstantSource clock = InstantSource.system();
    private final AtomicLong nanos = new AtomicLong();
    private final MemoryApi server = new MemoryApi(clock);
    private final KubernetesClient client = Clients.inProcess(this::respond, List.of());
    private final ObjectApi api = new ObjectApi(client);
    private final Informers informers = new Informers(client);
    private final EventRecorder events = new EventRecorder(api, "test", "", clock);
    private final ControllerContext context = new ControllerContext(api, informers, events, clock, nanos::get);
    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile boolean hasQuorum = true;

    @AfterEach
    void close() {
        closing.countDown();
        events.close();
        informers.close();
        client.close();
        server.shutDown();
    }

    @Test
    void aPodIsCollectedOnlyAfterItsNodeIsProvedAbsent() throws InterruptedException {
        create(Pod.class, POD, "{'metadata':{'name':'web'},'spec':{'nodeName':'a'}}");
        KeyedController controller = listed(new PodGcController(context, 0));
        create(Node.class, NODE, "{'metadata':{'name':'a'}}");

        reconcileTwice(controller, NODE);
        delete(Node.class, NODE);
        assertFailsWithoutQuorum(controller, NODE);
        assertThat(api.find(Pod.class, POD)).isPresent();

        controller.reconcile(NODE);
        assertThat(api.find(Pod.class, POD)).isEmpty();
    }

    @Test
    void aVolumeIsProtectedUntilItsClaimIsProvedAbsent() throws InterruptedException {
        create(PersistentVolume.class, VOLUME, """
                {'metadata':{'name':'pv','finalizers':['kubernetes.io/pv-protection']},
                 'spec':{'claimRef':{'namespace':'default','name':'data'}}}""");
        delete(PersistentVolume.class, VOLUME);
        KeyedController controller = listed(new VolumeProtectionController(context));
        create(PersistentVolumeClaim.class, CLAIM, "{'metadata':{'name':'data'},'spec':{}}");

        controller.reconcile(VOLUME);
        delete(PersistentVolumeClaim.class, CLAIM);
        assertFailsWithoutQuorum(controller, VOLUME);
        assertThat(api.find(PersistentVolume.class, VOLUME)).isPresent();

        controller.reconcile(VOLUME);
        assertThat(api.find(PersistentVolume.class, VOLUME)).isEmpty();
    }

    @Test
    void aResourceClaimIsReservedUntilItsPodIsProvedAbsent() throws InterruptedException {
        create(Pod.class, POD, "{'metadata':{'name':'web'},'spec':{}}");
        String uid = api.find(Pod.class, POD).orElseThrow().getMetadata().getUid();
        create(ResourceClaim.class, CLAIM, """
                {'metadata':{'name':'data'},'spec':{},'status':{'reservedFor':[{'resource':'pods','name':'web','uid':'%s'}]}}""".formatted(uid));
        delete(Pod.class, POD);
        KeyedController controller = listed(new ClaimReservations(context));

        assertFailsWithoutQuorum(controller, CLAIM);
        assertThat(api.find(ResourceClaim.class, CLAIM)
                        .orElseThrow()
                        .getStatus()
                        .getReservedFor())
                .hasSize(1);

        controller.reconcile(CLAIM);
        assertThat(api.find(ResourceClaim.class, CLAIM)
                        .orElseThrow()
                        .getStatus()
                        .getReservedFor())
                .isEmpty();
    }

    @Test
    void aGeneratedResourceClaimIsKeptIfTheCacheHasAnotherPodOfItsOwnersName() throws InterruptedException {
        create(Pod.class, POD, "{'metadata':{'name':'web'},'spec':{}}");
        create(ResourceClaim.class, CLAIM, """
                {'metadata':{'name':'data','ownerReferences':[{'apiVersion':'v1','kind':'Pod','name':'web','uid':'new','controller':true}]},
                 'spec':{}}""");
        KeyedController controller = listed(new ClaimReservations(context));
        server.intercept(exchange -> {
            if (!exchange.path().endsWith("/pods/web")) {
                return false;
            }
            String pod = "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'web','uid':'new'},'spec':{}}";
            exchange.respond(200, "application/json", pod.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            return true;
        });

        controller.reconcile(CLAIM);
        assertThat(api.find(ResourceClaim.class, CLAIM)).isPresent();

        server.intercept(_ -> false);
        controller.reconcile(CLAIM);
        assertThat(api.find(ResourceClaim.class, CLAIM)).isEmpty();
    }

    @Test
    void aVolumeStaysAttachedToANodeThatTheCacheLacks() throws InterruptedException {
        ObjectKey key = attachment();
        create(PersistentVolume.class, VOLUME, """
                {'metadata':{'name':'pv'},'spec':{'csi':{'driver':'disk','volumeHandle':'1'}}}""");
        KeyedController controller = listed(new AttachController(context));
        create(Node.class, NODE, NODE_USING_THE_VOLUME);

        reconcileTwice(controller, key);
        delete(Node.class, NODE);
        assertFailsWithoutQuorum(controller, key);
        assertThat(server.count("volumeattachments.storage.k8s.io")).isOne();

        controller.reconcile(key);
        assertThat(server.count("volumeattachments.storage.k8s.io")).isZero();
    }

    @Test
    void aMountedVolumeStaysAttachedWithoutItsPersistentVolume() throws InterruptedException {
        ObjectKey key = attachment();
        create(Node.class, NODE, NODE_USING_THE_VOLUME);
        KeyedController controller = listed(new AttachController(context));

        reconcileTwice(controller, key);
        assertThat(server.count("volumeattachments.storage.k8s.io")).isOne();

        api.mergePatchStatus(Node.class, NODE, "{\"status\":{\"volumesInUse\":null}}");
        controller.reconcile(key);
        assertThat(server.count("volumeattachments.storage.k8s.io")).isZero();
    }

    /** Returns the key of the attach controller. */
    private ObjectKey attachment() {
        String name = DriverVolumeNames.attachment("disk", "1", "a");
        create(VolumeAttachment.class, ObjectKey.ofCluster(name), """
                {'metadata':{'name':'%s'},'spec':{'attacher':'disk','nodeName':'a','source':{'persistentVolumeName':'pv'}}}""".formatted(name));
        return new ObjectKey("a", "pv");
    }

    private KeyedController listed(KeyedController controller) throws InterruptedException {
        assertThat(informers.start(Duration.ofSeconds(30))).isTrue();
        return controller;
    }

    /** The second time is after the controller's grace period. */
    private void reconcileTwice(KeyedController controller, ObjectKey key) {
        controller.reconcile(key);
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        controller.reconcile(key);
    }

    private void assertFailsWithoutQuorum(KeyedController controller, ObjectKey key) {
        hasQuorum = false;
        assertThatThrownBy(() -> controller.reconcile(key))
                .isInstanceOf(KubernetesClientException.class)
                .hasMessageContaining("no quorum");
        hasQuorum = true;
    }

    private void create(Class<? extends HasMetadata> kind, ObjectKey key, String object) {
        ApiResource resource = ApiResource.of(kind);
        api.createAt(
                key.namespace().isEmpty() ? resource.path() : resource.pathIn(key.namespace()),
                Json.parse(object.replace('\'', '"')));
    }

    private void delete(Class<? extends HasMetadata> kind, ObjectKey key) {
        api.deleteAt(ApiResource.of(kind).path(key), Map.of("gracePeriodSeconds", 0));
    }

    private void respond(Exchange exchange) throws IOException {
        if (exchange.query().flag("watch")) {
            exchange.responseHeaders().set("Content-Type", "application/json");
            try (OutputStream out = exchange.respond(200)) {
                out.flush();
                closing.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return;
        }
        if (!hasQuorum) {
            exchange.responseHeaders().add("Warning", "299 - \"%s no quorum\"".formatted(StaleReadWarning.PREFIX));
        }
        server.handle(exchange);
    }
}
