package io.kvorum.scheduler;

import static io.kvorum.scheduler.Sample.choose;
import static io.kvorum.scheduler.Sample.node;
import static io.kvorum.scheduler.Sample.pod;
import static io.kvorum.scheduler.Sample.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacityBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.scheduler.placement.DisruptionBudgets;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VolumePlacementTest {
    private static final PersistentVolume ON_A = volumeOn("pv", "a");
    private static final Map<String, StorageClass> CLASSES = Map.of(
            "found", storageClass("found", "kubernetes.io/no-provisioner"),
            "made", storageClass("made", "example.org/maker"));

    @Test
    void podWaitsWhileItsClaimNamesAVolumeButIsPending() {
        PersistentVolumeClaim pending = claim("data", "pv", "ReadWriteOnce")
                .edit()
                .withNewStatus()
                .withPhase("Pending")
                .endStatus()
                .build();
        assertThat(reason(using("data"), cluster(pending, ON_A, view(node("a", "4", "8Gi")))))
                .isEqualTo("0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.");
    }

    @Test
    void zoneLabelOfAVolumeExcludesTheNodesOfOtherZones() {
        String zone = "topology.kubernetes.io/zone";
        PersistentVolume volume = ON_A.edit()
                .editMetadata()
                .addToLabels(zone, "one__two")
                .endMetadata()
                .build();
        PersistentVolumeClaim claim = claim("data", "pv", "ReadWriteOnce");
        Node node = node("a", "4", "8Gi");
        Node inside = node.edit()
                .editMetadata()
                .addToLabels(zone, "two")
                .endMetadata()
                .build();
        Node outside = node.edit()
                .editMetadata()
                .addToLabels(zone, "three")
                .endMetadata()
                .build();

        assertThat(choose(using("data"), cluster(claim, volume, view(node)))).isEqualTo(new Placement.On("a"));
        assertThat(choose(using("data"), cluster(claim, volume, view(inside)))).isEqualTo(new Placement.On("a"));
        assertThat(reason(using("data"), cluster(claim, volume, view(outside))))
                .contains("1 node(s) had no available volume zone");
    }

    @Test
    void podIsPlacedWithItsVolumeRegardlessOfLoad() {
        ClusterState cluster = cluster(
                claim("data", "pv", "ReadWriteOnce"),
                ON_A,
                view(node("a", "4", "8Gi"), pod("x", "3")),
                view(node("b", "4", "8Gi")));
        assertThat(choose(using("data"), cluster)).isEqualTo(new Placement.On("a"));
    }

    @Test
    void podWaitsForTheNodeOfItsVolumeAndReportsIt() {
        Node cordoned = new NodeBuilder(node("a", "4", "8Gi"))
                .editSpec()
                .withUnschedulable(true)
                .endSpec()
                .build();
        ClusterState cluster =
                cluster(claim("data", "pv", "ReadWriteOnce"), ON_A, view(cordoned), view(node("b", "4", "8Gi")));
        assertThat(reason(using("data"), cluster))
                .isEqualTo("0/2 nodes are available: 1 node(s) didn't match PersistentVolume's node affinity,"
                        + " 1 node(s) were unschedulable. PersistentVolume \"pv\" is only on a.");
    }

    @Test
    void podWhoseVolumeIsOnAnUnknownNodeReportsTheRequiredNode() {
        ClusterState cluster = cluster(claim("data", "pv", "ReadWriteOnce"), ON_A, view(node("b", "4", "8Gi")));
        assertThat(reason(using("data"), cluster))
                .endsWith("PersistentVolume \"pv\" is not available on any node; it requires kubernetes.io/hostname In"
                        + " [a].");
    }

    @Test
    void aPodWithoutItsClaimWaits() {
        ClusterState cluster = cluster(claim("other", "pv", "ReadWriteOnce"), ON_A, view(node("a", "4", "8Gi")));
        assertThat(reason(using("data"), cluster))
                .isEqualTo("0/1 nodes are available: persistentvolumeclaim \"data\" not found.");
    }

    @Test
    void aPodWithAnUnboundClaimWaits() {
        ClusterState cluster = cluster(claim("data", null, "ReadWriteOnce"), ON_A, view(node("a", "4", "8Gi")));
        assertThat(reason(using("data"), cluster))
                .isEqualTo("0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.");
    }

    @Test
    void aVolumeReservedForAnotherClaimIsNotBound() {
        PersistentVolume reserved = new PersistentVolumeBuilder(ON_A)
                .editSpec()
                .withClaimRef(new ObjectReference(null, null, null, "other", "default", null, null))
                .endSpec()
                .build();
        ClusterState cluster = cluster(claim("data", "pv", "ReadWriteOnce"), reserved, view(node("a", "4", "8Gi")));
        assertThat(choose(using("data"), cluster)).isInstanceOf(Placement.Blocked.class);
    }

    @Test
    void readWriteOncePodClaimIsFreeAfterItsPodIsDeleted() {
        PersistentVolumeClaim alone = claim("data", "pv", "ReadWriteOncePod");
        ClusterState taken = cluster(alone, ON_A, view(node("a", "4", "8Gi"), using("data")));
        assertThat(reason(using("data"), taken))
                .contains(
                        "1 node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod");
        assertThat(choose(using("data"), cluster(alone, ON_A, view(node("a", "4", "8Gi")))))
                .isEqualTo(new Placement.On("a"));
    }

    @Test
    void aFileSystemOnAnIscsiDiskIsNeverMountedByTwoNodes() {
        PersistentVolumeClaim claim = claim("data", "pv", "ReadWriteOnce");
        Sample.Host having = view(node("a", "4", "8Gi"), using("data"), pod("x", "2"));
        Sample.Host free = view(node("b", "4", "8Gi"));
        Pod byItself = new PodBuilder(pod("till", "1"))
                .editSpec()
                .addNewVolume()
                .withName("disk")
                .withNewIscsi()
                .withIqn("iqn.2026-12.nas:orders")
                .withLun(1)
                .endIscsi()
                .endVolume()
                .endSpec()
                .build();

        for (Pod pod : List.of(using("data"), byItself)) {
            assertThat(choose(pod, cluster(claim, iscsiDisk("ReadWriteOnce"), having, free)))
                    .isEqualTo(new Placement.On("a"));
        }
        assertThat(reason(using("data"), cluster(claim, iscsiDisk("ReadWriteOnce"), full(having), free)))
                .contains("1 node(s) cannot mount a disk that is still in use by a pod on another node");
        assertThat(choose(using("data"), cluster(claim, iscsiDisk("ReadWriteMany"), having, free)))
                .isEqualTo(new Placement.On("b"));
    }

    @Test
    void nodesShareADiskOnlyIfTheyMountItReadOnly() {
        PersistentVolumeClaim claim = claim("data", "pv", "ReadOnlyMany");
        Sample.Host having = view(node("a", "4", "8Gi"), using("data"), pod("x", "2"));
        Sample.Host free = view(node("b", "4", "8Gi"));
        PersistentVolume writable = iscsiDisk("ReadOnlyMany");
        PersistentVolume readOnly = new PersistentVolumeBuilder(writable)
                .editSpec()
                .editIscsi()
                .withReadOnly(true)
                .endIscsi()
                .endSpec()
                .build();

        assertThat(choose(using("data"), cluster(claim, writable, having, free)))
                .isEqualTo(new Placement.On("a"));
        assertThat(choose(using("data"), cluster(claim, readOnly, having, free)))
                .isEqualTo(new Placement.On("b"));
    }

    @Test
    void fibreChannelFileSystemIsNeverMountedByTwoNodesEvenViaDifferentPorts() {
        PersistentVolumeClaim claim = claim("data", "pv", "ReadWriteOnce");
        Sample.Host having = view(node("a", "4", "8Gi"), using("data"), pod("x", "2"));
        Sample.Host free = view(node("b", "4", "8Gi"));
        PersistentVolume disk = fibreChannelDisk("50060e801049cfd1", "50060E801049CFD2");

        assertThat(choose(till("50060e801049cfd2", 1), cluster(claim, disk, having, free)))
                .isEqualTo(new Placement.On("a"));
        assertThat(choose(till("50060e801049cfd2", 2), cluster(claim, disk, having, free)))
                .isEqualTo(new Placement.On("b"));
    }

    private static Pod till(String port, int lun) {
        return new PodBuilder(pod("till", "1"))
                .editSpec()
                .addNewVolume()
                .withName("disk")
                .withNewFc()
                .withTargetWWNs(port)
                .withLun(lun)
                .endFc()
                .endVolume()
                .endSpec()
                .build();
    }

    private static PersistentVolume fibreChannelDisk(String... ports) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("pv")
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withNewFc()
                .withTargetWWNs(ports)
                .withLun(1)
                .endFc()
                .endSpec()
                .build();
    }

    @Test
    void iscsiDiskOfAFinishedPodIsFreeOnceItsNodeReleasesIt() {
        PersistentVolumeClaim claim = claim("data", "pv", "ReadWriteOnce");
        Node full = node("a", "500m", "8Gi");
        Node having = new NodeBuilder(full)
                .editStatus()
                .withVolumesInUse("kubernetes.io/iscsi/iqn.2026-12.nas:orders:1")
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .endStatus()
                .build();
        Node silent = new NodeBuilder(having)
                .editStatus()
                .editFirstCondition()
                .withStatus("Unknown")
                .endCondition()
                .endStatus()
                .build();
        Sample.Host free = view(node("b", "4", "8Gi"));

        assertThat(reason(using("data"), cluster(claim, iscsiDisk("ReadWriteOnce"), view(having), free)))
                .contains("1 node(s) cannot mount a disk that is still in use by a pod on another node");
        for (Node other : List.of(full, silent)) {
            assertThat(choose(using("data"), cluster(claim, iscsiDisk("ReadWriteOnce"), view(other), free)))
                    .isEqualTo(new Placement.On("b"));
        }
    }

    private static Sample.Host full(Sample.Host node) {
        return new Sample.Host(
                node.node(),
                Stream.concat(node.pods().stream(), Stream.of(pod("y", "1"))).toList());
    }

    private static PersistentVolume iscsiDisk(String mode) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("pv")
                .endMetadata()
                .withNewSpec()
                .withAccessModes(mode)
                .withNewIscsi()
                .withIqn("iqn.2026-12.nas:orders")
                .withLun(1)
                .endIscsi()
                .endSpec()
                .build();
    }

    @Test
    void noPreemptionOnANodeThatLacksTheVolume() {
        ClusterState cluster = cluster(
                claim("data", "pv", "ReadWriteOnce"),
                ON_A,
                view(node("a", "500m", "8Gi")),
                view(node("b", "1", "8Gi"), pod("lesser", "1")));
        Pod important = new PodBuilder(using("data"))
                .editSpec()
                .withPriority(9)
                .endSpec()
                .build();
        assertThat(Sample.preempt(PodInfo.of(important), cluster, DisruptionBudgets.NONE))
                .isEmpty();
    }

    @Test
    void delayedBindingPlacesThePodWhereAVolumeIsAvailable() {
        ClusterState cluster = cluster(
                claim("data", "found"), volumeOf("found"), view(node("a", "4", "8Gi")), view(node("b", "4", "8Gi")));
        assertThat(choose(using("data"), cluster)).isEqualTo(new Placement.On("a"));
        ClusterState without = cluster(claim("data", "found"), volumeOf("other"), view(node("a", "4", "8Gi")));
        assertThat(reason(using("data"), without))
                .isEqualTo("0/1 nodes are available: 1 node(s) didn't find available persistent volumes to bind.");
    }

    @Test
    void claimBeingProvisionedPinsThePodToItsNode() {
        PersistentVolumeClaim selected = new PersistentVolumeClaimBuilder(claim("data", "made"))
                .editMetadata()
                .addToAnnotations(VolumeAnnotations.SELECTED_NODE, "b")
                .endMetadata()
                .build();
        Sample.Host free = view(node("a", "4", "8Gi"));
        assertThat(choose(using("data"), cluster(claim("data", "made"), ON_A, free)))
                .isEqualTo(new Placement.On("a"));
        assertThat(choose(using("data"), cluster(selected, ON_A, free, view(node("b", "1", "8Gi")))))
                .isEqualTo(new Placement.On("b"));
    }

    @Test
    void volumeIsProvisionedWhereTheDriverReportsEnoughCapacity() {
        PersistentVolumeClaim claim = new PersistentVolumeClaimBuilder(claim("data", "made"))
                .editSpec()
                .withNewResources()
                .withRequests(Map.of("storage", new Quantity("2Gi")))
                .endResources()
                .endSpec()
                .build();
        Sample.Host[] nodes = {view(node("a", "4", "8Gi")), view(node("b", "1", "8Gi")), view(node("c", "4", "8Gi"))};
        List<CSIStorageCapacity> reports =
                List.of(report("a", "9Gi", "1Gi"), report("b", "2Gi", null), report("c", "1Gi", null));

        assertThat(choose(using("data"), cluster(maker(true), reports, claim, nodes)))
                .isEqualTo(new Placement.On("b"));
        assertThat(reason(using("data"), cluster(maker(true), List.of(), claim, nodes)))
                .isEqualTo("0/3 nodes are available: 3 node(s) did not have enough free storage.");
        assertThat(choose(using("data"), cluster(maker(false), reports, claim, nodes)))
                .isNotEqualTo(new Placement.On("b"));
    }

    private static CSIDriver maker(boolean isReporting) {
        return new CSIDriverBuilder()
                .withNewMetadata()
                .withName("example.org/maker")
                .endMetadata()
                .withNewSpec()
                .withStorageCapacity(isReporting)
                .endSpec()
                .build();
    }

    private static CSIStorageCapacity report(String node, String free, @Nullable String largest) {
        return new CSIStorageCapacityBuilder()
                .withStorageClassName("made")
                .withCapacity(new Quantity(free))
                .withMaximumVolumeSize(largest == null ? null : new Quantity(largest))
                .withNewNodeTopology()
                .withMatchLabels(Map.of("kubernetes.io/hostname", node))
                .endNodeTopology()
                .build();
    }

    static PersistentVolumeClaim claim(String name, String storageClass) {
        return new PersistentVolumeClaimBuilder(claim(name, null, "ReadWriteOnce"))
                .editSpec()
                .withStorageClassName(storageClass)
                .endSpec()
                .build();
    }

    private static PersistentVolume volumeOf(String storageClass) {
        return new PersistentVolumeBuilder(ON_A)
                .editSpec()
                .withStorageClassName(storageClass)
                .withAccessModes("ReadWriteOnce")
                .endSpec()
                .build();
    }

    static StorageClass storageClass(String name, String provisioner) {
        return new StorageClassBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withProvisioner(provisioner)
                .withVolumeBindingMode("WaitForFirstConsumer")
                .build();
    }

    @Test
    void nodeVolumeLimitOfADriverIsRespected() {
        PersistentVolume there = ofDriver("there");
        PersistentVolume more = ofDriver("more");
        PersistentVolumeClaim old = claim("old", "there", "ReadWriteMany");
        PersistentVolumeClaim fresh = claim("fresh", "more", "ReadWriteMany");
        CSINode full = new CSINodeBuilder()
                .withNewMetadata()
                .withName("a")
                .endMetadata()
                .withNewSpec()
                .addNewDriver()
                .withName("disk.example.com")
                .withNewAllocatable(1)
                .endDriver()
                .endSpec()
                .build();
        ClusterState cluster = cluster(old, there, view(node("a", "4", "8Gi"), using("old")));
        cluster.volumes().putClaim(ObjectKey.of(fresh), fresh);
        cluster.volumes().putVolume("more", more);
        cluster.volumes().putDrivers("a", full);

        assertThat(reason(using("fresh"), cluster)).contains("1 node(s) exceed max volume count");
        assertThat(choose(using("old"), cluster)).isEqualTo(new Placement.On("a"));
    }

    private static PersistentVolume ofDriver(String name) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withNewCsi()
                .withDriver("disk.example.com")
                .withVolumeHandle(name)
                .endCsi()
                .endSpec()
                .build();
    }

    private static String reason(Pod pod, ClusterState cluster) {
        return switch (choose(pod, cluster)) {
            case Placement.On on -> "runs on " + on.node();
            case Placement.Blocked blocked -> blocked.message();
            case Placement.Nowhere nowhere -> nowhere.message();
        };
    }

    private static ClusterState cluster(PersistentVolumeClaim claim, PersistentVolume volume, Sample.Host... nodes) {
        ClusterState cluster = Sample.cluster(nodes);
        cluster.volumes().putClaim(ObjectKey.of(claim), claim);
        cluster.volumes().putVolume(volume.getMetadata().getName(), volume);
        CLASSES.forEach(cluster.volumes()::putClass);
        return cluster;
    }

    private static ClusterState cluster(
            CSIDriver driver, List<CSIStorageCapacity> reports, PersistentVolumeClaim claim, Sample.Host... nodes) {
        ClusterState cluster = cluster(claim, ON_A, nodes);
        cluster.volumes().storage().putDriver(driver.getMetadata().getName(), driver);
        for (int index = 0; index < reports.size(); index++) {
            cluster.volumes().storage().putCapacity(new ObjectKey("default", "report-" + index), reports.get(index));
        }
        return cluster;
    }

    static Pod using(String claim) {
        return new PodBuilder(pod("db", "1"))
                .editSpec()
                .addNewVolume()
                .withName("data")
                .withNewPersistentVolumeClaim(claim, false)
                .endVolume()
                .endSpec()
                .build();
    }

    static PersistentVolumeClaim claim(String name, String volume, String mode) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withAccessModes(mode)
                .withVolumeName(volume)
                .endSpec()
                .build();
    }

    static PersistentVolume volumeOn(String name, String node) {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withNewLocal(null, "/data/" + name)
                .withNewNodeAffinity()
                .withNewRequired()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey("kubernetes.io/hostname")
                .withOperator("In")
                .withValues(node)
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequired()
                .endNodeAffinity()
                .endSpec()
                .build();
    }
}
