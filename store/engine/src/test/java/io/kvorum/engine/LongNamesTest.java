package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.Folders;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.AuthChange;
import io.kvorum.mvcc.Permission;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests user and role names that etcd allows but that are too long for a database key. */
class LongNamesTest {
    private static final String LONGEST_KEY = "k".repeat(511);
    private static final String LONGER = "k".repeat(512);
    private static final String LONGEST = "n".repeat(32_768);

    @TempDir
    Path folder;

    @Test
    void usersAndRolesWithLongNamesOutliveARestart() {
        try (StoreScript script = open()) {
            for (String name : new String[] {LONGEST_KEY, LONGER, LONGEST}) {
                change(script, new AuthChange.AddRole(name));
                change(script, new AuthChange.AddUser(name, AuthChange.Secret.NONE, false));
                change(script, new AuthChange.GrantRole(name, name));
            }
            Bytes key = Bytes.utf8(LONGEST);
            change(
                    script,
                    new AuthChange.GrantPermission(LONGER, new Permission(Permission.Kind.READ, key, Bytes.EMPTY)));
            change(script, new AuthChange.DeleteRole(LONGEST));
            script.store().upkeep().hashEverything(); // flushes everything
            script.put("a", "1");
        }
        try (StoreScript script = open()) {
            assertThat(script.get("a")).contains("1");
            assertThat(script.store().accounts().state().users()).containsOnlyKeys(LONGEST_KEY, LONGER, LONGEST);
            assertThat(script.store().accounts().state().roles()).containsOnlyKeys(LONGEST_KEY, LONGER);
        }
    }

    @Test
    void logWithLongNamesIsReplayedAtStartup() throws IOException {
        try (StoreScript script = open()) {
            change(script, new AuthChange.AddRole(LONGER));
        }
        Folders.delete(folder.resolve("db"));

        try (StoreScript script = open()) {
            script.store().upkeep().hashEverything();
            script.put("a", "1");
            assertThat(script.store().accounts().state().roles()).containsOnlyKeys(LONGER);
        }
    }

    @Test
    void nameTooLongForASnapshotIsRejected() {
        try (StoreScript script = open()) {
            assertThatThrownBy(() -> change(script, new AuthChange.AddRole(LONGEST + "n")))
                    .hasMessageContaining("NAME_TOO_LONG");
        }
    }

    private StoreScript open() {
        return StoreScript.on(EngineConfig.in(folder.resolve("db")), new DurableLog(folder.resolve("log")));
    }

    private static void change(StoreScript script, AuthChange change) {
        script.store().accounts().change(change, Allowance.ANYONE);
    }
}
