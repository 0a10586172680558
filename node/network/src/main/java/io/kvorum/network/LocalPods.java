package io.kvorum.network;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The actual addresses and readiness of this node's pods, from the kubelet. The API server learns them later, and not at all without a quorum. The addresses are those of one IP family; updates also reach the view of the other family. Thread-safe.
 */
public final class LocalPods {
    /** Clients stop using the address of a deleted pod within seconds, so only the latest ones matter. */
    private static final int MAX_RELEASED = 32;

    /**
     * The state of one pod.
     *
     * @param address empty while the pod has no sandbox
     * @param lastAddress the address at which clients expect the pod, which outlives the sandbox
     * @param storedAddress the address in the status that the API server stores
     */
    public record State(
            Optional<String> address, boolean isReady, Optional<String> lastAddress, Optional<String> storedAddress) {
        static final State NOT_RUNNING = new State(Optional.empty(), false, Optional.empty(), Optional.empty());
    }

    private final Map<String, State> byUid = new HashMap<>();
    /** The API server knows a static pod by the UID of its mirror pod, so it is found by name. */
    private final Map<ObjectKey, String> staticUids = new HashMap<>();

    private final SequencedSet<String> released = new LinkedHashSet<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isReported = new AtomicBoolean();
    /** By UID. Pods stay after {@link #markReported}, because the EndpointSlices follow their statuses with a delay. */
    private final Map<String, Pod> unreported = new TreeMap<>();

    /** By UID. A pod's ports never change, so an entry changes only together with the pod's state. */
    private final Map<String, List<HostPort>> hostPorts = new TreeMap<>();

    private boolean startedWithoutPods;
    private volatile Optional<IpNetwork> podCidr = Optional.empty();

    private final IpFamily family;
    private final Optional<LocalPods> secondary;

    /** @param families the node's families, the primary one first */
    public LocalPods(List<IpFamily> families) {
        this.family = families.getFirst();
        this.secondary = families.stream().skip(1).findFirst().map(other -> new LocalPods(List.of(other)));
    }

    /** Returns the view of each family, starting with this one. */
    public List<LocalPods> views() {
        return Stream.concat(Stream.of(this), secondary.stream()).toList();
    }

    /** @param wanted one of the node's families */
    public LocalPods in(IpFamily wanted) {
        return wanted == family ? this : secondary.orElseThrow();
    }

    public IpFamily family() {
        return family;
    }

    /** Signals that no pod ran when this process started, so a pod that the kubelet has not examined is not running. */
    public synchronized void markStartedWithoutPods() {
        startedWithoutPods = true;
        secondary.ifPresent(LocalPods::markStartedWithoutPods);
    }

    void setPodCidr(IpNetwork cidr) {
        podCidr = Optional.of(cidr);
    }

    /** Empty until the bridge is configured, and with another CNI plugin. */
    public Optional<IpNetwork> podCidr() {
        return podCidr;
    }

    /** @param listener called after each change; must not block */
    public void onChange(Runnable listener) {
        listeners.add(listener);
        secondary.ifPresent(view -> view.onChange(listener));
    }

    /**
     * Records the status that the kubelet has computed, whether or not it can be written.
     *
     * @param pod has the status that the API server stores
     */
    public void update(Pod pod, PodStatus actual) {
        secondary.ifPresent(view -> view.update(pod, actual));
        if (store(pod, actual)) {
            listeners.forEach(Runnable::run);
        }
    }

    private synchronized boolean store(Pod pod, PodStatus actual) {
        String uid = pod.getMetadata().getUid();
        if (isStatic(pod)) {
            staticUids.put(ObjectKey.of(pod), uid);
        }

        notifyAll();
        State before = byUid.getOrDefault(uid, State.NOT_RUNNING);
        Pod current = new Pod();
        current.setStatus(actual);
        Optional<String> address = address(actual);
        State after = PodState.isFinished(current)
                ? State.NOT_RUNNING
                : new State(
                        address,
                        address.isPresent() && PodState.isReady(current),
                        address.or(before::lastAddress).or(() -> address(pod.getStatus())),
                        address(pod.getStatus()));
        if (!before.lastAddress().equals(after.lastAddress())) {
            before.lastAddress().ifPresent(this::release);
        }
        hostPorts.put(uid, after.address().map(each -> HostPort.of(pod, each)).orElse(List.of()));
        boolean isUnreported = unreported.containsKey(uid)
                || (!isReported()
                        && address.isPresent()
                        && after.storedAddress().isEmpty());
        Pod previous = isUnreported ? unreported.put(uid, pod) : null;
        return !after.equals(byUid.put(uid, after))
                || (previous != null && !previous.getMetadata().equals(pod.getMetadata()));
    }

