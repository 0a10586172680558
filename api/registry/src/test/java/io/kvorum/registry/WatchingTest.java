package io.kvorum.registry;

import static io.kvorum.registry.Cluster.configMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.model.LazyTimer;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectList;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

class WatchingTest {
    private static ObjectNode labelled(String name, String label) {
        ObjectNode object = configMap(name, "x");
        object.withObjectProperty("metadata").putObject("labels").put("app", label);
        return object;
    }

    @Test
    void watchWithoutARevisionStartsWithExistingObjects() throws InterruptedException {
        try (Cluster cluster = new Cluster()) {
            cluster.create(cluster.configMaps, configMap("a", "1"));
            ObjectWatch watch = cluster.watch(cluster.configMaps, "");
            cluster.update(cluster.configMaps, "a", current -> configMap("a", "2"));
            cluster.delete(cluster.configMaps, "a");
            assertThat(cluster.events(cluster.configMaps, watch, 3))
                    .containsExactly("ADDED a", "MODIFIED a", "DELETED a");
        }
    }

    @Test
    void aWaitingWatcherOfOneNodeIsNotAffectedByMoreChangesThanTheHistoryHolds() throws Exception {
        try (Cluster cluster = new Cluster(Cluster.withRing(20_000))) {
            Selection ofNode = Selection.parse(
                    cluster.registry.format(cluster.pods).kind().selectableFields(), "", "spec.nodeName=a");
            ObjectWatch watch = cluster.watch(cluster.pods, "", ofNode);
            FutureTask<List<WatchEvent>> events = new FutureTask<>(() -> watch.next(Duration.ofSeconds(30)));
            Thread watcher = Thread.ofPlatform().start(events);
            while (watcher.isAlive() && !(LockSupport.getBlocker(watcher) instanceof LazyTimer)) {
                Thread.onSpinWait();
            }

            for (int i = 0; i <= 100; i++) {
                ObjectNode pod = Cluster.pod("pod-" + i);
                pod.withObjectProperty("spec").put("nodeName", i < 100 ? "b" : "a");
                cluster.create(cluster.pods, pod);
            }

            assertThat(events.get())
                    .extracting(event -> event.object().key().toString())
                    .containsExactly("/registry/pods/default/pod-100");
        }
    }

    @Test
    void aReadNeverReturnsAnOlderValueFromTheCache(@TempDir Path directory) {
        try (Cluster cluster = Cluster.onDisk(directory)) {
            cluster.registry.list(cluster.configMaps, ListOptions.ALL);
            cluster.create(cluster.configMaps, configMap("a", "0"));
            for (int i = 1; i < 200; i++) {
                String value = Integer.toString(i);
                cluster.update(cluster.configMaps, "a", current -> configMap("a", value));
                StoredObject read = cluster.registry
                        .get(cluster.path(cluster.configMaps, "a"), "0")
                        .object();
                assertThat(cluster.registry
                                .tree(cluster.configMaps, read)
                                .at("/data/value")
                                .asString())
                        .isEqualTo(value);
            }
        }
    }

    @Test
    void watchFromARevisionReturnsLaterChanges() throws InterruptedException {
        try (Cluster cluster = new Cluster()) {
            cluster.registry.list(cluster.configMaps, ListOptions.ALL);
            ObjectNode first = cluster.create(cluster.configMaps, configMap("a", "1"));
            cluster.create(cluster.configMaps, configMap("b", "1"));
            ObjectWatch watch = cluster.watch(
                    cluster.configMaps, first.at("/metadata/resourceVersion").stringValue());
            assertThat(cluster.events(cluster.configMaps, watch, 1)).containsExactly("ADDED b");
        }
    }

    @Test
    void aDeletionShowsTheLastStateAtTheRevisionOfTheDeletion() throws InterruptedException {
        try (Cluster cluster = new Cluster()) {
            ObjectWatch watch = cluster.watch(cluster.configMaps, "");
            cluster.create(cluster.configMaps, configMap("a", "1"));
            cluster.delete(cluster.configMaps, "a");
            List<WatchEvent> events = new java.util.ArrayList<>();
            while (events.size() < 2) {
                events.addAll(watch.next(Duration.ofSeconds(5)));
            }
            ObjectNode last =
                    cluster.registry.tree(cluster.configMaps, events.getLast().object());
            assertThat(last.at("/data/value").stringValue()).isEqualTo("1");
            assertThat(last.at("/metadata/resourceVersion").stringValue())
                    .isEqualTo(cluster.store.status().revision().toString());
        }
    }

    @Test
    void objectThatStartsOrStopsMatchingCausesAnAddedOrDeletedEvent() throws InterruptedException {
        try (Cluster cluster = new Cluster()) {
            ObjectWatch watch = cluster.watch(cluster.configMaps, "", cluster.labelled(cluster.configMaps, "app=web"));
            cluster.create(cluster.configMaps, labelled("a", "db"));
            cluster.update(cluster.configMaps, "a", current -> labelled("a", "web"));
            cluster.update(cluster.configMaps, "a", current -> {
                current.putObject("data").put("more", "1");
                return current;
            });
            cluster.update(cluster.configMaps, "a", current -> labelled("a", "db"));
            cluster.delete(cluster.configMaps, "a");
            cluster.create(cluster.configMaps, labelled("b", "web"));
            assertThat(cluster.events(cluster.configMaps, watch, 4))
                    .containsExactly("ADDED a", "MODIFIED a", "DELETED a", "ADDED b");
        }
    }

