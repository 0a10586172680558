package io.kvorum.mvcc.auth;

/** The reason why an authentication or authorization request was rejected. */
public enum AuthProblem {
    ROOT_USER_MISSING,
    ROOT_ROLE_MISSING,
    USER_EXISTS,
    USER_EMPTY,
    USER_NOT_FOUND,
    ROLE_EXISTS,
    ROLE_EMPTY,
    ROLE_NOT_FOUND,
    /** A user or role name is longer than 32,768 bytes. */
    NAME_TOO_LONG,
    AUTH_FAILED,
    PERMISSION_DENIED,
    ROLE_NOT_GRANTED,
    PERMISSION_NOT_GRANTED,
    NOT_ENABLED,
    INVALID_TOKEN,
    /** The change would remove root's privileges while authentication is enabled. */
    INVALID_MANAGEMENT,
    /** The auth revision changed after the caller was authorized; authorize it again. */
    OLD_REVISION
}
