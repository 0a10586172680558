package io.kvorum.etcdserver.rpc;

import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.auth.AuthProblem;
import io.kvorum.mvcc.auth.AuthState;
import io.kvorum.mvcc.auth.AuthUser;
import io.kvorum.store.StoreException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Authorizes etcd requests. Allows everything while authentication is disabled. Thread-safe. */
public final class RequestAuthorizer {
    private final Supplier<AuthState> state;
    private final Function<String, Optional<String>> userOf;
    private final Function<LeaseId, List<Key>> keysOf;

    /** @param userOf resolves a token to its user */
    public RequestAuthorizer(
            Supplier<AuthState> state, Function<String, Optional<String>> userOf, Function<LeaseId, List<Key>> keysOf) {
        this.state = state;
        this.userOf = userOf;
        this.keysOf = keysOf;
    }

    /** Returns an authorizer that allows everything, for a store without users. */
    public static RequestAuthorizer open() {
        var nobody = new AuthState(false, 1, new TreeMap<>(), new TreeMap<>());
        return new RequestAuthorizer(() -> nobody, token -> Optional.empty(), lease -> List.of());
    }

    /** Authenticates the current caller. */
    public Pass pass() {
        AuthState now = state.get();
        return now.isEnabled() ? new Pass(now, user(Caller.current())) : new Pass(now, "");
    }

    private String user(Caller caller) {
        if (!caller.token().isEmpty()) {
            return userOf.apply(caller.token())
                    .orElseThrow(() -> new StoreException.AuthRejected(AuthProblem.INVALID_TOKEN));
        }
        return caller.commonName();
    }

    /** The permissions of one client under the auth rules at one point in time. */
    public final class Pass {
        private final AuthState state;
        private final String user;

        private Pass(AuthState state, String user) {
            this.state = state;
            this.user = user;
        }

        /** Returns a check that lets a write commit only if the auth revision is unchanged. */
        public AuthCheck allowance() {
            return state.isEnabled() ? new AuthCheck(state.revision()) : AuthCheck.ANYONE;
        }

        public Pass reads(KeyRange range) {
            return check(range, false);
        }

        Pass writes(KeyRange range) {
            return check(range, true);
        }

        private Pass check(KeyRange range, boolean isWrite) {
            if (state.isEnabled()) {
                rejectNobody();
                if (!state.permits(user, range, isWrite)) {
                    throw denied();
                }
            }
            return this;
        }

        /** Requires an authenticated user with any roles. */
        public Pass isAuthenticated() {
            if (state.isEnabled()) {
                rejectNobody();
            }
            return this;
        }

        private void rejectNobody() {
            if (user.isEmpty()) {
                throw new StoreException.AuthRejected(AuthProblem.USER_EMPTY);
            }
        }

        private static StoreException.AuthRejected denied() {
            return new StoreException.AuthRejected(AuthProblem.PERMISSION_DENIED);
        }

        public Pass isRoot() {
            if (state.isEnabled()) {
                rejectNobody();
                if (!state.users().containsKey(user)) {
                    throw new StoreException.AuthRejected(AuthProblem.USER_NOT_FOUND);
                }
                if (!state.isRoot(user)) {
                    throw denied();
                }
            }
            return this;
        }

        /** Requires root or the named user. */
        public Pass isRootOr(String name) {
            return state.isEnabled() && user.equals(name) && !name.isEmpty() ? this : isRoot();
        }

        /** Requires root or this role. */
        public Pass isRootOrHas(String role) {
            AuthUser found = state.users().get(user);
            return found != null && found.roles().contains(role) ? this : isRoot();
        }

        /**
         * Requires write permission on all keys of the lease. Revoking a lease deletes its keys, so both revoking and renewing the lease
         * need this permission.
         */
        public Pass writesKeysOf(LeaseId lease) {
            if (state.isEnabled() && !lease.equals(LeaseId.NONE)) {
                keysOf.apply(lease).forEach(key -> writes(KeyRange.single(key)));
            }
            return this;
        }

        public Pass readsKeys(Collection<Key> keys) {
            keys.forEach(key -> reads(KeyRange.single(key)));
            return this;
        }

        /** As in etcd, listing leases requires read permission on all attached keys. */
        public Pass readsKeysOf(Collection<LeaseId> leases) {
            if (state.isEnabled() && !state.isRoot(user)) {
                leases.forEach(lease -> readsKeys(keysOf.apply(lease)));
            }
            return this;
        }

        /** Requires the permissions for a transaction. As in etcd, all branches are checked, regardless of which branch runs. */
        public Pass runs(Operation.Txn txn) {
            if (state.isEnabled()) {
                for (Compare compare : txn.compares()) {
                    reads(compare.range());
                }
                txn.success().forEach(this::runs);
                txn.failure().forEach(this::runs);
            }
            return this;
        }

        private void runs(Operation operation) {
            switch (operation) {
                case Operation.Range range -> reads(range.range());
                case Operation.Put put -> {
                    KeyRange key = KeyRange.single(put.key());
                    writes(key);
                    writesKeysOf(put.lease());
                    if (put.wantsPrevious()) {
                        reads(key);
                    }
                }
                case Operation.DeleteRange delete -> {
                    writes(delete.range());
                    if (delete.wantsPrevious()) {
                        reads(delete.range());
                    }
                }
                case Operation.Txn txn -> runs(txn);
            }
        }
    }
}
