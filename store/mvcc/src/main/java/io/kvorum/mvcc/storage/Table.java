package io.kvorum.mvcc.storage;

/** The tables of the database file, named after etcd's buckets. */
public enum Table {
    /** One record per change, by {@link RevisionKey}. */
    RECORDS("key"),
    /** One record per lease, by its id. */
    LEASES("lease"),
    /** Metadata, such as the compacted revision. */
    META("meta"),
    /** The active alarms, keyed by their encoding. */
    ALARMS("alarm"),
    /** The member records, by ID. */
    MEMBERS("members"),
    /** The flag that enables authentication, and the auth revision. */
    AUTH("auth"),
    USERS("authUsers"),
    ROLES("authRoles");

    private final String text;

    Table(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
