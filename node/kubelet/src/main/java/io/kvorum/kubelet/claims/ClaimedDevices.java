package io.kvorum.kubelet.claims;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.PodResourceClaims;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.VolumeTurns;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.SetupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Has the devices of pods' resource claims prepared by their drivers, gives them to containers, and gives them back. Any thread, but
 * one pod on one thread at a time.
 */
public final class ClaimedDevices {
    private static final String REASON = "FailedPrepareDynamicResources";
    private static final Duration LONGEST_TURN = Duration.ofMinutes(2);

    /** What is done to a claim's devices in one turn. */
    @FunctionalInterface
    private interface Act {
        void run() throws IOException;
    }

    private final NodePaths paths;
    private final ClusterObjects objects;
    private final DeviceDrivers drivers;
    private final CdiFiles files;
    private final VolumeTurns turns = new VolumeTurns(LONGEST_TURN);
    /** Pods that need nothing any more: two that end at once must not leave their claim to each other. */
    private final Set<String> ended = ConcurrentHashMap.newKeySet();

    /** @param cdiFolders where drivers describe devices, the most important last */
    public ClaimedDevices(NodePaths paths, ClusterObjects objects, DeviceDrivers drivers, List<Path> cdiFolders) {
        this.paths = paths;
        this.objects = objects;
        this.drivers = drivers;
        this.files = new CdiFiles(cdiFolders);
    }

    /**
     * To be called before the pod's sandbox is made, for its network may need them. Safe to repeat.
     *
     * @throws SetupFailed when a claim has no devices for this pod, or a driver cannot prepare them
     */
    public void prepare(Pod pod) {
        if (pod.getSpec().getResourceClaims().isEmpty()) {
            return;
        }
        try {
            List<ClaimRecord> ready = new ArrayList<>();
            for (ClaimRecord claim : claims(pod)) {
                inTurn(claim, () -> ready.add(prepared(claim)));
            }
            if (!ready.isEmpty()) {
                // Its containers start again with them, also while the drivers are gone.
                ClaimRecord.write(paths.pod(pod.getMetadata().getUid()), ready);
            }
        } catch (IOException failure) {
            throw failed(String.valueOf(failure.getMessage()));
        }
    }

    /** As the API had them when the pod began here: they stay its own, also while no server answers. */
    private List<ClaimRecord> claims(Pod pod) throws IOException {
        Path folder = paths.pod(pod.getMetadata().getUid());
        List<ClaimRecord> known = ClaimRecord.in(folder);
        if (!known.isEmpty()) {
            return known;
        }
        List<ClaimRecord> claims = new ArrayList<>();
        for (PodResourceClaim reference : pod.getSpec().getResourceClaims()) {
            if (!PodResourceClaims.isUnneeded(pod, reference)) {
                claims.add(record(claim(pod, reference)));
            }
        }
        if (!claims.isEmpty()) {
            // From here on drivers may have something to give back, whatever they answer.
            ClaimRecord.write(folder, claims);
        }
        return claims;
    }

    private static SetupFailed failed(String why) {
        return new SetupFailed(REASON, "Failed to prepare dynamic resources: " + why);
    }

    private ResourceClaim claim(Pod pod, PodResourceClaim reference) {
        ObjectKey key = PodResourceClaims.keyOf(pod, reference)
                .orElseThrow(() ->
                        failed("the ResourceClaim for \"%s\" has not been created yet".formatted(reference.getName())));
        ResourceClaim claim = objects.resourceClaim(key.namespace(), key.name())
                .orElseThrow(() -> failed("resourceclaim \"%s\" not found".formatted(key.name())));
        if (!PodResourceClaims.isAllocated(claim)) {
            throw failed("resourceclaim \"%s\" has no devices yet".formatted(key.name()));
        }
        if (!PodResourceClaims.isReservedFor(pod, claim)) {
            throw failed("resourceclaim \"%s\" is not reserved for this pod".formatted(key.name()));
        }
        return claim;
    }

