package io.kvorum.mvcc.auth;

import io.kvorum.model.Bytes;

/** A change of users, roles or permissions, or enabling or disabling authentication. */
public sealed interface AuthChange {
    record Enable() implements AuthChange {}

    record Disable() implements AuthChange {}

    /**
     * Adds a user.
     *
     * @param password the bcrypt hash; empty for a user that authenticates only by certificate
     */
    record AddUser(String user, Secret password, boolean hasPassword) implements AuthChange {}

    record DeleteUser(String user) implements AuthChange {}

    record ChangePassword(String user, Secret password) implements AuthChange {}

    record GrantRole(String user, String role) implements AuthChange {}

    record RevokeRole(String user, String role) implements AuthChange {}

    record AddRole(String role) implements AuthChange {}

    record DeleteRole(String role) implements AuthChange {}

    record GrantPermission(String role, Permission permission) implements AuthChange {}

    record RevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthChange {}

    /** Authenticates a user with a token, which all members keep only in memory. */
    record AssignToken(String user, Secret token) implements AuthChange {}

    /** Text that is never printed. */
    record Secret(String text) {
        public static final Secret NONE = new Secret("");

        @Override
        public String toString() {
            return "***";
        }
    }
}
