package io.kvorum.network.dns;

import org.xbill.DNS.Name;

/** Names that an administrator added to cluster DNS. Thread-safe; never blocks. */
sealed interface CustomNames permits HostsTable, RecordTemplate, ZoneFile {
    /** {@link ZoneAnswer.NotOurs} passes the query to the next source. */
    ZoneAnswer answer(Name name, int type);
}
