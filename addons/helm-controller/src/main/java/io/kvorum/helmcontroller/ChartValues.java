package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.kvorum.client.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Builds the inputs of a chart's Job, with K3s's names: a Secret with the values and a ConfigMap with the chart archive. Stateless. */
final class ChartValues {
    private static final String REPO_CA = "RepoCA";

    private ChartValues() {}

    static Secret secret(Chart chart) {
        Map<String, String> data = new LinkedHashMap<>();
        put(data, "HelmChart", chart.spec());
        put(data, "HelmChartConfig", chart.config());
        if (!chart.text("repoCA").isEmpty()) {
            data.put(REPO_CA, chart.text("repoCA"));
        }
        return new SecretBuilder()
                .withMetadata(metadata(chart, "chart-values-" + chart.name()))
                .withType("helmcharts.helm.cattle.io/values")
                .withStringData(data)
                .build();
    }

    private static void put(Map<String, String> data, String kind, JsonNode spec) {
        String text = spec.path("valuesContent").asString("");
        if (!text.isEmpty()) {
            data.put(kind + "ValuesContent", text);
        }
        if (!spec.path("values").isEmpty()) {
            // JSON is valid YAML
            data.put(kind + "Values", spec.path("values").toString());
        }
    }

    static ConfigMap content(Chart chart) {
        var map = new ConfigMapBuilder().withMetadata(metadata(chart, "chart-content-" + chart.name()));
        String archive = chart.text("chartContent");
        return (archive.isEmpty() ? map : map.addToData(chart.name() + ".tgz.base64", archive)).build();
    }

    private static ObjectMeta metadata(Chart chart, String name) {
        return new ObjectMetaBuilder()
                .withNamespace(chart.key().namespace())
                .withName(name)
                .withOwnerReferences(ChartJob.owner(chart))
                .build();
    }

    /** The volume sources of the values files, whose names sort from lowest to highest precedence. */
    static ArrayNode valueSources(Chart chart, Secret values) {
        ArrayNode sources = Json.array();
        int rank = 0;
        for (String kind : List.of("HelmChart", "HelmChartConfig")) {
            var own = sources.addObject().putObject("secret");
            own.put("name", values.getMetadata().getName());
            ArrayNode items = own.putArray("items");
            int number = 0;
            for (String part : List.of("ValuesContent", "Values")) {
                if (values.getStringData().containsKey(kind + part)) {
                    item(items, kind + part, "values-%d-%03d-%s-%s.yaml".formatted(rank, number++, kind, part));
                }
            }
            if (items.isEmpty()) {
                sources.remove(sources.size() - 1);
            }
            for (Chart.ValuesSecret each : Chart.valuesSecrets(rank == 0 ? chart.spec() : chart.config())) {
                var other = sources.addObject().putObject("secret");
                other.put("name", each.name()).put("optional", each.isOptional());
                ArrayNode keys = other.putArray("items");
                for (String key : each.keys()) {
                    item(keys, key, "values-%d-%03d-%s-ValuesSecret.yaml".formatted(rank, ++number + 1, kind));
                }
            }
            rank++;
        }
        return sources;
    }

    /** The volume sources with the repository's CA certificates. */
    static ArrayNode authoritySources(Chart chart, Secret values) {
        ArrayNode sources = Json.array();
        if (values.getStringData().containsKey(REPO_CA)) {
            var own = sources.addObject().putObject("secret");
            own.put("name", values.getMetadata().getName());
            item(own.putArray("items"), REPO_CA, "repo-ca.crt");
        }
        chart.reference("repoCAConfigMap")
                .ifPresent(name -> sources.addObject().putObject("configMap").put("name", name));
        return sources;
    }

    private static void item(ArrayNode items, String key, String path) {
        items.addObject().put("key", key).put("path", path);
    }
}