    static boolean isStatic(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return annotations != null && "file".equals(annotations.get("kubernetes.io/config.source"));
    }

    private Optional<String> address(@Nullable PodStatus status) {
        return Stream.ofNullable(status)
                .flatMap(each -> Stream.concat(
                        Stream.ofNullable(each.getPodIP()),
                        each.getPodIPs().stream().map(PodIP::getIp)))
                .flatMap(text -> RuleValues.address(text).stream())
                .filter(family::includes)
                .findFirst();
    }

    private void release(String address) {
        released.addLast(address);
        if (released.size() > MAX_RELEASED) {
            released.removeFirst();
        }
    }

    /** Signals that the pod was removed from this node. */
    public void remove(String uid) {
        secondary.ifPresent(view -> view.remove(uid));
        synchronized (this) {
            staticUids.values().remove(uid);
            unreported.remove(uid);
            hostPorts.remove(uid);
            Optional.ofNullable(byUid.remove(uid)).flatMap(State::lastAddress).ifPresent(this::release);
        }
        listeners.forEach(Runnable::run);
    }

    /** Signals that the API server no longer shows any pod of this node as ready because of a status from an earlier process. */
    public void markReported() {
        secondary.ifPresent(LocalPods::markReported);
        if (!isReported.getAndSet(true)) {
            synchronized (this) {
                notifyAll();
            }
            listeners.forEach(Runnable::run);
        }
    }

    public boolean isReported() {
        return isReported.get();
    }

    /** Returns true while a pod that should run is not ready, or the pods have not been examined. */
    public synchronized boolean hasStartingPods() {
        return byUid.values().stream().anyMatch(state -> state.lastAddress().isPresent() && !state.isReady())
                || (!isReported() && byUid.values().stream().noneMatch(State::isReady));
    }

    /** Returns the state of a pod; empty if it is not known yet. */
    public synchronized Optional<State> find(ObjectKey name, String uid) {
        return Optional.ofNullable(byUid.get(uid))
                .or(() -> Optional.ofNullable(staticUids.get(name)).map(byUid::get))
                .or(() -> Optional.of(State.NOT_RUNNING).filter(_ -> startedWithoutPods && !isReported()));
    }

    public Optional<State> find(Pod pod) {
        return find(ObjectKey.of(pod), pod.getMetadata().getUid());
    }

    /**
     * Waits until the state of these pods is known or the stored statuses are current.
     *
     * @return false if, after the timeout, a pod may have an address that neither the kubelet nor its stored status shows
     */
    public synchronized boolean awaitKnown(List<Pod> pods, Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (!isReported()
                && pods.stream().anyMatch(pod -> find(pod).isEmpty())
                && endNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
        return isReported()
                || pods.stream()
                        .allMatch(pod -> find(pod).isPresent()
                                || address(pod.getStatus()).isPresent());
    }

    /** Returns the pods that the EndpointSlices may lack, because they had no stored address when the node started them. */
    synchronized List<Pod> unreported() {
        return List.copyOf(unreported.values());
    }

    /** Returns the host ports of the running pods; none with another CNI plugin, which implements them itself. */
    public synchronized List<HostPort> hostPorts() {
        return podCidr.isEmpty()
                ? List.of()
                : hostPorts.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the addresses that pods have now. */
    public synchronized Set<String> addresses() {
        return byUid.values().stream()
                .flatMap(state -> state.address().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the addresses that clients may still use although no sandbox has them. */
    public synchronized NavigableSet<String> vacantAddresses() {
        NavigableSet<String> vacant = new TreeSet<>(released);
        byUid.values().forEach(state -> state.lastAddress().ifPresent(vacant::add));
        vacant.removeAll(addresses());
        return vacant;
    }

    /** Returns the addresses in the pod CIDR at which a client would reach no pod, or another pod than the API server shows. */
    public synchronized List<String> staleAddresses() {
        NavigableSet<String> stale = vacantAddresses();
        byUid.values().forEach(state -> state.storedAddress().ifPresent(stale::add));
        byUid.values().stream()
                .filter(state -> state.address().equals(state.storedAddress()))
                .forEach(state -> state.address().ifPresent(stale::remove));
        return stale.stream()
                .filter(address -> podCidr.flatMap(
                                cidr -> IpNetwork.address(address).filter(cidr::contains))
                        .isPresent())
                .toList();
    }
}
