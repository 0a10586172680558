package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.model.IpFamily;
import io.kvorum.network.LocalPods;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The addresses of this node's starting pods, which the node knows before the API server does. Thread-safe. */
final class StartingPods {
    /**
     * A starting pod.
     *
     * @param isSelected true if a policy selected it when it was added
     * @param inForce opens once its rules are loaded
     */
    record Starting(String uid, PolicyPod pod, boolean isSelected, CountDownLatch inForce) {
        private boolean has(String address) {
            return pod.address().equals(address);
        }
    }

    private final Map<String, Starting> byUid = new ConcurrentHashMap<>();

    /** Returns the existing entry if nothing changed. Removes the address from the pod that had it before. */
    Starting add(String uid, PolicyPod pod, boolean isSelected) {
        byUid.values().removeIf(each -> each.has(pod.address()) && !each.uid().equals(uid));
        return byUid.compute(
                uid,
                (same, known) -> known != null && known.has(pod.address()) && known.isSelected() == isSelected
                        ? known
                        : new Starting(uid, pod, isSelected, new CountDownLatch(1)));
    }

    void forget(String uid) {
        byUid.remove(uid);
    }

    List<Starting> all() {
        return List.copyOf(byUid.values());
    }

    /**
     * Returns all pods that have an address. Entries in {@code starting} take precedence over the pods from the API server, because
     * after a reboot the API server still shows addresses that other pods may have by now.
     *
     * @param actual finds the state of a pod of this node, which an earlier process may have started
     */
    static List<PolicyPod> merge(
            IpFamily family,
            List<Pod> listed,
            List<Starting> starting,
            Function<Pod, Optional<LocalPods.State>> actual) {
        Map<String, Pod> others = new LinkedHashMap<>();
        listed.forEach(pod -> others.put(pod.getMetadata().getUid(), pod));
        List<PolicyPod> all = new ArrayList<>();
        for (Starting own : starting) {
            Pod pod = others.remove(own.uid());
            Optional<PolicyPod> seen = pod == null
                    ? Optional.of(own.pod())
                    : PolicyPod.of(pod, own.pod().address());
            seen.ifPresent(all::add);
        }
        Set<String> taken = all.stream().map(PolicyPod::address).collect(Collectors.toSet());
        others.values().stream()
                .flatMap(pod -> actual
                        .apply(pod)
                        .map(state -> state.address().flatMap(address -> PolicyPod.of(pod, address)))
                        .orElseGet(() -> PolicyPod.of(pod, family))
                        .stream())
                .filter(pod -> !taken.contains(pod.address()))
                .forEach(all::add);
        return all;
    }
}