    private static ClaimRecord record(ResourceClaim claim) {
        Set<String> drivers = new LinkedHashSet<>();
        Optional.ofNullable(claim.getStatus().getAllocation().getDevices())
                .ifPresent(devices -> devices.getResults().stream()
                        .map(DeviceRequestAllocationResult::getDriver)
                        .forEach(drivers::add));
        return new ClaimRecord(
                claim.getMetadata().getNamespace(),
                claim.getMetadata().getName(),
                claim.getMetadata().getUid(),
                List.copyOf(drivers),
                List.of());
    }

    private ClaimRecord prepared(ClaimRecord claim) throws IOException {
        List<PreparedDevice> devices = new ArrayList<>();
        for (String driver : claim.drivers()) {
            devices.addAll(drivers.find(driver).prepare(claim));
        }
        return claim.with(devices);
    }

    private void inTurn(ClaimRecord claim, Act act) throws IOException {
        if (!turns.begin(claim.uid())) {
            throw new IOException(
                    "the devices of claim %s are still being prepared for another pod".formatted(claim.name()));
        }
        try {
            act.run();
        } finally {
            turns.end(claim.uid());
        }
    }

    /**
     * The container with those devices of the pod's claims that it asks for.
     *
     * @throws SetupFailed when they are not there
     */
    public ContainerConfig addTo(ContainerConfig config, Pod pod, Container container) {
        if (container.getResources() == null
                || container.getResources().getClaims().isEmpty()) {
            return config;
        }
        try {
            Set<String> names = new LinkedHashSet<>();
            for (var wanted : container.getResources().getClaims()) {
                String request = Objects.toString(wanted.getRequest(), "");
                devices(pod, wanted.getName()).stream()
                        .filter(device -> device.isFor(request))
                        .forEach(device -> names.addAll(device.names()));
            }
            return files.addTo(config, List.copyOf(names));
        } catch (IOException failure) {
            throw failed(String.valueOf(failure.getMessage()));
        }
    }

    /** @param reference by which the pod's containers name the claim */
    private List<PreparedDevice> devices(Pod pod, String reference) throws IOException {
        Optional<ObjectKey> key = pod.getSpec().getResourceClaims().stream()
                .filter(each -> each.getName().equals(reference))
                .findFirst()
                .flatMap(each -> PodResourceClaims.keyOf(pod, each));
        List<PreparedDevice> devices = new ArrayList<>();
        for (ClaimRecord claim : claims(pod)) {
            if (key.filter(each -> each.name().equals(claim.name())).isPresent()) {
                if (claim.devices().isEmpty()) { // whoever noted it knew the drivers alone
                    inTurn(claim, () -> devices.addAll(prepared(claim).devices()));
                } else {
                    devices.addAll(claim.devices());
                }
            }
        }
        return devices;
    }

    /**
     * Gives back what the pod's claims have on this node, unless another pod here uses it too. Its containers have ended. Safe to
     * repeat.
     *
     * @throws IOException when a driver does not take it back
     */
    public void release(String podUid) throws IOException {
        Path folder = paths.pod(podUid);
        List<ClaimRecord> claims = ClaimRecord.in(folder);
        if (claims.isEmpty()) {
            return;
        }
        ended.add(podUid);
        for (ClaimRecord claim : claims) {
            inTurn(claim, () -> {
                if (!isUsedBeside(podUid, claim)) {
                    for (String driver : claim.drivers()) {
                        drivers.find(driver).unprepare(claim);
                    }
                }
            });
        }
        ClaimRecord.delete(folder);
        ended.remove(podUid);
    }

    private boolean isUsedBeside(String podUid, ClaimRecord claim) throws IOException {
        try (Stream<Path> pods = Files.list(paths.pods())) {
            for (Path other : pods.toList()) {
                String uid = other.getFileName().toString();
                if (!uid.equals(podUid)
                        && !ended.contains(uid)
                        && ClaimRecord.in(other).stream()
                                .anyMatch(each -> each.uid().equals(claim.uid()))) {
                    return true;
                }
            }
            return false;
        }
    }
}
