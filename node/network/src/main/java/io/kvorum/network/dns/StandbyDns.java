package io.kvorum.network.dns;

import io.kvorum.model.IpFamily;
import io.kvorum.network.StandbyState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The DNS server of the standby, which answers from the state that {@link ClusterDns} has saved. One owner opens and closes it. */
public final class StandbyDns implements AutoCloseable {
    private static final String SETTINGS = "dns";
    private static final String ADDRESSES = "dns-addresses";
    private static final String RANGES = "dns-ranges";
    private static final String CUSTOM = "dns-custom";
    private static final String LOCAL_ONLY = "local";

    private final List<DnsServer> servers = new ArrayList<>();

    /** Listens in each family, unless the node runs no DNS server. */
    public StandbyDns(StandbyState state, List<IpFamily> families, InstantSource clock) throws IOException {
        List<String> settings = state.first(SETTINGS);
        if (settings.isEmpty()) {
            return;
        }
        var config = new DnsConfig(
                state.first(ADDRESSES),
                families,
                settings.get(0),
                state.first(RANGES),
                () -> Path.of(settings.get(1)),
                !settings.getLast().equals(LOCAL_ONLY));
        var factory = new ResponderFactory(config, clock);
        SortedMap<String, String> files = new TreeMap<>();
        state.all(CUSTOM).forEach(row -> files.put(row.get(0), row.get(1)));
        CustomDns custom = factory.readCustom(files);
        Responder responder = factory.create(new SavedClusterView(state), () -> custom);
        for (IpFamily family : families) {
            servers.add(DnsServer.open(
                    new InetSocketAddress(DnsConfig.localAddress(family), DnsConfig.STANDBY_PORT), responder));
        }
    }

    static void save(DnsConfig config, SortedMap<String, String> customFiles, StandbyState state) {
        state.add(
                SETTINGS,
                config.domain(),
                config.resolvConf().get().toAbsolutePath().toString(),
                config.forwards() ? "forward" : LOCAL_ONLY);
        state.add(ADDRESSES, config.serviceAddresses());
        state.add(RANGES, config.ownRanges());
        customFiles.forEach((name, text) -> state.add(CUSTOM, name, text));
    }

    public boolean isListening() {
        return !servers.isEmpty();
    }

    /** Answers the queries that have arrived, and stops. */
    @Override
    public void close() {
        DnsServer.drainAndClose(servers);
    }
}
