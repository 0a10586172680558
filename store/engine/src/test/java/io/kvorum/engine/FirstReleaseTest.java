package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.auth.AuthChange;
import io.kvorum.mvcc.auth.AuthState;
import io.kvorum.mvcc.auth.Permission;
import io.kvorum.store.testing.StoreCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the data of the first release can still be opened. {@link #main}, compiled against that release, generated the directory in
 * the resources and defines the expected content.
 */
class FirstReleaseTest {
    private static final LeaseId LEASE = new LeaseId(77);
    private static final String LARGE = "large".repeat(2000);

    @TempDir
    Path directory;

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            script.put("a", "2");
            script.put("gone", "1");
            script.delete("gone");
            script.put("large", LARGE);
            script.store().leases().grant(LEASE, 3_000_000_000L, AuthCheck.ANYONE);
            script.store()
                    .txn(StoreCalls.txn(
                            new Operation.Put(Key.of("leased"), Bytes.utf8("1"), LEASE, false, false, false)));
            script.store().compactPhysically(new Revision(3), AuthCheck.ANYONE);
            script.store().maintenance().raise(new Alarm(9, Alarm.Kind.NO_SPACE));
            script.store().members().describeSelf("one", List.of("https://10.0.0.1:2380"), List.of());
            Accounts accounts = script.store().accounts();
            for (AuthChange change : List.of(
                    new AuthChange.AddRole("reader"),
                    new AuthChange.GrantPermission(
                            "reader", new Permission(Permission.Kind.READ, Bytes.utf8("a"), Bytes.utf8("b"))),
                    new AuthChange.AddUser(AuthState.ROOT, accounts.hashed("secret"), true),
                    new AuthChange.GrantRole(AuthState.ROOT, AuthState.ROOT),
                    new AuthChange.Enable())) {
                accounts.change(change, AuthCheck.ANYONE);
            }
        }
    }

    @Test
    void dataOfTheFirstReleaseOpensIntact() throws Exception {
        Path stored = Path.of(
                FirstReleaseTest.class.getResource("first-release/data.mdb").toURI());
        Path state = Files.createDirectories(directory.resolve("state/1"));
        Files.writeString(directory.resolve("state/current"), "1\n");
        Files.copy(stored, state.resolve("data.mdb"));

        try (TestStore script = TestStore.in(directory)) {
            assertThat(script.store().status().revision()).isEqualTo(new Revision(7));
            assertThat(script.store().status().compacted()).isEqualTo(new Revision(3));
            assertThat(script.keys("l")).containsExactly("large", "leased");
            assertThat(script.keys("g")).isEmpty();
            assertThat(script.get("a")).contains("2");
            assertThat(script.get("gone", new Revision(4))).contains("1");
            assertThat(script.get("large")).contains(LARGE);
            assertThat(script.store().leases().state(LEASE).keys()).containsExactly(Key.of("leased"));
            assertThat(script.store().maintenance().alarms()).containsExactly(new Alarm(9, Alarm.Kind.NO_SPACE));
            assertThat(script.store().accounts().state().roles().get("reader").permissions())
                    .hasSize(1);
            assertThat(script.store()
                            .accounts()
                            .authenticate(AuthState.ROOT, "secret")
                            .text())
                    .isNotEmpty();
            script.store().maintenance().end(new Alarm(9, Alarm.Kind.NO_SPACE));
            assertThat(script.put("a", "3")).isEqualTo(new Revision(8));
        }
    }
}
