package io.kvorum.membership.succession;

import io.kvorum.http.client.ServerJson;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code server/departure}: a member must not serve again, and its server has not rejoined yet. The member's data stays in place
 * until then, so that it can still be reset.
 *
 * @param member its ID
 * @param server the URL of the server from which it has learned that; empty if it is unknown
 */
public record Departure(Cause cause, String member, String server) {
    /** The reason for which the member has left. */
    public enum Cause {
        SUPERSEDED,
        REMOVED,
        NOT_NEEDED
    }

    public static Optional<Departure> read(Path serverDirectory) {
        return file(serverDirectory)
                .read()
                .map(text -> ServerJson.read(text.getBytes(StandardCharsets.UTF_8), Departure.class));
    }

    /** Records that the member on this disk has left, unless that is known. */
    public static void record(Path serverDirectory, Cause cause, String server) {
        if (read(serverDirectory)
                .filter(known -> known.isOfMemberIn(serverDirectory))
                .isEmpty()) {
            var departure = new Departure(cause, MemberIdentity.idIn(serverDirectory), server);
            file(serverDirectory).write(new String(ServerJson.write(departure), StandardCharsets.UTF_8));
        }
    }

    public static void clear(Path serverDirectory) {
        if (file(serverDirectory).exists()) {
            file(serverDirectory).delete();
        }
    }

    /** Returns false once that member has been set aside or deleted. */
    public boolean isOfMemberIn(Path serverDirectory) {
        return member.equals(MemberIdentity.idIn(serverDirectory));
    }

    private static NodeRecord file(Path serverDirectory) {
        return NodeRecord.inServer(serverDirectory, NodeFile.DEPARTURE);
    }
}
