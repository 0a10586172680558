package io.kvorum.engine;

import io.kvorum.mvcc.AuthChange;
import io.kvorum.mvcc.AuthProblem;
import io.kvorum.mvcc.AuthState;
import io.kvorum.mvcc.AuthUser;
import io.kvorum.mvcc.Command;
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

    /** bcrypt looks at no more of a password. */
    private static final int MOST_PASSWORD_BYTES = 72;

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

    /** Who may do what now, as this member knows. */
    public AuthState state() {
        return currentReplica.get().mvcc().auth();
    }

    public void change(AuthChange change, Allowance allowance) {
        // Not left to the machine: members of an earlier version would take it, and differ from then on.
        if (change instanceof AuthChange.GrantPermission grant
                && !grant.permission().hasKeys()) {
            throw new StoreException.AuthRefused(AuthProblem.INVALID_MANAGEMENT);
        }
        proposer.propose(allowance.of(new Command.ChangeAuth(change)), null);
    }

    /**
     * A password as it is kept.
     *
     * @throws StoreException.Invalid when it is longer than what is looked at, as in etcd
     */
    public AuthChange.Secret hashed(String password) {
        int bytes = password.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MOST_PASSWORD_BYTES) {
            throw new StoreException.Invalid("password length exceeds %d bytes: it has %d; choose a shorter one"
                    .formatted(MOST_PASSWORD_BYTES, bytes));
        }
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return new AuthChange.Secret(OpenBSDBCrypt.generate("2a", password.toCharArray(), salt, BCRYPT_COST));
    }

    /**
     * Lets a user in.
     *
     * @return the token it is known by at every member from now on
     */
    public AuthChange.Secret authenticate(String name, String password) {
        AuthState state = state();
        if (!state.isEnabled()) {
            throw new StoreException.AuthRefused(AuthProblem.NOT_ENABLED);
        }
        AuthUser user = state.users().get(name);
        if (user == null || !user.hasPassword() || !matches(user, password)) {
            throw new StoreException.AuthRefused(AuthProblem.AUTH_FAILED);
        }
        StringBuilder token = new StringBuilder();
        for (int i = 0; i < TOKEN_LETTERS; i++) {
            token.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        // As in etcd the part behind the dot is a number of the store's; here it only makes the form the same.
        token.append('.').append(currentReplica.get().applied().index());
        AuthChange.Secret secret = new AuthChange.Secret(token.toString());
        change(new AuthChange.AssignToken(name, secret), new Allowance(state.revision()));
        return secret;
    }

    /** Of a longer password the first 72 bytes count, as in etcd: earlier versions took such ones. */
    private static boolean matches(AuthUser user, String password) {
        try {
            return OpenBSDBCrypt.checkPassword(user.password().text(), password.toCharArray());
        } catch (IllegalArgumentException | DataLengthException e) {
            return false; // what a client gave as the hash is none
        }
    }

    /** Who came in with the token; empty when it is not, or no longer, known here. */
    public Optional<String> userOf(String token) {
        return tokens.userOf(token);
    }
}
