package io.kvorum.engine;

import io.kvorum.engine.request.AuthCheck;
import io.kvorum.engine.request.Proposer;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.auth.AuthChange;
import io.kvorum.mvcc.auth.AuthProblem;
import io.kvorum.mvcc.auth.AuthState;
import io.kvorum.mvcc.auth.AuthUser;
import io.kvorum.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Optional;
import org.bouncycastle.crypto.DataLengthException;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** etcd's users, roles, permissions and authentication. Thread-safe; calls block. */
public final class Accounts {
    /** etcd's default. */
    private static final int BCRYPT_COST = 10;

    /** The limit of bcrypt. */
    private static final int MAX_PASSWORD_BYTES = 72;

    private static final int SALT_BYTES = 16;
    private static final int TOKEN_LETTERS = 16;
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private final CurrentReplica currentReplica;
    private final Proposer proposer;
    private final AuthTokens tokens;
    private final SecureRandom random = new SecureRandom();

    Accounts(CurrentReplica currentReplica, Proposer proposer, AuthTokens tokens) {
        this.currentReplica = currentReplica;
        this.proposer = proposer;
        this.tokens = tokens;
    }

    /** This member's current view of users, roles and permissions. */
    public AuthState state() {
        return currentReplica.get().mvcc().auth();
    }

    public void change(AuthChange change, AuthCheck allowance) {
        // Not checked in the state machine, which must apply an entry as it did when the entry was written.
        if (change instanceof AuthChange.GrantPermission grant
                && !grant.permission().hasKeys()) {
            throw new StoreException.AuthRejected(AuthProblem.INVALID_MANAGEMENT);
        }
        proposer.propose(allowance.of(new Command.ChangeAuth(change)), null);
    }

    /**
     * Hashes a password for storage.
     *
     * @throws StoreException.Invalid if it exceeds bcrypt's limit, as in etcd
     */
    public AuthChange.Secret hashed(String password) {
        int bytes = password.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_PASSWORD_BYTES) {
            throw new StoreException.Invalid("password length exceeds %d bytes: it has %d; choose a shorter one"
                    .formatted(MAX_PASSWORD_BYTES, bytes));
        }
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return new AuthChange.Secret(OpenBSDBCrypt.generate("2a", password.toCharArray(), salt, BCRYPT_COST));
    }

    /**
     * Authenticates a user.
     *
     * @return a token that is valid at every member
     */
    public AuthChange.Secret authenticate(String name, String password) {
        AuthState state = state();
        if (!state.isEnabled()) {
            throw new StoreException.AuthRejected(AuthProblem.NOT_ENABLED);
        }
        AuthUser user = state.users().get(name);
        if (user == null || !user.hasPassword() || !matches(user, password)) {
            throw new StoreException.AuthRejected(AuthProblem.AUTH_FAILED);
        }
        StringBuilder token = new StringBuilder();
        for (int i = 0; i < TOKEN_LETTERS; i++) {
            token.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        // The index after the dot only imitates etcd's token format.
        token.append('.').append(currentReplica.get().applied().index());
        AuthChange.Secret secret = new AuthChange.Secret(token.toString());
        change(new AuthChange.AssignToken(name, secret), new AuthCheck(state.revision()));
        return secret;
    }

    /** As in etcd, only the first 72 bytes of a password are compared, so a longer one is not rejected here. */
    private static boolean matches(AuthUser user, String password) {
        try {
            return OpenBSDBCrypt.checkPassword(user.password().text(), password.toCharArray());
        } catch (IllegalArgumentException | DataLengthException e) {
            return false; // the client supplied an invalid hash
        }
    }

    /** The user of the token; empty if the token is unknown or has expired. */
    public Optional<String> userOf(String token) {
        return tokens.userOf(token);
    }
}
