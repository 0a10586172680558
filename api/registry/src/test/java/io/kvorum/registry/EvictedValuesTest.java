package io.kvorum.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.registry.cache.CacheBudget;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.store.Store;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** A registry whose cache holds no value at all must answer as one that holds all. */
class EvictedValuesTest {
    @TempDir
    Path directory;

    private Cluster cluster;

    @BeforeEach
    void start() {
        Store store = EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system());
        cluster = new Cluster(store, Cluster.withCache(new CacheBudget(1 << 20, 1 << 20, 0)));
        cluster.registry.list(cluster.configMaps, ListOptions.ALL);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void create(String name, String label, String value) {
        ObjectNode object = Cluster.configMap(name, value);
        object.withObjectProperty("metadata").putObject("labels").put("app", label);
        cluster.create(cluster.configMaps, object);
    }

    private void set(String name, String label, String value) {
        cluster.update(cluster.configMaps, name, object -> {
            object.withObjectProperty("metadata").putObject("labels").put("app", label);
            object.putObject("data").put("value", value);
            return object;
        });
    }

    private List<String> values(ObjectList list) {
        return list.items().stream()
                .map(item -> cluster.registry
                        .tree(cluster.configMaps, item)
                        .at("/data/value")
                        .asString())
                .toList();
    }

    @Test
    void listsAndPagesMatchAModel() {
        var random = new Random(3);
        Map<String, List<String>> model = new TreeMap<>();
        for (int step = 0; step < 300; step++) {
            String name = "n" + random.nextInt(40);
            List<String> state = List.of("l" + random.nextInt(2), "v" + step);
            if (!model.containsKey(name)) {
                create(name, state.getFirst(), state.getLast());
                model.put(name, state);
            } else if (random.nextInt(3) > 0) {
                set(name, state.getFirst(), state.getLast());
                model.put(name, state);
            } else {
                cluster.delete(cluster.configMaps, name);
                model.remove(name);
            }
            String label = "l" + random.nextInt(2);
            assertThat(allPages(cluster.labelled(cluster.configMaps, "app=" + label), random.nextInt(8)))
                    .as("step %d", step)
                    .isEqualTo(model.values().stream()
                            .filter(each -> each.getFirst().equals(label))
                            .map(List::getLast)
                            .toList());
        }
        assertThat(cluster.registry.cachedBytes()).isZero();
    }

    private List<String> allPages(Selection selection, int limit) {
        List<String> values = new ArrayList<>();
        String token = "";
        do {
            ObjectList page = cluster.registry.list(
                    cluster.configMaps, ListOptions.ALL.selecting(selection).page(limit, token));
            values.addAll(values(page));
            token = page.continuation();
        } while (!token.isEmpty());
        return values;
    }

    @Test
    void listKeepsItsRevisionWhileObjectsChange() {
        create("a", "x", "old");
        ObjectList list = cluster.registry.list(cluster.configMaps, ListOptions.ALL);

        set("a", "x", "new");

        assertThat(values(list)).containsExactly("old");
    }

    @Test
    void compactionFailsOnlyAListWhoseValuesAreEvicted() {
        create("a", "x", "kept");
        create("b", "y", "old");
        ObjectList unchanged = cluster.registry.list(
                cluster.configMaps, ListOptions.ALL.selecting(cluster.labelled(cluster.configMaps, "app=x")));
        ObjectList all = cluster.registry.list(cluster.configMaps, ListOptions.ALL);

        set("b", "y", "new");
        cluster.store.compact(cluster.store.readBarrier());

        assertThat(values(unchanged)).containsExactly("kept");
        assertThatThrownBy(() -> values(all))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.status().code()).isEqualTo(410));
    }

    @Test
    void watchGetsThePreviousValueOfAnObjectThatStopsMatchingItsSelector() throws InterruptedException {
        create("a", "x", "first");
        ObjectWatch watch = cluster.watch(cluster.configMaps, "", cluster.labelled(cluster.configMaps, "app=x"));
        assertThat(watch.initialEvents().getFirst().object().value().utf8()).contains("first");

        set("a", "y", "second");
        WatchEvent event = watch.next(Duration.ofSeconds(10)).getFirst();

        assertThat(event.type()).isEqualTo(WatchEvent.Type.DELETED);
        assertThat(event.object().value().utf8()).contains("first");
    }

    @Test
    void largeObjectsDoNotDisplaceTheHistoryAndEndAPageEarly() throws InterruptedException {
        ObjectWatch watch = cluster.watch(cluster.configMaps, "");
        for (int i = 10; i < 40; i++) {
            create("n" + i, "x", "x".repeat(1_000_000));
        }

        ObjectList page = cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(500, ""));

        assertThat(cluster.events(cluster.configMaps, watch, 30)).hasSize(30);
        assertThat(page.items().size()).isEqualTo(17);
        assertThat(page.remaining()).isEqualTo(13);
    }
}
