package io.kvorum.server.store;

import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.membership.MemberDiscovery;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.succession.Departure;
import io.kvorum.membership.succession.SuccessionWatch;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.UrlHost;
import io.kvorum.mvcc.Operation;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.store.Consistency;
import io.kvorum.supervisor.Route;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Wires the components with which a member finds the others, and a later cluster. A drill neither supersedes nor follows one. Used by the starting thread. */
final class SuccessionStartup {
    private final ServerConfig config;
    private final ShutdownStack parts;
    private final EmbeddedStore store;
    private final MemberIdentity member;
    private final Runnable onSuperseded;

    private @Nullable SuccessionWatch watch;

    SuccessionStartup(
            ServerConfig config,
            ShutdownStack parts,
            EmbeddedStore store,
            MemberIdentity member,
            Runnable onSuperseded) {
        this.config = config;
        this.parts = parts;
        this.store = store;
        this.member = member;
        this.onSuperseded = onSuperseded;
    }

    /** Returns the addresses at which a server finds its site, whichever hosts that has. */
    static List<URI> siteUrls(ServerConfig config) {
        return Stream.concat(
                        config.listener().virtualAddresses().stream().map(address -> urlOf(config, address)),
                        Stream.ofNullable(config.cluster().server()))
                .toList();
    }

    static URI urlOf(ServerConfig config, String address) {
        return URI.create(
                "https://" + UrlHost.of(address) + ":" + config.listener().port());
    }

    /** Starts the broadcasts. The answers to the first ones are kept for {@link #start}. */
    void discover(ServerFiles files, JRaftLog log) {
        if (config.backups().isDrill()) {
            return;
        }
        ServerCertificates certificates = files.certificates();
        var server = new SuccessionWatch.Server(
                config.serverDirectory(),
                member,
                config.listener().port(),
                config.listener().virtualAddresses(),
                siteUrls(config),
                this::origin,
                Trust.forServers(certificates.serverAuthorities(), certificates.live(certificates.supervisor())));
        SuccessionWatch created = new SuccessionWatch(store, server, cause -> {
            if (cause == Departure.Cause.SUPERSEDED) {
                onSuperseded.run();
            }
        });
        watch = parts.started("succession watch", created);
        MemberDiscovery discovery = EmbeddedStoreStartup.search(config.controlPlane(), member, log);
        discovery.answerStrangers(announcement -> {
            boolean isStranger = announcement.clusterId() != member.clusterId()
                    || log.members().stream().noneMatch(each -> each.id().equals(announcement.member()));
            if (isStranger) {
                created.heardStranger(announcement);
            }
            return isStranger;
        });
        parts.started("member discovery", discovery.start());
    }

    private String origin() {
        return store
                .range(
                        new Operation.Range(KeyRange.single(Key.of(Inspection.SYSTEM_NAMESPACE))),
                        Consistency.SERIALIZABLE)
                .answer()
                .items()
                .stream()
                .flatMap(item -> Inspection.uidOf(item.value()).stream())
                .findFirst()
                .orElse("");
    }

    void beginGeneration() {
        if (watch != null) {
            watch.beginGeneration(Files.exists(NodeFile.ETCD_SELF_RESTORED.inServer(config.serverDirectory())));
        }
    }

    /** Returns the routes to serve. */
    List<Route> start() {
        if (watch == null) {
            return List.of();
        }
        watch.start();
        return List.of(watch.route());
    }
}
