package io.kvorum.sql.dialect;

import java.sql.SQLException;

/**
 * A connection leads to a replica, to a former primary, or to an older copy of the database. It counts as broken, because a new connection
 * to the same address may reach another server.
 */
public final class NotThePrimary extends SQLException {
    private static final String BROKEN = "08000";

    private NotThePrimary(String reason) {
        super(reason, BROKEN);
    }

    public static NotThePrimary readOnly() {
        return new NotThePrimary("the server is read-only; the endpoint must lead to the primary");
    }

    public static NotThePrimary lacking(long revision) {
        return new NotThePrimary("the server lacks revision %d; it is a replica or an older copy".formatted(revision));
    }
}
