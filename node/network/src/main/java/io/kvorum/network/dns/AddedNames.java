package io.kvorum.network.dns;

import org.xbill.DNS.Name;

/** Names that an administrator added to cluster DNS. Answers at once, from any thread. */
sealed interface AddedNames permits HostsTable, RecordTemplate, ZoneFile {
    /** {@link ZoneAnswer.NotOurs} lets others know the name. */
    ZoneAnswer answer(Name name, int type);
}