    @Test
    void laggingWatcherMustRelist() {
        try (Cluster cluster = new Cluster(Cluster.withRing(2000))) {
            ObjectNode first = cluster.create(cluster.configMaps, configMap("first", "x"));
            ObjectWatch slow = cluster.watch(cluster.configMaps, "");
            for (int i = 0; i < 50; i++) {
                cluster.create(cluster.configMaps, configMap("c" + i, "x"));
            }
            cluster.registry.list(cluster.configMaps, ListOptions.ALL);
            assertThatThrownBy(() -> slow.next(Duration.ZERO)).isInstanceOfSatisfying(ApiException.class, gone -> {
                assertThat(gone.status().code()).isEqualTo(410);
                assertThat(gone.status().reason()).isEqualTo("Expired");
            });
            String old = first.at("/metadata/resourceVersion").stringValue();
            assertThatThrownBy(() -> cluster.watch(cluster.configMaps, old))
                    .hasMessageContaining("too old resource version: " + old);
        }
    }

    @Test
    void longestHistoryShrinksWhenOverBudget() throws InterruptedException {
        try (Cluster cluster = new Cluster(Cluster.withRings(Long.MAX_VALUE, 20_000))) {
            cluster.registry.list(cluster.configMaps, ListOptions.ALL);
            cluster.registry.list(cluster.pods, ListOptions.ALL);
            ObjectNode before = cluster.create(cluster.configMaps, configMap("before", "x"));
            String old = before.at("/metadata/resourceVersion").stringValue();
            cluster.create(cluster.pods, Cluster.pod("quiet"));
            for (int i = 0; i < 200; i++) {
                cluster.create(cluster.configMaps, configMap("c" + i, "x"));
            }
            cluster.registry.list(cluster.configMaps, ListOptions.ALL);

            assertThatThrownBy(() -> cluster.watch(cluster.configMaps, old)).hasMessageContaining("too old");
            assertThat(cluster.events(cluster.pods, cluster.watch(cluster.pods, old), 1))
                    .containsExactly("ADDED quiet");
        }
    }

    @Test
    void idleWatcherTracksItsRevision() throws InterruptedException {
        try (Cluster cluster = new Cluster()) {
            ObjectWatch watch = cluster.watch(cluster.configMaps, "");
            cluster.create(cluster.pods, Cluster.pod("p"));
            long deadline = System.nanoTime() + Duration.ofSeconds(5).toNanos();
            while (!watch.delivered().equals(cluster.store.status().revision()) && System.nanoTime() < deadline) {
                assertThat(watch.next(Duration.ofMillis(20))).isEmpty();
            }
            assertThat(watch.delivered()).isEqualTo(cluster.store.status().revision());
        }
    }

    @Test
    void replayedWatchEqualsAList() throws InterruptedException {
        for (long seed = 1; seed <= 20; seed++) {
            try (Cluster cluster = new Cluster()) {
                follow(cluster, new Random(seed), "seed " + seed);
            }
        }
    }

    @Test
    void replayedWatchEqualsAListWithTheOnDiskStore(@TempDir Path folder) throws InterruptedException {
        for (long seed = 1; seed <= 3; seed++) {
            try (Cluster cluster = Cluster.onDisk(folder.resolve("seed-" + seed))) {
                follow(cluster, new Random(seed), "seed " + seed);
            }
        }
    }

    /** Random writes against a plain map; a follower joins somewhere in the middle. */
    private static void follow(Cluster cluster, Random random, String seed) throws InterruptedException {
        Map<String, String> model = new TreeMap<>();
        Map<String, String> followed = new TreeMap<>();
        int joinsAt = random.nextInt(100);
        ObjectWatch watch = null;
        for (int i = 0; i < 150; i++) {
            if (i == joinsAt) {
                watch = cluster.watch(cluster.configMaps, "");
                watch.initialEvents().forEach(event -> follow(cluster, followed, event));
            }
            change(cluster, random, model);
        }
        ObjectList list = cluster.registry.list(cluster.configMaps, ListOptions.ALL);
        Map<String, String> listed = new TreeMap<>();
        list.items().forEach(item -> {
            ObjectNode tree = cluster.registry.tree(cluster.configMaps, item);
            listed.put(
                    tree.at("/metadata/name").stringValue(),
                    tree.at("/data/value").stringValue());
        });
        assertThat(listed).as(seed).isEqualTo(model);
        ObjectList exact = cluster.registry.list(
                cluster.configMaps, ListOptions.ALL.at(list.revision().toString(), "Exact"));
        assertThat(cluster.names(cluster.configMaps, exact))
                .as(seed)
                .isEqualTo(cluster.names(cluster.configMaps, list));
        while (watch.delivered().isBefore(list.revision())) {
            watch.next(Duration.ofSeconds(1)).forEach(event -> follow(cluster, followed, event));
        }
        assertThat(followed).as(seed).isEqualTo(model);
    }

    private static void change(Cluster cluster, Random random, Map<String, String> model) {
        String name = "c" + random.nextInt(12);
        String value = "v" + random.nextInt(1000);
        if (!model.containsKey(name)) {
            cluster.create(cluster.configMaps, configMap(name, value));
            model.put(name, value);
        } else if (random.nextInt(3) == 0) {
            cluster.delete(cluster.configMaps, name);
            model.remove(name);
        } else {
            cluster.update(cluster.configMaps, name, current -> configMap(name, value));
            model.put(name, value);
        }
    }

    private static void follow(Cluster cluster, Map<String, String> followed, WatchEvent event) {
        ObjectNode tree = cluster.registry.tree(cluster.configMaps, event.object());
        String name = tree.at("/metadata/name").stringValue();
        switch (event.type()) {
            case ADDED ->
                assertThat(followed.put(name, tree.at("/data/value").stringValue()))
                        .as("added once")
                        .isNull();
            case MODIFIED ->
                assertThat(followed.put(name, tree.at("/data/value").stringValue()))
                        .as("added before")
                        .isNotNull();
            case DELETED -> followed.remove(name);
        }
    }
}
