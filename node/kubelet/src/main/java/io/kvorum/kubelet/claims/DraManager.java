package io.kvorum.kubelet.claims;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodResourceClaims;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.VolumeLock;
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
 * Prepares the devices of pods' resource claims through their DRA drivers, assigns them to containers, and unprepares them. Thread-safe,
 * with one thread per pod at a time.
 */
public final class DraManager {
    private static final String REASON = "FailedPrepareDynamicResources";
    private static final Duration LONGEST_TURN = Duration.ofMinutes(2);

    /** An operation that runs under a claim's lock. */
    @FunctionalInterface
    private interface Act {
        void run() throws IOException;
    }

    private final NodePaths paths;
    private final ClusterObjects objects;
    private final DraDrivers drivers;
    private final CdiFiles files;
    private final VolumeLock turns = new VolumeLock(LONGEST_TURN);
    /**
     * The terminated pods. Without this set, two pods that terminate together would each expect the other to unprepare their shared
     * claim.
     */
    private final Set<String> ended = ConcurrentHashMap.newKeySet();

    /** @param cdiDirectories the CDI spec directories, in ascending order of priority */
    public DraManager(NodePaths paths, ClusterObjects objects, DraDrivers drivers, List<Path> cdiDirectories) {
        this.paths = paths;
        this.objects = objects;
        this.drivers = drivers;
        this.files = new CdiFiles(cdiDirectories);
    }

    /**
     * Prepares the devices of the pod's claims. Call it before creating the pod's sandbox, whose network may need the devices.
     * Idempotent.
     *
     * @throws SetupFailed if a claim has no devices for this pod, or a driver fails to prepare them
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
                // Lets the containers restart with their devices even while the drivers are down.
                ClaimRecord.write(paths.pod(pod.getMetadata().getUid()), ready);
            }
        } catch (IOException failure) {
            throw failed(String.valueOf(failure.getMessage()));
        }
    }

    /** The claims as they were when the pod started, so that they stay available without the API server. */
    private List<ClaimRecord> claims(Pod pod) throws IOException {
        Path directory = paths.pod(pod.getMetadata().getUid());
        List<ClaimRecord> known = ClaimRecord.in(directory);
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
            // From here on the claims must be unprepared later, even if a driver returns an error.
            ClaimRecord.write(directory, claims);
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
     * Adds the claimed devices that the container requests.
     *
     * @throws SetupFailed if they are not available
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

    /** @param reference the name by which the pod's containers refer to the claim */
    private List<PreparedDevice> devices(Pod pod, String reference) throws IOException {
        Optional<ObjectKey> key = pod.getSpec().getResourceClaims().stream()
                .filter(each -> each.getName().equals(reference))
                .findFirst()
                .flatMap(each -> PodResourceClaims.keyOf(pod, each));
        List<PreparedDevice> devices = new ArrayList<>();
        for (ClaimRecord claim : claims(pod)) {
            if (key.filter(each -> each.name().equals(claim.name())).isPresent()) {
                if (claim.devices().isEmpty()) { // The record lists only the drivers.
                    inTurn(claim, () -> devices.addAll(prepared(claim).devices()));
                } else {
                    devices.addAll(claim.devices());
                }
            }
        }
        return devices;
    }

    /**
     * Unprepares the claims of a terminated pod, unless another pod on this node uses them. Idempotent.
     *
     * @throws IOException if a driver fails to unprepare a claim
     */
    public void release(String podUid) throws IOException {
        Path directory = paths.pod(podUid);
        List<ClaimRecord> claims = ClaimRecord.in(directory);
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
        ClaimRecord.delete(directory);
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
