package io.kvorum.controllers.garbagecollector;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Discovery;
import io.kvorum.client.MetadataWatch;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Watches the metadata of every deletable resource, in the version that discovery currently prefers. Thread-safe. */
final class ResourceWatches implements AutoCloseable {
    private static final Duration REDISCOVER = Duration.ofSeconds(30);
    /** Limits discovery, which thousands of objects whose owner's kind was removed would otherwise trigger repeatedly. */
    private static final Duration BETWEEN_DISCOVERIES = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration FIRST_LISTS = Duration.ofSeconds(30);

    private final KubernetesClient client;
    private final MetadataWatch.Listener listener;
    private final Map<String, MetadataWatch> watches = new ConcurrentHashMap<>();
    /** The actions that wait for the next discovery, by key. */
    private final Map<String, Runnable> waiting = new ConcurrentHashMap<>();

    private final BackgroundTask task = BackgroundTask.named("garbage-collector-discovery")
            .every(REDISCOVER)
            .backoff(RETRY, RETRY)
            .expecting(KubernetesClientException.class)
            .build(this::run);

    private volatile Map<String, ApiResource> resourcesByKind = Map.of();
    private long earliestDiscoveryNanos = System.nanoTime();

    ResourceWatches(KubernetesClient client, MetadataWatch.Listener listener) {
        this.client = client;
        this.listener = listener;
    }

    void start() {
        task.start();
    }

    void rediscover() {
        task.wake();
    }

    /** Runs the action once the resources that are served now have been listed. It is dropped if one with the same key is waiting. */
    void afterDiscovery(String key, Runnable action) {
        waiting.putIfAbsent(key, action);
        rediscover();
    }

    /** Returns the kind's resource in its preferred version. */
    Optional<ApiResource> find(String group, String kind) {
        return Optional.ofNullable(resourcesByKind.get(group + "/" + kind));
    }

    /** Returns the version in which the resource is watched now; empty if discovery has shown that it is no longer served. */
    Optional<ApiResource> current(ApiResource resource) {
        return Optional.ofNullable(watches.get(resource.groupResource())).map(MetadataWatch::resource);
    }

    void cancel() {
        task.cancel();
    }

    @Override
    public void close() {
        cancel();
        watches.values().forEach(MetadataWatch::close);
    }

    private void run() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(earliestDiscoveryNanos - System.nanoTime());
        Map<String, Runnable> due = new HashMap<>(waiting);
        List<MetadataWatch> started;
        try {
            started = follow(new Discovery(client).preferred());
        } finally {
            if (task.isClosed()) {
                close(); // the discovery may have started watches after close()
            }
        }
        earliestDiscoveryNanos = System.nanoTime() + BETWEEN_DISCOVERIES.toNanos();
        long deadline = System.nanoTime() + FIRST_LISTS.toNanos();
        for (MetadataWatch watch : started) {
            watch.awaitListed(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
        }
        due.forEach((key, action) -> {
            if (waiting.remove(key, action)) {
                action.run();
            }
        });
    }

    /** Returns the watches that have begun a list. */
    private List<MetadataWatch> follow(Discovery.Found found) {
        Map<String, ApiResource> byKind = new HashMap<>();
        Set<String> present = new HashSet<>();
        List<MetadataWatch> started = new ArrayList<>();
        for (ApiResource resource : found.resources()) {
            byKind.put(resource.group() + "/" + resource.kind(), resource);
            if (isFollowed(resource)) {
                present.add(resource.groupResource());
                follow(resource).ifPresent(started::add);
            }
        }
        resourcesByKind = byKind;
        watches.forEach((name, watch) -> {
            if (!present.contains(name) && !found.hasFailed(watch.resource().group())) {
                watches.remove(name);
                watch.close();
                // Otherwise, they would block a foreground deletion, and count as owners if the kind returns without
                // them.
                watch.knownUids().forEach(listener::gone);
            }
        });
        return started;
    }

    private Optional<MetadataWatch> follow(ApiResource resource) {
        MetadataWatch watch = watches.get(resource.groupResource());
        if (watch != null) {
            return Optional.of(watch).filter(known -> known.follow(resource));
        }
        var fresh = new MetadataWatch(client, resource, listener);
        watches.put(resource.groupResource(), fresh);
        return Optional.of(fresh.start());
    }

    /** Returns true if the resource is watched. Events are excluded because they are numerous and have no owners or dependents. */
    private static boolean isFollowed(ApiResource resource) {
        return resource.can("delete")
                && resource.can("list")
                && resource.can("watch")
                && !resource.kind().equals("Event");
    }
}
