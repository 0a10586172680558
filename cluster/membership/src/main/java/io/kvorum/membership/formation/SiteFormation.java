package io.kvorum.membership.formation;

import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.Segment;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.membership.formation.FormationFile.Role;
import io.kvorum.pki.ServerToken;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits until a new host has found its cluster at the virtual IP, or is elected to create it. Used once, by the starting thread. */
public final class SiteFormation {
    private static final String MAGIC = "kvorum-formation-1";
    private static final Duration ROUND = Duration.ofMillis(500);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final int MAX_BYTES = 512;

    /**
     * The settings of a new host.
     *
     * @param own the node's address, and the port of the broadcasts
     * @param site the API at the virtual IP
     * @param hasData tests whether a restore has put a datastore on this host
     * @param backups is asked only while no cluster responds, and does not block
     */
    public record Config(
            FormationFile file,
            ServerToken token,
            int expected,
            InetSocketAddress own,
            URI site,
            BooleanSupplier hasData,
            boolean isWitness,
            Supplier<Finding> backups) {}

    /**
     * The result of this host's search of its backup targets.
     *
     * @param backup see {@link Vote#backup}
     * @param awaited what it waits for, if it is undecided
     */
    public record Finding(long backup, String awaited) {
        public static final Finding NOTHING = new Finding(Vote.NO_BACKUP, "");

        public static Finding waitingFor(String awaited) {
            return new Finding(Vote.UNDECIDED, awaited);
        }
    }

    private final Config config;
    private final Consumer<String> onWait;
    private final SiteKey key;
    private final FounderElection election;
    private final long startNanos = System.nanoTime();
    private String reported = "";

    /** The last host that announced this site with another token. Anyone on the segment can send such a message. */
    private String otherTokenHost = "";

    private Duration otherTokenHeard = Duration.ZERO;

    /** @param onWait receives each new description of what the host waits for */
    public SiteFormation(Config config, Consumer<String> onWait) {
        this.config = config;
        this.onWait = onWait;
        this.key = new SiteKey(config.token().password());
        this.election = new FounderElection(
                config.expected(),
                new FounderElection.Elector(
                        config.isWitness(), config.file().role().isPresent()),
                config.file().vote().orElseGet(() -> Vote.first(ServerToken.newPassword(), config.isWitness())));
    }

    /** Returns the token with the verified hash of the cluster's CA, or empty if this host starts its own datastore. There is no timeout. */
    public Optional<ServerToken> await() throws InterruptedException {
        while (true) {
            try {
                return search();
            } catch (IOException e) {
                report("the network: " + e.getMessage());
                Thread.sleep(CONNECT_LIMIT);
            }
        }
    }

    private Optional<ServerToken> search() throws IOException, InterruptedException {
        var segment = new Segment(config.own());
        InetSocketAddress destination = segment.destination()
                .orElseThrow(() -> new IOException(config.own().getHostString() + " has no broadcast address"));
        Optional<Role> role = config.file().role();
        try (DatagramSocket socket = segment.listen(destination)) {
            while (role.equals(Optional.of(Role.JOINER)) || !config.hasData().getAsBoolean()) {
                Optional<String> ca = siteCa();
                Optional<ServerToken> verified = ca.flatMap(this::verify);
                if (verified.isPresent()) {
                    if (!role.equals(Optional.of(Role.JOINER))) {
                        config.file().write(Role.JOINER.name());
                    }
                    return verified;
                }
                if (ca.isEmpty() && founds(role, segment, destination)) {
                    config.file().write(Role.FOUNDER.name());
                    break;
                }
                receive(socket);
            }
        }
        return Optional.empty();
    }

    private Optional<String> siteCa() {
        return TrustedCluster.caIfServing(config.site(), CONNECT_LIMIT);
    }

