package io.kvorum.network.dns;

import io.kvorum.network.dns.ZoneAnswer.Alias;
import io.kvorum.network.dns.ZoneAnswer.Found;
import io.kvorum.network.dns.ZoneAnswer.NoData;
import io.kvorum.network.dns.ZoneAnswer.NoName;
import io.kvorum.network.dns.ZoneAnswer.NotOurs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Master;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** A zone's records, read from a master file (RFC 1035). Immutable. */
final class ZoneFile implements CustomNames {
    /** The limit on the number of records, because a {@code $GENERATE} line may expand to millions of records. */
    private static final int MAX_RECORDS = 100_000;

    private final Name zone;
    private final boolean fallsThrough;
    /** By owner name. An empty non-terminal has an empty list. */
    private final Map<Name, List<Record>> records;

    private ZoneFile(Name zone, boolean fallsThrough, Map<Name, List<Record>> records) {
        this.zone = zone;
        this.fallsThrough = fallsThrough;
        this.records = records;
    }

    /**
     * @param fallsThrough true if unknown names go to the next source
     * @throws IllegalArgumentException with the number of the invalid line
     */
    static ZoneFile parse(String text, Name zone, boolean fallsThrough) {
        Map<Name, List<Record>> records = new HashMap<>();
        int count = 0;
        try (var file = new Master(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), zone)) {
            file.disableIncludes(true); // Write access to a ConfigMap must not allow reading the node's files.
            for (Record record = file.nextRecord(); record != null; record = file.nextRecord()) {
                if (++count > MAX_RECORDS) {
                    throw new IllegalArgumentException("a zone may have at most %d records".formatted(MAX_RECORDS));
                }
                if (record.getType() == Type.DNAME) {
                    throw new IllegalArgumentException("DNAME records are not supported");
                }
                if (record.getName().subdomain(zone)) {
                    records.computeIfAbsent(record.getName(), _ -> new ArrayList<>())
                            .add(record);
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        for (Name name : List.copyOf(records.keySet())) {
            for (int shorter = 1; shorter < name.labels() - zone.labels(); shorter++) {
                records.putIfAbsent(new Name(name, shorter), List.of());
            }
        }
        return new ZoneFile(zone, fallsThrough, records);
    }

    @Override
    public ZoneAnswer answer(Name name, int type) {
        if (!name.subdomain(zone)) {
            return new NotOurs();
        }
        List<Record> known = records.get(name);
        if (known != null) {
            return answer(known, type);
        }
        for (int labels = 1; labels <= name.labels() - zone.labels(); labels++) {
            List<Record> forAll = records.get(name.wild(labels));
            if (forAll != null) {
                return answer(
                        forAll.stream().map(record -> renamed(record, name)).toList(), type);
            }
            var parent = new Name(name, labels);
            if (isDelegated(parent)) {
                return new NoData();
            }
            if (records.containsKey(parent)) {
                break; // A wildcard in a parent domain does not match names under this name.
            }
        }
        return fallsThrough ? new NotOurs() : new NoName();
    }

    private boolean isDelegated(Name name) {
        return !name.equals(zone)
                && records.getOrDefault(name, List.of()).stream().anyMatch(record -> record.getType() == Type.NS);
    }

    private static ZoneAnswer answer(List<Record> known, int type) {
        List<Record> wanted = known.stream()
                .filter(record -> record.getType() == type || type == Type.ANY)
                .toList();
        if (!wanted.isEmpty()) {
            return new Found(wanted, List.of());
        }
        return known.stream()
                .filter(CNAMERecord.class::isInstance)
                .map(CNAMERecord.class::cast)
                .<ZoneAnswer>map(record -> new Alias(record.getTarget()))
                .findFirst()
                .orElseGet(NoData::new);
    }

    private static Record renamed(Record record, Name name) {
        return Record.newRecord(
                name, record.getType(), record.getDClass(), record.getTTL(), record.rdataToWireCanonical());
    }
}
