package io.kvorum.server.site;

import io.kvorum.http.client.ServerJson;
import io.kvorum.model.OperatorError;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.SiteOptions;
import io.kvorum.site.Change;
import io.kvorum.site.SettingsCipher;
import io.kvorum.site.SiteRecord;
import io.kvorum.site.SiteRollouts;
import io.kvorum.site.SiteSettingsFile;
import io.kvorum.site.SiteState;
import io.kvorum.site.UpgradePlanner;
import io.kvorum.status.ClusterStatus;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Serves {@code k3s site get} and {@code set}, and the settings that a joining server inherits. Thread-safe. */
public record SiteSettingsRoutes(
        ServerConfig config,
        SiteRules rules,
        SiteRecord record,
        SettingsCipher cipher,
        Supplier<ClusterStatus> status) {
    public static final String PATH = "/v1-k3s/site-settings";

    static final String INHERITED_PATH = "/v1-k3s/inherited-settings";

    /** The arguments of {@code k3s site set}. */
    public record Request(List<String> assignments, boolean dryRun) {}

    /** The response to {@code k3s site get}. */
    public record Listing(List<SiteOptions.Setting> settings) {}

    record Values(Map<String, List<String>> values) {}

    List<Route> routes() {
        return List.of(
                Route.of(
                        INHERITED_PATH,
                        List.of("GET"),
                        Route.Access.SERVERS,
                        exchange -> ServerJson.respond(exchange, 200, new Values(rules.storedValues()))),
                Route.of(
                        PATH,
                        List.of("GET", "POST"),
                        Route.Access.ADMINISTRATORS,
                        exchange -> ServerJson.respond(
                                exchange,
                                200,
                                exchange.method().equals("GET")
                                        ? new Listing(config.site().options().describe())
                                        : set(SiteRollouts.body(exchange, Request.class)))));
    }

    private UpgradePlanner.Plan set(Request request) throws IOException {
        SiteState state = record.read();
        SiteRecord.requireIdle(state);
        Map<String, List<String>> explicit = new TreeMap<>(cipher.decrypt(state.settings()));
        SortedMap<String, List<String>> changes;
        boolean affectsAgents;
        try {
            changes = SiteOptions.parse(request.assignments());
            explicit.putAll(changes);
            affectsAgents = rules.affectsAgents(SiteSettingsFile.read(config.serverDirectory())
                    .with(explicit, "")
                    .values());
        } catch (OperatorError e) {
            throw new RequestRejected(400, String.valueOf(e.getMessage()));
        }
        ClusterStatus current = status.get();
        List<String> nodes = UpgradePlanner.nodesOf(current, affectsAgents, _ -> true);
        UpgradePlanner.requireAllNodes(current, nodes);
        var change = Change.ofSettings(List.copyOf(changes.keySet()), cipher.encrypt(explicit));
        return new UpgradePlanner.Plan(
                request.dryRun()
                        ? ""
                        : record.start(state, change, nodes, current.problemDetails())
                                .id(),
                change.subject(),
                nodes);
    }
}
