package io.kvorum.engine.request;

import io.kvorum.mvcc.Command;

/**
 * The auth revision at which a caller was authorized. If the auth revision changes before the write is committed, the write has no
 * effect and the caller must be authorized again.
 *
 * @param authRevision 0 for callers that are exempt from authorization
 */
public record AuthCheck(long authRevision) {
    public static final AuthCheck ANYONE = new AuthCheck(0);

    public Command of(Command command) {
        return authRevision == 0 ? command : new Command.Authorized(authRevision, command);
    }
}
