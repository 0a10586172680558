package io.kvorum.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class UnreadableObjectsTest {
    @AutoClose
    private final Cluster cluster = new Cluster();

    private void damage(String name) {
        Operation put = new Operation.Put(Key.of("/registry/configmaps/default/" + name), Bytes.utf8("{damaged"));
        cluster.store.txn(new Operation.Txn(List.of(), List.of(put), List.of()), null);
    }

    private ObjectList list(long limit) {
        return cluster.registry.list(
                cluster.configMaps, new ListOptions("default", Selection.EVERYTHING, limit, "", "", ""));
    }

    @Test
    void unreadableObjectDoesNotFailTheList() {
        cluster.create(cluster.configMaps, Cluster.configMap("a", "1"));
        damage("b");
        cluster.create(cluster.configMaps, Cluster.configMap("c", "1"));
        damage("d");

        ObjectList all = list(0);
        assertThat(cluster.names(cluster.configMaps, all)).containsExactly("a", "c");
        assertThat(all.unreadable()).containsExactly("default/b", "default/d");
    }

    @Test
    void paginatedListNamesOmittedObjects() {
        cluster.create(cluster.configMaps, Cluster.configMap("a", "1"));
        cluster.create(cluster.configMaps, Cluster.configMap("b", "1"));
        damage("c");

        ListOptions first = new ListOptions("default", Selection.EVERYTHING, 1, "", "", "");
        ObjectList rest = cluster.registry.list(cluster.configMaps, first.page(5, list(1).continuation()));

        assertThat(cluster.names(cluster.configMaps, rest)).containsExactly("b");
        assertThat(rest.unreadable()).containsExactly("default/c");
    }

    @Test
    void anObjectThatBecomesUnreadableIsNotDeletedForWatchers() throws Exception {
        cluster.create(cluster.configMaps, Cluster.configMap("a", "1"));
        ObjectWatch watch = cluster.watch(cluster.configMaps, "0");
        damage("a");
        cluster.create(cluster.configMaps, Cluster.configMap("b", "1"));

        assertThat(cluster.events(cluster.configMaps, watch, 2)).containsExactly("ADDED a", "ADDED b");
    }

    @Test
    void unreadableObjectCanOnlyBeDeleted() {
        damage("a");

        assertThatThrownBy(() -> cluster.get(cluster.configMaps, "a"))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("cannot be read")
                .hasMessageContaining("it can only be deleted");
        assertThatThrownBy(() -> cluster.update(cluster.configMaps, "a", current -> current))
                .hasMessageContaining("cannot be read");
        assertThat(cluster.delete(cluster.configMaps, "a").isGone()).isTrue();
        assertThat(list(0).unreadable()).isEmpty();
        cluster.create(cluster.configMaps, Cluster.configMap("a", "1"));
    }
}
