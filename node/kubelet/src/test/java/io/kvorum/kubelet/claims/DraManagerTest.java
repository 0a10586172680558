package io.kvorum.kubelet.claims;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResultBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.plugin.PluginRejected;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class DraManagerTest {
    @TempDir
    Path directory;

    private final FakeClusterObjects objects = new FakeClusterObjects();
    private final DraDrivers drivers = new DraDrivers();
    private FakeDraDriver driver;
    private DraManager devices;

    @BeforeEach
    void aDriverWithACard() throws IOException {
        Files.createDirectories(directory.resolve("kubelet/pods"));
        driver = new FakeDraDriver(directory.resolve("dra.sock"), directory.resolve("cdi"));
        drivers.add(FakeDraDriver.NAME, directory.resolve("dra.sock"), List.of("v1.DRAPlugin", "v1beta1.DRAPlugin"));
        devices = started();
    }

    private DraManager started() {
        NodePaths paths = new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory);
        return new DraManager(paths, objects, drivers, List.of(directory.resolve("none"), directory.resolve("cdi")));
    }

    @AfterEach
    void theDriverEnds() {
        driver.close();
    }

    @Test
    void aContainerGetsTheDevicesOfTheClaimsThatItNames() throws IOException {
        Pod pod = pod("a", "left");
        claim("left", pod);
        devices.prepare(pod);

        ContainerConfig config = devices.addTo(ContainerConfig.getDefaultInstance(), pod, container(pod));

        assertThat(config.getEnvsList())
                .extracting(each -> each.getKey() + "=" + each.getValue())
                .containsExactly("DRIVER=1", "CARD=left");
        assertThat(config.getDevices(0).getHostPath()).isEqualTo("/dev/zero");
        assertThat(config.getMounts(0).getReadonly()).isTrue();
        assertThat(driver.calls).containsExactly("prepare left");

        devices.release("a");
        devices.release("a");
        assertThat(driver.calls).containsExactly("prepare left", "unprepare left");
    }

    @Test
    void aClaimIsUnpreparedAfterItsLastPodOnTheNode() throws IOException {
        Pod first = pod("a", "left");
        Pod second = pod("b", "left");
        claim("left", first, second);
        devices.prepare(first);
        devices.prepare(second);

        devices.release("a");
        assertThat(driver.calls).doesNotContain("unprepare left");

        devices = started(); // As after a kubelet restart while the API server is unreachable.
        objects.resourceClaims.clear();
        devices.addTo(ContainerConfig.getDefaultInstance(), second, container(second));
        devices.release("b");
        assertThat(driver.calls).endsWith("prepare left", "unprepare left");
    }

    @Test
    void aContainerRestartsWhileItsDriverIsDown() throws IOException {
        Pod pod = pod("a", "left");
        claim("left", pod);
        devices.prepare(pod);

        devices = started();
        drivers.remove(FakeDraDriver.NAME);

        assertThat(devices.addTo(ContainerConfig.getDefaultInstance(), pod, container(pod))
                        .getDevicesCount())
                .isEqualTo(1);
    }

    @Test
    void aTerminatedPodDoesNotPreventUnpreparingAClaim() throws IOException {
        Pod first = new PodBuilder(pod("a", "left"))
                .editSpec()
                .addNewResourceClaim()
                .withName("other")
                .withResourceClaimName("own")
                .endResourceClaim()
                .endSpec()
                .build();
        Pod second = pod("b", "left");
        claim("left", first, second);
        claim("own", first);
        devices.prepare(first);
        devices.prepare(second);
        driver.trouble = "busy";
        assertThatThrownBy(() -> devices.release("a")).hasMessageContaining("busy");
        assertThat(driver.calls).doesNotContain("unprepare left");

        driver.trouble = "";
        devices.release("b");
        assertThat(driver.calls).endsWith("unprepare left");
    }

    @Test
    void aDriverErrorIsReportedAndRetried() throws IOException {
        Pod pod = pod("a", "left");
        claim("left", pod);
        driver.trouble = "card is on fire";
        assertRejected(pod, "card is on fire");

        driver.trouble = "";
        devices.prepare(pod);
        drivers.remove(FakeDraDriver.NAME);
        assertThatThrownBy(() -> devices.release("a"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("driver cards.example.com is not registered on this node");
    }

    @Test
    void podDoesNotStartWithoutItsClaimedDevices() {
        Pod pod = pod("a", "left");
        assertRejected(pod, "resourceclaim \"left\" not found");
        claim("left");
        assertRejected(pod, "resourceclaim \"left\" is not reserved for this pod");
        assertThat(driver.calls).isEmpty();
    }

    @Test
    void aDeviceWithUnsupportedCdiEditsIsNotPartiallyInjected() {
        assertNotGiven("hooked", "requires hooks");
        assertNotGiven("scratch", "requires a mount of type tmpfs");
    }

    private void assertNotGiven(String device, String why) {
        Pod pod = pod(device, device);
        claim(device, pod);
        devices.prepare(pod);

        assertThatThrownBy(() -> devices.addTo(ContainerConfig.getDefaultInstance(), pod, container(pod)))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("device example.com/card=" + device + " " + why);
    }

    @Test
    void invalidDeviceSpecOfAnotherDriverBlocksNoContainer() throws IOException {
        Files.write(directory.resolve("cdi/a.json"), new byte[] {'"', (byte) 0xff, '"'});
        Files.writeString(directory.resolve("cdi/b.yaml"), "kind: [");
        Files.writeString(directory.resolve("cdi/c.yaml"), "");
        Files.createDirectory(directory.resolve("cdi/d.json"));
        Pod pod = pod("a", "left");
        claim("left", pod);
        devices.prepare(pod);

        assertThat(devices.addTo(ContainerConfig.getDefaultInstance(), pod, container(pod))
                        .getDevicesCount())
                .isEqualTo(1);
    }

    @Test
    void aDriverWithAnUnsupportedVersionReceivesTheReason() {
        assertThatThrownBy(() -> drivers.add("old", directory.resolve("old.sock"), List.of("1.0.0")))
                .isInstanceOf(PluginRejected.class)
                .hasMessageContaining("upgrade the driver");
    }

    private void assertRejected(Pod pod, String why) {
        assertThatThrownBy(() -> devices.prepare(pod))
                .isInstanceOf(SetupFailed.class)
                .hasMessageStartingWith("Failed to prepare dynamic resources: ")
                .hasMessageContaining(why);
    }

    private void claim(String name, Pod... consumers) {
        ResourceClaim claim = new ResourceClaimBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .withUid("uid-" + name)
                .endMetadata()
                .withNewStatus()
                .withNewAllocation()
                .withNewDevices()
                .withResults(new DeviceRequestAllocationResultBuilder()
                        .withDriver(FakeDraDriver.NAME)
                        .build())
                .endDevices()
                .endAllocation()
                .withReservedFor(Arrays.stream(consumers)
                        .map(PodResourceClaims::consumer)
                        .toList())
                .endStatus()
                .build();
        objects.resourceClaims.put(name, claim);
    }

    private static Container container(Pod pod) {
        return pod.getSpec().getContainers().getFirst();
    }

    private static Pod pod(String uid, String claim) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(uid)
                .withUid(uid)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("main")
                .withNewResources()
                .addNewClaim("card", "main")
                .endResources()
                .endContainer()
                .addNewResourceClaim()
                .withName("card")
                .withResourceClaimName(claim)
                .endResourceClaim()
                .endSpec()
                .build();
    }
}
