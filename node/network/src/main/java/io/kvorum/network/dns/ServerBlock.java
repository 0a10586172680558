package io.kvorum.network.dns;

import io.kvorum.network.dns.ZoneAnswer.NotOurs;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;

/**
 * The custom configuration of some zones. A name is rewritten, then looked up in the added names, the cluster, the hosts tables and the
 * upstream servers, in that order. Thread-safe.
 */
record ServerBlock(
        List<Name> zones,
        List<NameRewrite> rewrites,
        List<CustomNames> added,
        HostsTable hosts,
        List<Forwarding> forwards) {
    static final HostsTable NO_HOSTS = new HostsTable(0, true);
    static final ServerBlock NONE = new ServerBlock(List.of(Name.root), List.of(), List.of(), NO_HOSTS, List.of());

    ServerBlock {
        zones = List.copyOf(zones);
        rewrites = List.copyOf(rewrites);
        added = List.copyOf(added);
        forwards = List.copyOf(forwards);
    }

    ServerBlock withHosts(HostsTable some) {
        return new ServerBlock(zones, rewrites, added, some, forwards);
    }

    /**
     * A zone that is forwarded, with exceptions.
     *
     * @param servers null for the host's name servers
     */
    record Forwarding(
            Name zone, List<Name> exceptions, @Nullable Forwarder servers, boolean forcesTcp) {
        Forwarding {
            exceptions = List.copyOf(exceptions);
        }

        boolean isFor(Name name) {
            return name.subdomain(zone) && exceptions.stream().noneMatch(name::subdomain);
        }
    }

    /** The number of labels, including the root, of the closest zone that contains the name; 0 if none does. */
    int closeness(Name name) {
        return zones.stream()
                .filter(name::subdomain)
                .mapToInt(Name::labels)
                .max()
                .orElse(0);
    }

    /** Returns the name to look up after rewriting, which may be unchanged. */
    Name rewritten(Name name) {
        Name current = name;
        for (NameRewrite rule : rewrites) {
            Optional<Name> other = rule.apply(current);
            if (other.isPresent()) {
                current = other.get();
                if (!rule.goesOn()) {
                    break;
                }
            }
        }
        return current;
    }

    ZoneAnswer answer(Name name, int type) {
        return added.stream()
                .map(names -> names.answer(name, type))
                .filter(answer -> !(answer instanceof NotOurs))
                .findFirst()
                .orElseGet(NotOurs::new);
    }

    /**
     * Returns empty if no server responded.
     *
     * @param usual for names without dedicated servers
     */
    Optional<Message> forward(Message query, Responder.Transport transport, Forwarder usual) {
        for (Forwarding each : forwards) {
            if (each.isFor(query.getQuestion().getName())) {
                return Objects.requireNonNullElse(each.servers(), usual)
                        .forward(query, each.forcesTcp() ? Responder.Transport.TCP : transport);
            }
        }
        return usual.forward(query, transport);
    }
}
