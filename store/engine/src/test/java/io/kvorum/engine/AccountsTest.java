package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.auth.AuthChange;
import io.kvorum.mvcc.auth.AuthProblem;
import io.kvorum.mvcc.auth.AuthState;
import io.kvorum.mvcc.auth.Permission;
import io.kvorum.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccountsTest {
    private static final String LONGEST = "p".repeat(72);
    private static final String LONGER = LONGEST + "q";

    @TempDir
    Path directory;

    private TestStore script;
    private Accounts accounts;

    @BeforeEach
    void open() {
        script = TestStore.in(directory);
        accounts = script.store().accounts();
    }

    @AfterEach
    void close() {
        script.close();
    }

    @Test
    void passwordIsAcceptedOnlyIfItCanAuthenticate() {
        enableWithRoot(accounts.hashed(LONGEST));
        assertThat(accounts.authenticate(AuthState.ROOT, LONGEST).text()).isNotEmpty();
        rejects(() -> accounts.authenticate(AuthState.ROOT, "p".repeat(71)), AuthProblem.AUTH_FAILED);

        assertThatThrownBy(() -> accounts.hashed(LONGER))
                .isInstanceOf(StoreException.Invalid.class)
                .hasMessageContaining("password length exceeds 72 bytes");
        assertThatThrownBy(() -> accounts.hashed("ä".repeat(37))).isInstanceOf(StoreException.Invalid.class);
    }

    @Test
    void previouslyAcceptedLongPasswordStillAuthenticates() {
        byte[] salt = "sixteen bytes...".getBytes(StandardCharsets.US_ASCII);
        enableWithRoot(new AuthChange.Secret(OpenBSDBCrypt.generate("2a", LONGER.toCharArray(), salt, 4)));

        assertThat(accounts.authenticate(AuthState.ROOT, LONGER).text()).isNotEmpty();
    }

    @Test
    void passwordHashInUnknownFormatNeverAuthenticates() {
        enableWithRoot(new AuthChange.Secret("no hash"));

        rejects(() -> accounts.authenticate(AuthState.ROOT, "no hash"), AuthProblem.AUTH_FAILED);
    }

    @Test
    void permissionWithoutKeyIsRejected() {
        change(new AuthChange.AddRole("r"));

        rejects(() -> grant("", ""), AuthProblem.INVALID_MANAGEMENT);
        rejects(() -> grant("b", "a"), AuthProblem.INVALID_MANAGEMENT);
        rejects(() -> grant("b", "b"), AuthProblem.INVALID_MANAGEMENT);
        grant("a", "");
        grant("a", "b");
        grant("a", "\0");
        assertThat(accounts.state().roles().get("r").permissions()).hasSize(3);
    }

    @Test
    void requestAuthorizedByOutdatedRulesHasNoEffect() {
        script.put("a", "1");
        script.put("a", "2");
        enableWithRoot(accounts.hashed("secret"));
        AuthCheck before = new AuthCheck(accounts.state().revision());
        change(new AuthChange.AddRole("r"), before);
        Alarm alarm = new Alarm(9, Alarm.Kind.NO_SPACE);
        Maintenance upkeep = script.store().maintenance();

        rejects(() -> script.store().compact(new Revision(2), before), AuthProblem.OLD_REVISION);
        rejects(() -> upkeep.raise(alarm, before), AuthProblem.OLD_REVISION);
        assertThat(upkeep.alarms()).isEmpty();

        AuthCheck now = new AuthCheck(accounts.state().revision());
        script.store().compactPhysically(new Revision(2), now);
        upkeep.raise(alarm, now);
        rejects(() -> upkeep.end(alarm, before), AuthProblem.OLD_REVISION);
        upkeep.end(alarm, now);
        assertThat(upkeep.alarms()).isEmpty();
        assertThat(script.store().status().compacted()).isEqualTo(new Revision(2));
    }

    private void enableWithRoot(AuthChange.Secret password) {
        change(new AuthChange.AddUser(AuthState.ROOT, password, true));
        change(new AuthChange.GrantRole(AuthState.ROOT, AuthState.ROOT));
        change(new AuthChange.Enable());
    }

    private void grant(String key, String end) {
        change(new AuthChange.GrantPermission(
                "r", new Permission(Permission.Kind.READ, Bytes.utf8(key), Bytes.utf8(end))));
    }

    private void change(AuthChange change) {
        change(change, AuthCheck.ANYONE);
    }

    private void change(AuthChange change, AuthCheck allowance) {
        accounts.change(change, allowance);
    }

    private static void rejects(ThrowingCallable act, AuthProblem problem) {
        assertThatThrownBy(act)
                .isInstanceOfSatisfying(
                        StoreException.AuthRejected.class,
                        rejected -> assertThat(rejected.problem()).isEqualTo(problem));
    }
}
