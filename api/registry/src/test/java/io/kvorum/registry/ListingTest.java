package io.kvorum.registry;

import static io.kvorum.registry.Cluster.configMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ListingTest {
    @AutoClose
    private final Cluster cluster = new Cluster();

    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            cluster.create(cluster.configMaps, configMap("c%03d".formatted(i), "x"));
        }
    }

    @Test
    void aListSeesEveryWriteBeforeIt() {
        for (int i = 0; i < 20; i++) {
            cluster.create(cluster.configMaps, configMap("c" + i, "x"));
            assertThat(cluster.registry
                            .list(cluster.configMaps, ListOptions.ALL)
                            .items())
                    .hasSize(i + 1);
        }
    }

    @Test
    void listCoversOneNamespaceOrAll() {
        fill(2);
        cluster.registry.create(cluster.configMaps, "other", configMap("z", "x"), WriteOptions.PLAIN);
        assertThat(cluster.names(cluster.configMaps, cluster.registry.list(cluster.configMaps, ListOptions.ALL)))
                .containsExactly("c000", "c001", "z");
        assertThat(cluster.names(
                        cluster.configMaps, cluster.registry.list(cluster.configMaps, ListOptions.ALL.in("other"))))
                .containsExactly("z");
    }

    @Test
    void allPagesUseTheRevisionOfTheFirstPage() {
        fill(10);
        ObjectList first = cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(4, ""));
        assertThat(first.remaining()).isEqualTo(6);
        cluster.create(cluster.configMaps, configMap("c0045", "late"));
        cluster.delete(cluster.configMaps, "c007");
        List<String> names = new ArrayList<>(cluster.names(cluster.configMaps, first));
        String token = first.continuation();
        while (!token.isEmpty()) {
            ObjectList page = cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(4, token));
            assertThat(page.revision()).isEqualTo(first.revision());
            names.addAll(cluster.names(cluster.configMaps, page));
            token = page.continuation();
        }
        assertThat(names)
                .containsExactly("c000", "c001", "c002", "c003", "c004", "c005", "c006", "c007", "c008", "c009");
    }

    @Test
    void listsOfTheSameObjectsKeepTheirOwnRevisions() {
        fill(4);
        List<ObjectList> firstPages = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            cluster.create(cluster.services, ServicesTest.service("s" + i, ""));
            firstPages.add(cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(2, "")));
        }
        cluster.delete(cluster.configMaps, "c003");

        for (ObjectList first : firstPages) {
            ObjectList last = cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(2, first.continuation()));
            assertThat(last.revision()).isEqualTo(first.revision());
            assertThat(cluster.names(cluster.configMaps, last)).containsExactly("c002", "c003");
        }
    }

    @Test
    void compactedPageReturnsGoneWithAContinueToken() {
        fill(4);
        ObjectList first = cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(2, ""));
        cluster.create(cluster.configMaps, configMap("z", "x"));
        cluster.store.compact(cluster.store.status().revision());
        assertThatThrownBy(
                        () -> cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(2, first.continuation())))
                .isInstanceOfSatisfying(ApiException.class, gone -> {
                    assertThat(gone.status().code()).isEqualTo(410);
                    String token = gone.status().continuation();
                    assertThat(cluster.names(
                                    cluster.configMaps,
                                    cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(0, token))))
                            .containsExactly("c002", "c003", "z");
                });
    }

    @Test
    void aMalformedTokenIsABadRequest() {
        assertThatThrownBy(() -> cluster.registry.list(cluster.configMaps, ListOptions.ALL.page(2, "nonsense")))
                .hasMessageContaining("continue key is not valid");
    }

    @Test
    void exactListReturnsAnEarlierRevision() {
        fill(3);
        String then = cluster.store.status().revision().toString();
        fill1("later");
        assertThat(cluster.registry
                        .list(cluster.configMaps, ListOptions.ALL.at(then, "Exact"))
                        .items())
                .hasSize(3);
        assertThat(cluster.registry
                        .list(cluster.configMaps, ListOptions.ALL.at(then, "NotOlderThan"))
                        .items())
                .hasSize(4);
    }

    private void fill1(String name) {
        cluster.create(cluster.configMaps, configMap(name, "x"));
    }

    @Test
    void futureRevisionGetsARetryableError() {
        fill(1);
        assertThatThrownBy(() -> cluster.registry.list(cluster.configMaps, ListOptions.ALL.at("999", "NotOlderThan")))
                .isInstanceOfSatisfying(ApiException.class, failure -> {
                    assertThat(failure.status().code()).isEqualTo(504);
                    assertThat(failure.status().message()).startsWith("Too large resource version: 999, current: ");
                });
    }

    @Test
    void resourceVersionMatchRequiresAResourceVersion() {
        assertThatThrownBy(() -> cluster.registry.list(cluster.configMaps, ListOptions.ALL.at("", "Exact")))
                .hasMessageContaining("resourceVersionMatch is forbidden unless resourceVersion is provided");
    }

    @Test
    void consistentListWaitsForALaggingCacheLongerThanForAFutureRevision() throws Exception {
        cluster.memory().holdWatches(true);
        fill(1);
        var list = CompletableFuture.supplyAsync(
                () -> cluster.registry.list(cluster.configMaps, ListOptions.ALL), Thread::startVirtualThread);

        assertThatThrownBy(() -> list.get(4, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        cluster.memory().holdWatches(false);

        assertThat(list.get().items()).hasSize(1);
    }
}