    private Optional<ServerToken> verify(String caPem) {
        String hash = ServerToken.hash(caPem);
        String obstacle = "its token differs from this host's";
        try {
            if (hash.equalsIgnoreCase(config.token().caHash())
                    || (config.token().caHash() == null
                            && key.proves(
                                    hash,
                                    TrustedCluster.unverified(config.site())
                                            .get(SiteKey.PROOF_PATH, ServerJson.Message.class)
                                            .message()))) {
                return Optional.of(
                        new ServerToken(hash, "server", config.token().password()));
            }
        } catch (ServerRequestFailed e) {
            obstacle = e.isRejection() ? "it has not proved that it has the token" : "it does not respond";
        }
        report("the cluster at %s to accept it: %s".formatted(config.site(), obstacle));
        return Optional.empty();
    }

    private boolean founds(Optional<Role> role, Segment segment, InetSocketAddress destination) throws IOException {
        if (config.token().caHash() != null) {
            report("its cluster to respond at " + config.site());
            return false;
        }
        Finding finding = config.backups().get();
        if (role.equals(Optional.of(Role.FOUNDER))) {
            if (finding.backup() == Vote.UNDECIDED) {
                report(finding.awaited());
            }
            return finding.backup() != Vote.UNDECIDED;
        }
        Vote before = election.own();
        if (election.step(finding.backup(), elapsed())) {
            return true;
        }
        Vote own = election.own();
        // The role stays, because the node's name depends on it. If a lost vote lets two hosts restore, the later one
        // supersedes the other.
        if (!own.equals(before) && role.isEmpty()) {
            config.file().write(own.text());
        }
        if (election.takesPart()) {
            String text = prefix() + own.text();
            segment.send((text + " " + key.sign(text)).getBytes(StandardCharsets.US_ASCII), destination);
        }
        report(finding.backup() == Vote.UNDECIDED ? finding.awaited() : awaitedHosts());
        return false;
    }

    private String awaitedHosts() {
        Vote own = election.own();
        if (!election.takesPart()) {
            return "its cluster to respond at " + config.site();
        }
        if (election.first().backup() == Vote.UNDECIDED) {
            return "another new host, which looks into its backup targets; see its console";
        }
        if (!own.candidate().isEmpty() && !own.isFor(own)) {
            return "another new host to create the cluster at " + config.site();
        }
        if (election.hosts() >= config.expected() && !hearsOtherToken()) {
            return "the votes of the other new hosts";
        }
        return "a cluster at %s, or for %d new hosts with the same token and virtual IP; it sees %d, including itself. %s"
                .formatted(
                        config.site(),
                        config.expected(),
                        election.hosts(),
                        hearsOtherToken()
                                ? "The host " + otherTokenHost + " has another token"
                                : "The hosts need UDP port " + config.own().getPort());
    }

    /** Sites on one segment may share a token. */
    private String prefix() {
        return "%s %s %d ".formatted(MAGIC, config.site(), config.expected());
    }

    private void receive(DatagramSocket socket) throws IOException, InterruptedException {
        socket.setSoTimeout((int) ROUND.toMillis() / 4);
        long endNanos = System.nanoTime() + ROUND.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            var packet = new DatagramPacket(new byte[MAX_BYTES], MAX_BYTES);
            try {
                socket.receive(packet);
            } catch (SocketTimeoutException _) {
                continue;
            }
            String text = new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII);
            int end = text.lastIndexOf(' ');
            if (text.startsWith(prefix())
                    && end > prefix().length()
                    && key.verifies(text.substring(0, end), text.substring(end + 1))) {
                Vote.parse(text.substring(prefix().length(), end)).ifPresent(vote -> election.hear(vote, elapsed()));
            } else if (text.startsWith(prefix())) {
                // Keep one host while it is heard, so that the message does not alternate.
                String sender = packet.getAddress().getHostAddress();
                if (sender.equals(otherTokenHost) || !hearsOtherToken()) {
                    otherTokenHost = sender;
                    otherTokenHeard = elapsed();
                }
            }
        }
    }

    private boolean hearsOtherToken() {
        return !otherTokenHost.isEmpty() && elapsed().minus(otherTokenHeard).compareTo(ROUND.multipliedBy(10)) < 0;
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void report(String awaited) {
        if (!awaited.equals(reported)) {
            reported = awaited;
            onWait.accept(awaited);
        }
    }
}
