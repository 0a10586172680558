package io.kvorum.network.dns;

import io.kvorum.network.dns.ZoneAnswer.Found;
import io.kvorum.network.dns.ZoneAnswer.NoData;
import io.kvorum.network.dns.ZoneAnswer.NoName;
import io.kvorum.network.dns.ZoneAnswer.NotOurs;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Names and addresses as in /etc/hosts. One thread fills it; afterwards reads are thread-safe. */
final class HostsTable implements CustomNames {
    static final long USUAL_TTL_SECONDS = 3600;

    private final Map<Name, List<InetAddress>> addresses = new HashMap<>();
    private final Map<Name, List<Record>> pointers = new HashMap<>();
    private final long ttlSeconds;
    private final boolean fallsThrough;
    private final List<Name> zones;
    private final boolean hasReverse;

    /** @param fallsThrough true if unknown names go to the next source */
    HostsTable(long ttlSeconds, boolean fallsThrough) {
        this(ttlSeconds, fallsThrough, List.of(Name.root), true);
    }

    HostsTable(long ttlSeconds, boolean fallsThrough, List<Name> zones, boolean hasReverse) {
        this.hasReverse = hasReverse;
        this.zones = List.copyOf(zones);
        this.ttlSeconds = ttlSeconds;
        this.fallsThrough = fallsThrough;
    }

    /**
     * Adds a line that consists of an address and its names.
     *
     * @throws IllegalArgumentException if the line has another format
     */
    void add(List<String> words) {
        InetAddress address = InetAddress.ofLiteral(words.getFirst());
        for (String word : words.subList(1, words.size())) {
            try {
                Name name = Name.fromString(word, Name.root);
                addresses.computeIfAbsent(name, each -> new ArrayList<>()).add(address);
                if (hasReverse && zones.stream().anyMatch(name::subdomain)) {
                    Name reverse = ReverseMap.fromAddress(address);
                    pointers.computeIfAbsent(reverse, _ -> new ArrayList<>())
                            .add(new PTRRecord(reverse, DClass.IN, ttlSeconds, name));
                }
            } catch (TextParseException notAName) {
                throw new IllegalArgumentException("\"" + word + "\" is not a valid DNS name", notAName);
            }
        }
    }

    @Override
    public ZoneAnswer answer(Name name, int type) {
        List<Record> owners = pointers.get(name);
        if (owners != null && type == Type.PTR) {
            return new Found(owners, List.of());
        }
        if (zones.stream().noneMatch(name::subdomain)) {
            return new NotOurs();
        }
        List<InetAddress> known = addresses.get(name);
        if (known != null) {
            List<Record> records = known.stream()
                    .map(address -> address(name, address))
                    .filter(record -> type == record.getType() || type == Type.ANY)
                    .toList();
            return records.isEmpty() ? new NoData() : new Found(records, List.of());
        }

        return fallsThrough ? new NotOurs() : new NoName();
    }

    private Record address(Name name, InetAddress address) {
        return address.getAddress().length == 4
                ? new ARecord(name, DClass.IN, ttlSeconds, address)
                : new AAAARecord(name, DClass.IN, ttlSeconds, address);
    }
}
