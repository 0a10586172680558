package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.Json;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.restore.LostNodeController;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls the reconciler directly, with a wall clock that stands still. */
class LostNodeTest {
    private static final ObjectKey LOST = ObjectKey.ofCluster("lost");

    private final InstantSource clock = InstantSource.fixed(Instant.EPOCH);
    private final AtomicLong nanos = new AtomicLong();
    private final MemoryApi server = new MemoryApi(clock);
    private final KubernetesClient client = Clients.inProcess(server, List.of());
    private final ObjectApi api = new ObjectApi(client);
    private final Informers informers = new Informers(client);
    private final EventRecorder events = new EventRecorder(api, "test", "", clock);
    private final KeyedController controller =
            new LostNodeController(new ControllerContext(api, informers, events, clock, nanos::get));

    @AfterEach
    void close() {
        controller.close();
        events.close();
        informers.close();
        client.close();
        server.shutDown();
    }

    @Test
    void onlyPodsThatMayRunTwiceAreDeletedAfterTheGracePeriod() throws InterruptedException {
        String local = claim("local", "'accessModes':['ReadWriteMany'],'hostPath':{'path':'/data'}");
        String disk = claim("disk", "'accessModes':['ReadWriteOnce']");
        String shared = claim("shared", "'accessModes':['ReadWriteMany']");
        create(
                Job.class,
                "{'metadata':{'namespace':'default','name':'once'},'spec':{'podReplacementPolicy':'Failed'}}");
        pod("web", "ReplicaSet", shared);
        pod("cache", "StatefulSet", "{'name':'v','emptyDir':{}}");
        pod("job", "Job", "");
        pod("once", "Job", "");
        pod("local", "ReplicaSet", local);
        pod("disk", "ReplicaSet", disk);
        pod("iscsi", "ReplicaSet", "{'name':'v','iscsi':{'lun':0}}");
        pod("db", "StatefulSet", shared);
        pod("daemon", "DaemonSet", "");
        pod("bare", "", "");
        start("True");

        assertThat(reconcileAfter(19)).isEqualTo(Result.again(Duration.ofSeconds(1)));
        assertThat(pods()).hasSize(10);
        reconcileAfter(1);

        assertThat(pods()).containsExactlyInAnyOrder("once", "local", "disk", "iscsi", "db", "daemon", "bare");
        eventually(() -> assertThat(
                        client.v1().events().inNamespace("default").list().getItems())
                .extracting(Event::getMessage)
                .anyMatch(message -> message.matches(".*its volume v is on that node.*kubectl delete node lost")));
    }

    @Test
    void podThatTheLastLeaderMarkedAsFailedIsDeletedAndACompletedOneRemains() throws InterruptedException {
        pod("web", "ReplicaSet", "");
        pod("done", "Job", "");
        api.mergePatchStatus(Pod.class, TestCluster.key("done"), "{\"status\":{\"phase\":\"Succeeded\"}}");
        api.mergePatchStatus(Pod.class, TestCluster.key("web"), """
                {"status":{"phase":"Failed","conditions":[{"type":"DisruptionTarget",
                "message":"The node did not report back after the cluster was restored"}]}}""");
        start("True");

        reconcileAfter(20);

        assertThat(pods()).containsExactly("done");
    }

    @Test
    void podsRemainWhileNoNodeIsReady() throws InterruptedException {
        pod("web", "ReplicaSet", "");
        start("False");

        reconcileAfter(3600);

        assertThat(pods()).containsExactly("web");
    }

    @Test
    void aLeaseRenewalRestartsTheGracePeriod() throws InterruptedException {
        pod("web", "ReplicaSet", "");
        create(Namespace.class, "{'metadata':{'name':'kube-node-lease'}}");
        create(Lease.class, "{'metadata':{'namespace':'kube-node-lease','name':'lost'},'spec':{}}");
        start("True");
        reconcileAfter(19);

        api.mergePatch(
                Lease.class,
                new ObjectKey("kube-node-lease", "lost"),
                "{\"spec\":{\"renewTime\":\"1970-01-01T00:00:00.000000Z\"}}");

        eventually(() -> assertThat(reconcileAfter(0)).isEqualTo(Result.again(Duration.ofSeconds(20))));
        reconcileAfter(19);
        assertThat(pods()).containsExactly("web");
    }

    private void start(String otherNodeReady) throws InterruptedException {
        String node =
                "{'metadata':{'name':'%s'},'status':{'conditions':[{'type':'Ready','status':'%s','reason':'%s'}]}}";
        create(Node.class, node.formatted("lost", "Unknown", NodeState.RESTORED));
        create(Node.class, node.formatted("new", otherNodeReady, "Kubelet"));
        assertThat(informers.start(Duration.ofMinutes(1))).isTrue();
        reconcileAfter(0);
    }

    private Result reconcileAfter(int seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        return controller.reconcile(LOST);
    }

    /** Creates a bound claim, and returns a pod's volume for it. */
    private String claim(String name, String volumeSpec) {
        create(PersistentVolume.class, "{'metadata':{'name':'%s'},'spec':{%s}}".formatted(name, volumeSpec));
        create(
                PersistentVolumeClaim.class,
                "{'metadata':{'namespace':'default','name':'%1$s'},'spec':{'volumeName':'%1$s'}}".formatted(name));
        return "{'name':'v','persistentVolumeClaim':{'claimName':'%s'}}".formatted(name);
    }

    private void pod(String name, String ownerKind, String volume) {
        String owner = ownerKind.isEmpty()
                ? ""
                : "{'kind':'%s','name':'%s','uid':'u','controller':true}".formatted(ownerKind, name);
        create(
                Pod.class,
                "{'metadata':{'namespace':'default','name':'%s','ownerReferences':[%s]},'spec':{'nodeName':'lost','volumes':[%s]}}"
                        .formatted(name, owner, volume));
    }

    private void create(Class<? extends HasMetadata> kind, String json) {
        api.create(Json.read(json.replace('\'', '"'), kind));
    }

    private List<String> pods() {
        return client.pods().inNamespace("default").list().getItems().stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }
}
