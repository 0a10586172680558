package io.kvorum.network.dns;

import io.kvorum.network.dns.ZoneAnswer.Alias;
import io.kvorum.network.dns.ZoneAnswer.Found;
import io.kvorum.network.dns.ZoneAnswer.NoData;
import io.kvorum.network.dns.ZoneAnswer.NoName;
import io.kvorum.network.dns.ZoneAnswer.NotOurs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Answers a DNS query: cluster names and custom names locally, all others through the {@link Forwarder}. Thread-safe; may block. */
final class Responder {
    /** The transport of a query, which determines the size limit of the response. */
    enum Transport {
        UDP,
        TCP
    }

    private static final int PLAIN_UDP_BYTES = 512;
    private static final int LARGEST_UDP_BYTES = 4096;
    private static final int OUR_UDP_BYTES = 1232;
    private static final int LARGEST_BYTES = 65_535;
    private static final int HEADER_BYTES = 12;
    private static final int LONGEST_CHAIN = 8;

    private final ClusterZone zone;
    private final Forwarder forwarder;
    private final Supplier<CustomDns> custom;
    private final RandomGenerator random;

    Responder(ClusterZone zone, Forwarder forwarder, Supplier<CustomDns> custom, RandomGenerator random) {
        this.zone = zone;
        this.forwarder = forwarder;
        this.custom = custom;
        this.random = random;
    }

    /** Empty if the message must not be answered. */
    Optional<byte[]> respond(byte[] bytes, Transport transport) {
        Message query;
        try {
            query = new Message(bytes);
        } catch (IOException garbled) {
            return garbled(bytes);
        }
        if (query.getHeader().getFlag(Flags.QR)) {
            return Optional.empty();
        }
        int rejection = rejection(query);
        Message answer = rejection == Rcode.NOERROR ? answer(query, transport) : reply(query, rejection);
        return Optional.of(answer.toWire(limit(query, transport)));
    }

