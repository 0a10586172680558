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

/** Which container has which devices. No device is ever two containers'. Any thread. */
final class DeviceHoldings {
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
    /** The pods that ended during a recall, whose containers its answer may still name. */
    private final Set<String> endedMeanwhile = new HashSet<>();

    /**
     * Takes up what containers have that were there before this agent, once: what was given since then is newer. Pods that end while
     * this is asked for have nothing any more.
     *
     * @param before may take its time; other threads go on meanwhile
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

    /** Those of the usable devices that the container has, which it keeps when it starts again. */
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
     * Gives the container as many devices as it wants: those it has, then the preferred ones, then any.
     *
     * @return empty when too few are free, in which case it keeps what it has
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

    /** Gives back all that the pod has, which has ended. */
    synchronized void release(String podUid) {
        release(podUid, _ -> true);
        if (recalls > 0) {
            endedMeanwhile.add(podUid);
        }
    }

    /** Gives back what the pod's containers of these names have. */
    synchronized void release(String podUid, Predicate<String> containers) {
        held.keySet().removeIf(holder -> holder.podUid().equals(podUid) && containers.test(holder.container()));
    }
}
