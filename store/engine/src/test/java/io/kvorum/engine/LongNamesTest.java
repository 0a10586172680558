package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.files.Directories;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.auth.AuthChange;
import io.kvorum.mvcc.auth.Permission;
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
    Path directory;

    @Test
    void usersAndRolesWithLongNamesSurviveARestart() {
        try (TestStore script = open()) {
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
            script.store().maintenance().hashEverything(); // flushes everything
            script.put("a", "1");
        }
        try (TestStore script = open()) {
            assertThat(script.get("a")).contains("1");
            assertThat(script.store().accounts().state().users()).containsOnlyKeys(LONGEST_KEY, LONGER, LONGEST);
            assertThat(script.store().accounts().state().roles()).containsOnlyKeys(LONGEST_KEY, LONGER);
        }
    }

    @Test
    void logWithLongNamesIsReplayedAtStartup() throws IOException {
        try (TestStore script = open()) {
            change(script, new AuthChange.AddRole(LONGER));
        }
        Directories.delete(directory.resolve("db"));

        try (TestStore script = open()) {
            script.store().maintenance().hashEverything();
            script.put("a", "1");
            assertThat(script.store().accounts().state().roles()).containsOnlyKeys(LONGER);
        }
    }

    @Test
    void nameTooLongForASnapshotIsRejected() {
        try (TestStore script = open()) {
            assertThatThrownBy(() -> change(script, new AuthChange.AddRole(LONGEST + "n")))
                    .hasMessageContaining("NAME_TOO_LONG");
        }
    }

    private TestStore open() {
        return TestStore.on(EngineConfig.in(directory.resolve("db")), new DurableLog(directory.resolve("log")));
    }

    private static void change(TestStore script, AuthChange change) {
        script.store().accounts().change(change, AuthCheck.ANYONE);
    }
}
