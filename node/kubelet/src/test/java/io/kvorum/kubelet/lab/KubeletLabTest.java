package io.kvorum.kubelet.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpecBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.kubelet.claims.FakeDraDriver;
import io.kvorum.kubelet.csi.FakeCsiDriver;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the kubelet with a real containerd on a lab host and a fake API server in this process. */
@Tag("slow")
class KubeletLabTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int API_PORT = 18080;

    @TempDir
    static Path directory;

    private static LabHost host;
    private static PlainHttpServer listener;
    private static KubernetesClient client;
    private static HttpClient kubelet;

    @BeforeAll
    static void bringUp() throws Exception {
        LabHost lab = new LabHost(directory);
        String obstacle = lab.obstacle();
        assumeTrue(obstacle.isEmpty(), "no lab here: " + obstacle);
        host = lab;
        host.up();
        listener = new PlainHttpServer(
                HttpConfig.listeningOn(new InetSocketAddress(LabHost.TESTER, API_PORT)), new FakeApi());
        listener.start();
        client = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder(Config.empty())
                        .withMasterUrl(apiUrl())
                        .build())
                .build();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {LabKeys.keys(host.keys())}, new TrustManager[] {LabKeys.trust(host.keys())}, null);
        kubelet = HttpClient.newBuilder().sslContext(tls).build();
        host.startAgent(apiUrl());
    }

    private static String apiUrl() {
        return "http://" + LabHost.TESTER + ":" + API_PORT;
    }

    @AfterAll
    static void takeDown() {
        if (host != null) {
            host.close();
            listener.close();
        }
    }

    @Test
    void aPodRunsAndItsLogCanBeRead() throws Exception {
        create("log", "echo hello $WHO; sleep 3600");

        assertThat(awaitReady("log").getStatus().getPodIP()).startsWith("10.42.1.");
        await("log line", () -> get("/containerLogs/default/log/main").equals("hello world\n"));
    }

    @Test
    void aCommandRunsInAContainer() throws Exception {
        create("exec", "sleep 3600");
        awaitReady("exec");
        Messages messages = new Messages();

        kubelet.newWebSocketBuilder()
                .subprotocols("v4.channel.k8s.io")
                .buildAsync(
                        URI.create("wss://" + LabHost.ADDRESS
                                + ":10250/exec/default/exec/main?command=echo&command=inside&output=1&error=1"),
                        messages)
                .get(10, TimeUnit.SECONDS);

        assertThat(messages.standardOutput.get(10, TimeUnit.SECONDS)).isEqualTo("inside\n");
    }

    @Test
    void aServiceAddressReachesThePod() throws Exception {
        create("web", "mkdir /w; echo found >/w/index.html; exec httpd -f -p 8080 -h /w");
        String address = awaitReady("web").getStatus().getPodIP();
        client.resource(new ServiceBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("web")
                        .endMetadata()
                        .withNewSpec()
                        .withClusterIP("10.43.0.9")
                        .addNewPort()
                        .withPort(80)
                        .withNodePort(30080)
                        .endPort()
                        .endSpec()
                        .build())
                .create();
        client.resource(new EndpointSliceBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("web-1")
                        .addToLabels("kubernetes.io/service-name", "web")
                        .endMetadata()
                        .withAddressType("IPv4")
                        .addNewEndpoint()
                        .withAddresses(address)
                        .withNodeName("h1")
                        .endEndpoint()
                        .addNewPort()
                        .withPort(8080)
                        .endPort()
                        .build())
                .create();

        await(
                "service",
                () -> host.on("curl", "-s", "-m", "2", "http://10.43.0.9/").equals("found\n"));
        await(
                "node port",
                () -> httpFromTester("http://" + LabHost.ADDRESS + ":30080/").equals("found\n"));
    }

    @Test
    void killedKubeletRecoversItsContainers() throws Exception {
        create("stay", "sleep 3600");
        ContainerStatus before =
                awaitReady("stay").getStatus().getContainerStatuses().getFirst();

        host.killAgent();
        host.startAgent(apiUrl());
        create("later", "sleep 3600");
        awaitReady("later");

        ContainerStatus after =
                pod("stay").orElseThrow().getStatus().getContainerStatuses().getFirst();
        assertThat(after.getContainerID()).isEqualTo(before.getContainerID());
        assertThat(after.getRestartCount()).isZero();
        assertThat(after.getReady()).isTrue();
    }

    @Test
    void aDeletedPodLeavesNothingBehind() throws Exception {
        create("brief", "sleep 3600");
        String uid = awaitReady("brief").getMetadata().getUid();

        client.pods().inNamespace("default").withName("brief").delete();

        await("deletion", () -> pod("brief").isEmpty());
        await("folder", () -> host.on("ls", "/var/lib/kubelet/pods/" + uid).contains("No such file"));
        await(
                "cgroup",
                () -> host.on("find", "/sys/fs/cgroup", "-name", "pod" + uid).isBlank());
    }

    @Test
    void unreachableImageIsReportedOnlyTemporarily() throws Exception {
        client.resource(new PodBuilder(pod("missing", "true"))
                        .editSpec()
                        .editFirstContainer()
                        .withImage("registry.invalid/none:1")
                        .endContainer()
                        .endSpec()
                        .build())
                .create();

        await("ErrImagePull", () -> waitingReason("missing").endsWith("ImagePull"));
        await("ImagePullBackOff", () -> waitingReason("missing").equals("ImagePullBackOff"));
    }

    @Test
    void podStoresItsFilesInACsiVolume() throws Exception {
        host.start("driver", FakeCsiDriver.class, "/var/lib/kubelet", "/var/lib/rancher/folders");
        await(
                "driver",
                () -> Optional.ofNullable(
                                client.storage().v1().csiNodes().withName("h1").get())
                        .filter(node -> !node.getSpec().getDrivers().isEmpty())
                        .isPresent());
        client.resource(new CSIDriverBuilder()
                        .withNewMetadata()
                        .withName(FakeCsiDriver.NAME)
                        .endMetadata()
                        .withNewSpec()
                        .withAttachRequired(false)
                        .endSpec()
                        .build())
                .create();
        claim(
                "data",
                new PersistentVolumeSpecBuilder()
                        .withNewCsi()
                        .withDriver(FakeCsiDriver.NAME)
                        .withVolumeHandle("orders")
                        .endCsi());

        client.resource(mounting("data", pod("writer", "echo 7 >/data/last; sleep 3600")))
                .create();
        awaitReady("writer");
        await(
                "file",
                () -> host.on("cat", "/var/lib/rancher/folders/orders/last").equals("7\n"));
        await(
                "the driver's figures",
                () -> get("/metrics")
                        .contains(
                                "kubelet_volume_stats_used_bytes{namespace=\"default\",persistentvolumeclaim=\"data\"} 1024\n"));
        client.pods().inNamespace("default").withName("writer").delete();
        await("deletion", () -> pod("writer").isEmpty());
        assertThat(host.on("cat", "/proc/self/mountinfo")).doesNotContain("kubernetes.io~csi", "globalmount");

        Pod once = mounting("data", pod("once", "grep 7 /data/last"));
        once.getSpec().setRestartPolicy("Never");
        client.resource(once).create();
        await(
                "end",
                () -> pod("once")
                        .filter(pod -> pod.getStatus() != null
                                && "Succeeded".equals(pod.getStatus().getPhase()))
                        .isPresent());
        await(
                "volume of the ended pod given back",
                () -> !host.on("cat", "/proc/self/mountinfo").contains("globalmount"));
    }

    @Test
    void podGetsAndReleasesItsClaimedDevices() throws Exception {
        host.start("card-driver", FakeDraDriver.class, "/var/lib/kubelet", "/var/run/cdi");
        Pod pod = new PodBuilder(pod("player", "test $CARD = left && test -c /dev/card && exec sleep 3600"))
                .editSpec()
                .editFirstContainer()
                .editOrNewResources()
                .addNewClaim("card", null)
                .endResources()
                .endContainer()
                .addNewResourceClaim()
                .withName("card")
                .withResourceClaimName("card")
                .endResourceClaim()
                .endSpec()
                .build();
        client.resource(pod).create();
        String uid = pod("player").orElseThrow().getMetadata().getUid();
        client.resource(new ResourceClaimBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("card")
                        .endMetadata()
                        .withNewStatus()
                        .withNewAllocation()
                        .withNewDevices()
                        .addNewResult()
                        .withDriver(FakeDraDriver.NAME)
                        .endResult()
                        .endDevices()
                        .endAllocation()
                        .addNewReservedFor(null, "player", "pods", uid)
                        .endStatus()
                        .build())
                .create();

        awaitReady("player");
        String record = "/var/lib/kubelet/pods/" + uid + "/resource-claims.json";
        assertThat(host.on("cat", record)).contains(FakeDraDriver.NAME);
        client.pods().inNamespace("default").withName("player").delete();
        await("deletion", () -> pod("player").isEmpty());
    }

    @Test
    void anImageVolumeIsReadOnly() throws Exception {
        client.resource(new PodBuilder(
                                pod(
                                        "reader",
                                        "test -x /image/bin/busybox && grep 7 /models/first && ! touch /image/x && exec sleep 3600"))
                        .editSpec()
                        .addNewVolume()
                        .withName("files")
                        .withNewImage("IfNotPresent", LabHost.MODELS)
                        .endVolume()
                        .editFirstContainer()
                        .addNewVolumeMount()
                        .withName("files")
                        .withMountPath("/image")
                        .endVolumeMount()
                        .addNewVolumeMount()
                        .withName("files")
                        .withMountPath("/models")
                        .withSubPath("models")
                        .endVolumeMount()
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
        awaitReady("reader");

        client.pods().inNamespace("default").withName("reader").delete();
        await("deletion", () -> pod("reader").isEmpty());
        await("unmounting", () -> !host.on("cat", "/proc/self/mountinfo").contains("kubernetes.io~image"));
    }

    private static Pod mounting(String claim, Pod pod) {
        return claiming(claim, pod)
                .editSpec()
                .editFirstContainer()
                .addNewVolumeMount()
                .withName(claim)
                .withMountPath("/data")
                .endVolumeMount()
                .endContainer()
                .endSpec()
                .build();
    }

    @Test
    void containerGetsARawBlockDevice() throws Exception {
        String disk = host.on("sh", "-c", "ls -d /dev/loop[0-9]* /dev/[sv]da 2>/dev/null | head -n 1")
                .strip();
        assumeTrue(!disk.isEmpty(), "this machine has no block device");
        claim("disk", new PersistentVolumeSpecBuilder().withVolumeMode("Block").withNewLocal(null, disk));

        client.resource(claiming("disk", pod("raw", "test -b /dev/xvda && exec sleep 3600"))
                        .editSpec()
                        .editFirstContainer()
                        .addNewVolumeDevice("/dev/xvda", "disk")
                        .endContainer()
                        .endSpec()
                        .build())
                .create();

        awaitReady("raw");
    }

    /** A claim that has its volume, both of this name. */
    private static void claim(String name, PersistentVolumeSpecBuilder volume) {
        client.resource(new PersistentVolumeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .withSpec(volume.build())
                        .build())
                .create();
        client.resource(new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName(name)
                        .endMetadata()
                        .withNewSpec()
                        .withVolumeName(name)
                        .endSpec()
                        .build())
                .create();
    }

    private static PodBuilder claiming(String claim, Pod pod) {
        return new PodBuilder(pod)
                .editSpec()
                .addNewVolume()
                .withName(claim)
                .withNewPersistentVolumeClaim(claim, false)
                .endVolume()
                .endSpec();
    }

    @Test
    void aDriverPodsMountsUnderTheKubeletDirectoryPropagateToTheHost() throws Exception {
        client.resource(new PodBuilder(pod(
                                "mounter",
                                "mkdir /plugins/t; mount -t tmpfs t /plugins/t; touch /plugins/t/seen; sleep 3600"))
                        .editSpec()
                        .addNewVolume()
                        .withName("plugins")
                        .withNewHostPath("/var/lib/kubelet/plugins", "Directory")
                        .endVolume()
                        .editFirstContainer()
                        .withNewSecurityContext()
                        .withPrivileged(true)
                        .endSecurityContext()
                        .addNewVolumeMount()
                        .withName("plugins")
                        .withMountPath("/plugins")
                        .withMountPropagation("Bidirectional")
                        .endVolumeMount()
                        .endContainer()
                        .endSpec()
                        .build())
                .create();

        await("mount", () -> host.on("ls", "/var/lib/kubelet/plugins/t").equals("seen\n"));
    }

    private static String waitingReason(String name) {
        return pod(name)
                .filter(pod -> pod.getStatus() != null
                        && !pod.getStatus().getContainerStatuses().isEmpty())
                .map(pod -> pod.getStatus()
                        .getContainerStatuses()
                        .getFirst()
                        .getState()
                        .getWaiting())
                .map(waiting -> waiting.getReason())
                .orElse("");
    }

    private static Pod pod(String name, String script) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withNodeName("h1")
                .withTerminationGracePeriodSeconds(1L)
                .addNewContainer()
                .withName("main")
                .withImage("busybox:1")
                .withImagePullPolicy("IfNotPresent")
                .withCommand("sh", "-c", script)
                .addNewEnv()
                .withName("WHO")
                .withValue("world")
                .endEnv()
                .endContainer()
                .endSpec()
                .build();
    }

    private static void create(String name, String script) {
        client.resource(pod(name, script)).create();
    }

    private static Optional<Pod> pod(String name) {
        return Optional.ofNullable(
                client.pods().inNamespace("default").withName(name).get());
    }

    private static Pod awaitReady(String name) throws Exception {
        await(
                "pod " + name,
                () -> pod(name)
                        .filter(pod ->
                                pod.getStatus() != null && pod.getStatus().getConditions() != null)
                        .filter(pod -> pod.getStatus().getConditions().stream()
                                .anyMatch(condition -> condition.getType().equals("Ready")
                                        && condition.getStatus().equals("True")))
                        .isPresent());
        return pod(name).orElseThrow();
    }

    private static String get(String path) {
        return http(kubelet, "https://" + LabHost.ADDRESS + ":10250" + path);
    }

    private static String httpFromTester(String url) {
        return http(kubelet, url);
    }

    private static String http(HttpClient with, String url) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .timeout(Duration.ofSeconds(3))
                    .version(HttpClient.Version.HTTP_1_1)
                    .build();
            return with.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (java.io.IOException notYet) {
            return "";
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    private static void await(String what, BooleanSupplier condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(what + " did not come about; the agent says:\n" + host.agentLog());
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    /** Collects the standard output of an exec. */
    private static final class Messages implements WebSocket.Listener {
        final CompletableFuture<String> standardOutput = new CompletableFuture<>();

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            if (data.remaining() > 1 && data.get() == 1) {
                standardOutput.complete(StandardCharsets.UTF_8.decode(data).toString());
            }
            socket.request(1);
            return CompletableFuture.completedFuture(null);
        }
    }
}