    private static Optional<byte[]> garbled(byte[] bytes) {
        if (bytes.length < HEADER_BYTES || (bytes[2] & 0x80) != 0) {
            return Optional.empty();
        }
        Header header = new Header(((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff));
        header.setFlag(Flags.QR);
        header.setRcode(Rcode.FORMERR);
        return Optional.of(header.toWire());
    }

    private static int rejection(Message query) {
        if (query.getHeader().getOpcode() != Opcode.QUERY) {
            return Rcode.NOTIMP;
        }
        if (query.getQuestion() == null || query.getHeader().getCount(Section.QUESTION) != 1) {
            return Rcode.FORMERR;
        }
        if (query.getOPT() != null && query.getOPT().getVersion() > 0) {
            return Rcode.BADVERS;
        }
        int type = query.getQuestion().getType();
        boolean usual = query.getQuestion().getDClass() == DClass.IN && type != Type.AXFR && type != Type.IXFR;
        return usual ? Rcode.NOERROR : Rcode.REFUSED;
    }

    private static int limit(Message query, Transport transport) {
        if (transport == Transport.TCP) {
            return LARGEST_BYTES;
        }
        OPTRecord options = query.getOPT();
        return options == null
                ? PLAIN_UDP_BYTES
                : Math.clamp(options.getPayloadSize(), PLAIN_UDP_BYTES, LARGEST_UDP_BYTES);
    }

    private Message answer(Message query, Transport transport) {
        Record question = query.getQuestion();
        ServerBlock block = custom.get().blockOf(question.getName());
        Name name = block.rewritten(question.getName());
        if (name.equals(question.getName())) {
            return answer(query, block, transport);
        }
        Record other = Record.newRecord(name, question.getType(), question.getDClass());
        return renamed(answer(renamed(query, question, other), block, transport), other, question);
    }

    /** Returns a copy of the message with the question {@code to} instead of {@code from}. */
    private static Message renamed(Message message, Record from, Record to) {
        Message renamed = message.clone();
        renamed.removeAllRecords(Section.QUESTION);
        renamed.addRecord(to, Section.QUESTION);
        renamed.removeAllRecords(Section.ANSWER);
        for (Record each : message.getSection(Section.ANSWER)) {
            boolean isAsked = each.getName().equals(from.getName());
            renamed.addRecord(
                    isAsked
                            ? Record.newRecord(
                                    to.getName(),
                                    each.getType(),
                                    each.getDClass(),
                                    each.getTTL(),
                                    each.rdataToWireCanonical())
                            : each,
                    Section.ANSWER);
        }
        return renamed;
    }

    private Message answer(Message query, ServerBlock block, Transport transport) {
        Record question = query.getQuestion();
        return switch (find(question.getName(), question.getType(), block)) {
            case NotOurs _ -> block.forward(query, transport, forwarder).orElseGet(() -> reply(query, Rcode.SERVFAIL));
            case NoName _ -> denied(query, Rcode.NXDOMAIN, question.getName());
            case NoData _ -> denied(query, Rcode.NOERROR, question.getName());
            case ZoneAnswer.Rejected rejected -> reply(query, rejected.code());
            case Alias alias -> followed(query, alias.target(), transport);
            case Found found -> found(query, found);
        };
    }

    private ZoneAnswer find(Name name, int type, ServerBlock block) {
        ZoneAnswer added = block.answer(name, type);
        ZoneAnswer known = added instanceof NotOurs ? zone.answer(name, type) : added;
        return known instanceof NotOurs ? block.hosts().answer(name, type) : known;
    }

    private Message found(Message query, Found found) {
        Message reply = ours(query, Rcode.NOERROR);
        // The first name of an address is its canonical one.
        List<Record> records = query.getQuestion().getType() == Type.PTR ? found.records() : shuffled(found.records());
        records.forEach(each -> reply.addRecord(each, Section.ANSWER));
        found.additional().forEach(each -> reply.addRecord(each, Section.ADDITIONAL));
        return withOptions(query, reply);
    }

    /** Shuffles the records to spread the load, because clients use the first address. */
    private List<Record> shuffled(List<Record> records) {
        List<Record> shuffled = new ArrayList<>(records);
        Collections.rotate(shuffled, random.nextInt(Math.max(1, shuffled.size())));
        return shuffled;
    }

    private Message denied(Message query, int code, Name name) {
        Message reply = ours(query, code);
        reply.addRecord(zone.authority(name), Section.AUTHORITY);
        return withOptions(query, reply);
    }

    /** Follows a CNAME to its target, because stub resolvers do not follow CNAMEs themselves. */
    private Message followed(Message query, Name first, Transport transport) {
        Record question = query.getQuestion();
        Message reply = ours(query, Rcode.NOERROR);
        Name owner = question.getName();
        Name target = first;
        for (int step = 0; step < LONGEST_CHAIN; step++) {
            reply.addRecord(new CNAMERecord(owner, DClass.IN, ClusterZone.TTL_SECONDS, target), Section.ANSWER);
            if (question.getType() == Type.CNAME) {
                break;
            }
            ServerBlock block = custom.get().blockOf(target);
            ZoneAnswer next = find(target, question.getType(), block);
            if (next instanceof Alias alias) {
                owner = target;
                target = alias.target();
                continue;
            }
            if (next instanceof Found found) {
                shuffled(found.records()).forEach(each -> reply.addRecord(each, Section.ANSWER));
            } else if (next instanceof NotOurs) {
                addForeign(query, target, reply, transport, block);
            } else if (next instanceof NoName) {
                reply.getHeader().setRcode(Rcode.NXDOMAIN);
            } else if (next instanceof ZoneAnswer.Rejected rejected) {
                reply.getHeader().setRcode(rejected.code() & 0xf);
            }
            break;
        }
        return withOptions(query, reply);
    }

    private void addForeign(Message query, Name target, Message reply, Transport transport, ServerBlock block) {
        Message onward = new Message();
        onward.getHeader().setFlag(Flags.RD);
        onward.addRecord(Record.newRecord(target, query.getQuestion().getType(), DClass.IN), Section.QUESTION);
        Optional<Message> answer = block.forward(onward, transport, forwarder);
        if (answer.isEmpty()) {
            reply.getHeader().setRcode(Rcode.SERVFAIL);
            return;
        }
        reply.getHeader().setRcode(answer.get().getHeader().getRcode());
        answer.get().getSection(Section.ANSWER).forEach(each -> reply.addRecord(each, Section.ANSWER));
    }

    private static Message ours(Message query, int code) {
        Message reply = bare(query, code);
        reply.getHeader().setFlag(Flags.AA);
        return reply;
    }

    private static Message reply(Message query, int code) {
        return withOptions(query, bare(query, code));
    }

    private static Message bare(Message query, int code) {
        Message reply = new Message(query.getHeader().getID());
        Header header = reply.getHeader();
        header.setOpcode(query.getHeader().getOpcode());
        header.setFlag(Flags.QR);
        header.setFlag(Flags.RA);
        if (query.getHeader().getFlag(Flags.RD)) {
            header.setFlag(Flags.RD);
        }
        header.setRcode(code & 0xf);
        if (query.getQuestion() != null) {
            reply.addRecord(query.getQuestion(), Section.QUESTION);
        }
        if (code > 0xf) {
            reply.addRecord(new OPTRecord(OUR_UDP_BYTES, code >> 4, 0), Section.ADDITIONAL);
        }
        return reply;
    }

    private static Message withOptions(Message query, Message reply) {
        if (query.getOPT() != null && reply.getOPT() == null) {
            reply.addRecord(new OPTRecord(OUR_UDP_BYTES, 0, 0), Section.ADDITIONAL);
        }
        return reply;
    }
}
