package io.kvorum.network.dns;

import java.util.List;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/** Result of a lookup in the cluster zone. */
sealed interface ZoneAnswer {
    /** Records of the requested type, and additional records. */
    record Found(List<Record> records, List<Record> additional) implements ZoneAnswer {
        public Found {
            records = List.copyOf(records);
            additional = List.copyOf(additional);
        }
    }

    /** The name is an alias (CNAME). */
    record Alias(Name target) implements ZoneAnswer {}

    /** The name exists but has no record of this type. */
    record NoData() implements ZoneAnswer {}

    /** The name does not exist. */
    record NoName() implements ZoneAnswer {}

    /** The query gets an error, such as REFUSED. */
    record Rejected(int code) implements ZoneAnswer {}

    /** The name is outside the zone. */
    record NotOurs() implements ZoneAnswer {}
}
