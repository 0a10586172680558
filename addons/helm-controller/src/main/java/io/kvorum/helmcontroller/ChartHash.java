package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.Secret;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.helmcontroller.migration.DefaultedFailurePolicy;
import io.kvorum.model.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Hashes a chart's fields, its HelmChartConfig and the Secrets it references. Helm runs again when the hash changes. Stateless. */
final class ChartHash {
    /** Sorts the fields, because clients may write them in any order. */
    private static final JsonMapper SORTED = JsonMapper.builder()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    private ChartHash() {}

    /** The Secrets whose changes trigger an upgrade. */
    static List<Chart.ValuesSecret> secrets(Chart chart) {
        return Stream.of(chart.spec(), chart.config())
                .flatMap(spec -> Chart.valuesSecrets(spec).stream())
                .filter(secret -> !secret.isOptional())
                .toList();
    }

    static String of(Chart chart, ObjectApi api) {
        MessageDigest digest = Sha256.digest();
        add(digest, sorted(DefaultedFailurePolicy.filledIn(chart.spec())));
        add(digest, sorted(chart.config()));
        for (Chart.ValuesSecret secret : secrets(chart)) {
            Map<String, String> data = api.find(
                            Secret.class, new ObjectKey(chart.key().namespace(), secret.name()))
                    .map(Secret::getData)
                    .orElse(Map.of());
            secret.keys().forEach(key -> add(digest, key + "=" + data.getOrDefault(key, "")));
        }
        return HexFormat.of().withUpperCase().formatHex(digest.digest());
    }

    private static String sorted(JsonNode spec) {
        return spec.isObject() ? SORTED.writeValueAsString(SORTED.treeToValue(spec, TreeMap.class)) : "";
    }

    private static void add(MessageDigest digest, String text) {
        digest.update(text.getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
    }
}
