package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.entity.PeerId;
import io.kvorum.files.AtomicFile;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Member addresses in addition to those in the Raft configuration, reported by the members themselves, by other members or
 * by an operator. A wrong entry is harmless: the peer must authenticate, and otherwise the next address is tried. The
 * addresses are stored in a file, so that members reconnect after their addresses changed while they were down. Thread-safe.
 *
 * <pre>
 *  one line each:  {@code <member> <number> <host> <port>}
 * </pre>
 */
public final class AddressBook {
    private static final Logger LOG = LoggerFactory.getLogger(AddressBook.class);
    private static final int MAX_OF_ONE = 3;

    private final Path file;
    private final MemberId self;
    private final InetSocketAddress advertised;
    private final Map<MemberId, List<Place>> places = new TreeMap<>(Comparator.comparingLong(MemberId::value));
    /** The address to dial next, if it is not the newest one. */
    private final Map<MemberId, Integer> turn = new HashMap<>();
    /** Held during disk writes, which may take seconds. It is a separate lock so that dialing does not wait. */
    private final Object writing = new Object();

    /**
     * One address of a member.
     *
     * @param number is larger for a newer address of the same member
     */
    public record Place(MemberId member, InetSocketAddress address, long number) {}

    public AddressBook(Path file, MemberId self, InetSocketAddress advertised) {
        this.file = file;
        this.self = self;
        this.advertised = PeerName.address(PeerName.of(self, advertised));
        read();
        if (announceSelf()) {
            save();
        }
    }

    private void read() {
        if (!Files.exists(file)) {
            return;
        }
        try {
            for (String line : Files.readAllLines(file)) {
                String[] words = line.split(" ");
                var member = new MemberId(Long.parseUnsignedLong(words[0], 16));
                enter(new Place(
                        member, PeerName.address(words[2], Integer.parseInt(words[3])), Long.parseLong(words[1])));
            }
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to read the whole member address file; missing addresses will be rediscovered");
        }
    }

    /** Returns true if this member's address has changed since the last start. */
    private boolean announceSelf() {
        Optional<Place> last = newest(self);
        boolean isNews = last.isEmpty() || !last.get().address().equals(advertised);
        if (isNews) {
            correctSelf(last.map(Place::number).orElse(0L));
        }
        return isNews;
    }

    private synchronized boolean enter(Place place) {
        List<Place> known = places.computeIfAbsent(place.member(), _ -> new ArrayList<>());
        if (!known.isEmpty() && known.getFirst().number() >= place.number()) {
            return false;
        }
        boolean isNews = known.isEmpty() || !known.getFirst().address().equals(place.address());
        known.removeIf(old -> old.address().equals(place.address()));
        known.addFirst(place);
        if (known.size() > MAX_OF_ONE) {
            known.removeLast();
        }
        if (isNews) {
            turn.remove(place.member());
        }
        return isNews;
    }

    private synchronized Optional<Place> newest(MemberId member) {
        List<Place> known = places.getOrDefault(member, List.of());
        return known.isEmpty() ? Optional.empty() : Optional.of(known.getFirst());
    }

    /** Merges the addresses from another member, and returns the members whose address changed. */
    public List<MemberId> merge(List<Place> heard) {
        List<MemberId> news = new ArrayList<>();
        for (Place place : heard) {
            if (place.member().equals(self)) {
                boolean isOutdated = !place.address().equals(advertised)
                        && place.number() >= newest(self).map(Place::number).orElse(0L);
                if (isOutdated) {
                    correctSelf(place.number());
                    news.add(self);
                }
            } else if (enter(place)) {
                news.add(place.member());
            }
        }
        if (!news.isEmpty()) {
            save();
        }
        return List.copyOf(news);
    }

    private synchronized void correctSelf(long above) {
        places.remove(self);
        var _ = enter(new Place(self, advertised, above + 1));
    }

    /** Records an address from an external source. Returns true if it is new. */
    public boolean learn(MemberId member, InetSocketAddress address) {
        if (member.equals(self)) {
            return false; // this member's own address is authoritative
        }
        InetSocketAddress plain = PeerName.address(PeerName.of(member, address));
        boolean isNews;
        synchronized (this) {
            Optional<Place> known = newest(member);
            if (known.isPresent() && known.get().address().equals(plain)) {
                return false; // keeps the number that the member assigned to this address
            }
            isNews = enter(new Place(member, plain, known.map(Place::number).orElse(0L) + 1));
        }
        if (isNews) {
            save();
        }
        return isNews;
    }

    /** The newest address of each member. */
    public synchronized List<Place> newest() {
        return places.values().stream()
                .filter(known -> !known.isEmpty())
                .map(List::getFirst)
                .toList();
    }

    /** The address to dial for the member. */
    public InetSocketAddress current(MemberId member, InetSocketAddress configured) {
        return newest(member).map(Place::address).orElse(configured);
    }

    synchronized InetSocketAddress toDial(PeerId peer) {
        List<InetSocketAddress> all = all(peer);
        return all.get(turn.getOrDefault(PeerName.id(peer), 0) % all.size());
    }

    synchronized List<InetSocketAddress> all(PeerId peer) {
        List<InetSocketAddress> all = new ArrayList<>();
        places.getOrDefault(PeerName.id(peer), List.of()).forEach(place -> all.add(place.address()));
        InetSocketAddress configured = PeerName.address(peer);
        if (!all.contains(configured)) {
            all.add(configured);
        }
        return all;
    }

    /** Records that the member did not respond at this address, so that the next address is tried. */
    synchronized void failed(PeerId peer, InetSocketAddress dialled) {
        List<InetSocketAddress> all = all(peer);
        int at = all.indexOf(dialled);
        if (all.size() > 1 && toDial(peer).equals(dialled)) {
            turn.put(PeerName.id(peer), (at + 1) % all.size());
        }
    }

    private void save() {
        synchronized (writing) {
            write(text());
        }
    }

    private synchronized String text() {
        StringBuilder text = new StringBuilder();
        for (List<Place> known : places.values()) {
            for (Place place : known.reversed()) {
                text.append("%s %d %s %d%n"
                        .formatted(
                                place.member(),
                                place.number(),
                                place.address().getHostString(),
                                place.address().getPort()));
            }
        }
        return text.toString();
    }

    private void write(String text) {
        try {
            AtomicFile.write(file, text, "rw-r--r--");
        } catch (UncheckedIOException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to save the member address file; a restart may have to rediscover the addresses");
        }
    }
}
