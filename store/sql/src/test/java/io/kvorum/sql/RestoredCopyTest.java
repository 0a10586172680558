package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Revision;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.table.SeenChange;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server that restarts after its database was replaced by an older copy. */
class RestoredCopyTest implements StoreCalls {
    @TempDir
    Path directory;

    private SqlStore store;

    @Override
    public SqlStore store() {
        return store;
    }

    @BeforeEach
    void open() {
        store = SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void restart() {
        close();
        open();
    }

    @Test
    void newRevisionsAreHigherThanAnyThatClientsHaveSeen() throws Exception {
        Path file = Datastore.defaultIn(directory).file();
        put("a", "kept");
        store.close();
        Path copy = Files.copy(file, directory.resolve("copy"));
        open();
        Revision lost = put("a", "lost");
        SeenChange seen = store.lastSeen().orElseThrow();
        store.close();
        Files.copy(copy, file, StandardCopyOption.REPLACE_EXISTING);
        open();
        put("b", "written before anybody noticed");

        store.goOnBehind(SeenChange.parse(seen.toString()).orElseThrow());

        assertThat(get("a")).contains("kept");
        assertThatThrownBy(() -> watch("a", lost.value())).isInstanceOf(StoreException.Compacted.class);
        Revision next = put("a", "new");
        assertThat(lost.isBefore(next)).isTrue();
        restart();
        assertThat(get("a", next)).contains("new");
        assertThat(put("a", "newer")).isEqualTo(next.next());
    }

    @Test
    void databaseThatContainsAllSeenChangesIsUnchanged() {
        Revision newest = put("a", "1");
        SeenChange seen = store.lastSeen().orElseThrow();
        restart();

        store.goOnBehind(seen);

        assertThat(store.status().revision()).isEqualTo(newest);
    }
}
