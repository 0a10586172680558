package io.kvorum.status;

import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Stores the acknowledged problems in a ConfigMap, so that all servers and backups have them. Thread-safe. */
public final class Acknowledgements {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps";
    private static final String NAME = "kvorum-acknowledged-problems";
    private static final String PATH = CONFIG_MAPS + "/" + NAME;
    /** The oldest entry is dropped beyond this number. */
    private static final int MAX_ENTRIES = 100;

    private static final int ATTEMPTS = 5;

    private final ClusterApi api;

    Acknowledgements(ClusterApi api) {
        this.api = api;
    }

    /** Reads this server's replica, which needs no quorum. */
    public List<Acknowledgement> list() throws IOException {
        return api.find(PATH + "?resourceVersion=0").map(Acknowledgements::read).orElse(List.of());
    }

    void add(Acknowledgement added) throws IOException {
        update(stored -> Stream.concat(Stream.of(added), without(stored, Set.of(added.id())).stream())
                .limit(MAX_ENTRIES)
                .toList());
    }

    public void remove(Set<String> ids) throws IOException {
        update(stored -> without(stored, ids));
    }

    private static List<Acknowledgement> without(List<Acknowledgement> all, Set<String> ids) {
        return all.stream().filter(each -> !ids.contains(each.id())).toList();
    }

    private void update(UnaryOperator<List<Acknowledgement>> change) throws IOException {
        for (int i = 0; i < ATTEMPTS; i++) {
            Optional<ObjectNode> stored = api.find(PATH);
            ObjectNode configMap = stored.orElseGet(Acknowledgements::empty);
            List<Acknowledgement> changed = change.apply(read(configMap));
            configMap.putObject("data").put("problems", StatusJson.tree(changed).toString());
            if (stored.isPresent() ? api.replace(PATH, configMap) : api.create(CONFIG_MAPS, configMap)) {
                return;
            }
        }
        throw new IOException("the ConfigMap " + NAME + " keeps changing");
    }

    private static ObjectNode empty() {
        ObjectNode configMap =
                JsonMapper.shared().createObjectNode().put("apiVersion", "v1").put("kind", "ConfigMap");
        configMap.putObject("metadata").put("name", NAME);
        return configMap;
    }

    /** Invalid content acknowledges nothing. */
    private static List<Acknowledgement> read(JsonNode configMap) {
        try {
            return JsonMapper.shared()
                    .readTree(configMap.at("/data/problems").asString("[]"))
                    .valueStream()
                    .limit(MAX_ENTRIES)
                    .map(json -> new Acknowledgement(
                            json.path("id").asString(""),
                            StatusJson.severity(json.path("severity")),
                            StatusJson.time(json.path("until"))))
                    .toList();
        } catch (JacksonException | DateTimeException _) {
            return List.of();
        }
    }
}
