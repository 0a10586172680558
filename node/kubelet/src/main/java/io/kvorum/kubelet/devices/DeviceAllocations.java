package io.kvorum.kubelet.devices;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Tracks which devices are allocated to which container. No device is allocated twice. Thread-safe. */
final class DeviceAllocations {
    /** One container's devices of one resource. */
    record Holder(String podUid, String container, String resource) implements Comparable<Holder> {
        private static final Comparator<Holder> ORDER = Comparator.comparing(Holder::podUid)
                .thenComparing(Holder::container)
                .thenComparing(Holder::resource);

        @Override
        public int compareTo(Holder other) {
            return ORDER.compare(this, other);
        }
    }

    private final Map<Holder, List<String>> held = new TreeMap<>();
    private boolean isRecalled;
    private int recalls;
    /**
     * The pods that terminated during {@link #recall}. The allocations that are being restored may still include the containers of these
     * pods.
     */
    private final Set<String> endedMeanwhile = new HashSet<>();

    /**
     * Restores, once, the allocations of containers that predate this kubelet process. Newer allocations take precedence, and pods that
     * terminate meanwhile are skipped.
     *
     * @param before may be slow; other threads are not blocked
     */
    void recall(Supplier<Map<Holder, List<String>>> before) {
        if (!beginRecall()) {
            return;
        }
        Map<Holder, List<String>> found = Map.of();
        boolean isAnswered = false;
        try {
            found = before.get();
            isAnswered = true;
        } finally {
            endRecall(found, isAnswered);
        }
    }

    private synchronized boolean beginRecall() {
        if (!isRecalled) {
            recalls++;
        }
        return !isRecalled;
    }

    private synchronized void endRecall(Map<Holder, List<String>> found, boolean isAnswered) {
        if (isAnswered && !isRecalled) {
            found.forEach((holder, ids) -> {
                if (!endedMeanwhile.contains(holder.podUid())) {
                    held.putIfAbsent(holder, ids);
                }
            });
            isRecalled = true;
        }
        recalls--;
        if (recalls == 0) {
            endedMeanwhile.clear();
        }
    }

    /** The usable devices that the container already has, which it keeps across a restart. */
    synchronized List<String> kept(Holder holder, Set<String> usable, int count) {
        return held.getOrDefault(holder, List.of()).stream()
                .filter(usable::contains)
                .limit(count)
                .toList();
    }

    synchronized Set<String> free(String resource, Set<String> usable) {
        Set<String> free = new TreeSet<>(usable);
        held.forEach((holder, ids) -> {
            if (holder.resource().equals(resource)) {
                ids.forEach(free::remove);
            }
        });
        return free;
    }

    /**
     * Allocates devices to the container: first those that it already has, then the preferred ones, then any others.
     *
     * @return empty if too few devices are free; the container then keeps its current devices
     */
    synchronized Optional<List<String>> take(Holder holder, int count, Set<String> usable, List<String> preferred) {
        List<String> taken = new ArrayList<>(kept(holder, usable, count));
        Set<String> free = free(holder.resource(), usable);
        List<String> choice = new ArrayList<>(preferred);
        choice.addAll(free);
        Set<String> seen = new HashSet<>(taken);
        choice.stream()
                .filter(free::contains)
                .filter(seen::add)
                .limit(Math.max(0, count - taken.size()))
                .forEach(taken::add);
        if (taken.size() < count) {
            return Optional.empty();
        }
        held.put(holder, List.copyOf(taken));
        return Optional.of(taken);
    }

    /** Releases all devices of a terminated pod. */
    synchronized void release(String podUid) {
        release(podUid, _ -> true);
        if (recalls > 0) {
            endedMeanwhile.add(podUid);
        }
    }

    /** Releases the devices of the pod's matching containers. */
    synchronized void release(String podUid, Predicate<String> containers) {
        held.keySet().removeIf(holder -> holder.podUid().equals(podUid) && containers.test(holder.container()));
    }
}
