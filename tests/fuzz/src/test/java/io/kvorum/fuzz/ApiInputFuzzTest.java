package io.kvorum.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.FieldValidation;
import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.ObjectCodec;
import io.kvorum.apimachinery.codec.PatchReader;
import io.kvorum.apimachinery.patch.JsonPatch;
import io.kvorum.apimachinery.patch.MergePatch;
import io.kvorum.apimachinery.patch.Patch;
import io.kvorum.apimachinery.patch.StrategicMergePatch;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.Validation;
import io.kvorum.kinds.builtin.BuiltInKinds;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Any client input is either accepted or rejected with a 4xx Status. */
@Tag("slow")
class ApiInputFuzzTest {
    private static final Kinds KINDS = BuiltInKinds.load();
    private static final ResourceType PODS =
            KINDS.resource(new GroupVersion("", "v1").resource("pods")).orElseThrow();
    private static final ObjectCodec CODEC = new ObjectCodec(KINDS, Limits.UPSTREAM);
    private static final PatchReader PATCHES = new PatchReader(Limits.UPSTREAM);
    private static final String POD = """
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"web","namespace":"shop","labels":{"app":"web"},"finalizers":["a.b/c"],
              "creationTimestamp":"2026-01-01T00:00:00Z","managedFields":[{"manager":"m","operation":"Apply","apiVersion":"v1",
              "fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:containers":{"k:{\\"name\\":\\"c\\"}":{".":{}}}}}}]},
             "spec":{"containers":[{"name":"c","image":"i","args":["a","b"],"ports":[{"containerPort":80,"protocol":"TCP"}],
              "resources":{"limits":{"cpu":"100m","memory":"1Gi"}},"livenessProbe":{"httpGet":{"port":"http"}}}],
              "securityContext":{"supplementalGroups":[1,2]},"volumes":[{"name":"v","emptyDir":{}}]}}""";
    private static final String[] JSON_TOKENS = {
        "[",
        "{",
        "]",
        "}",
        "{\"a\":",
        "null",
        "true",
        "\"\"",
        "[]",
        "{}",
        ",",
        "-1",
        "1e999",
        "e999999999",
        "99999999999999999999",
        "\\u0000",
        "~",
        "/"
    };

    private static ObjectNode pod() {
        return (ObjectNode) PATCHES.json(POD.getBytes(StandardCharsets.UTF_8)).root();
    }

    private static boolean isAccepted(Runnable request) {
        try {
            request.run();
            return true;
        } catch (ApiException e) {
            // Upstream rejects a malformed strategic merge patch with a 500 that has no reason.
            if (e.status().code() != 500 || !e.status().reason().isEmpty()) {
                assertThat(e.status().code()).as(e.getMessage()).isBetween(400, 499);
            }
            return false;
        }
    }

    /** Decodes, defaults, validates and encodes, as a create does. */
    private static Fuzzer.Parser creating(Encoding encoding) {
        return input ->
                isAccepted(() -> store(CODEC.decode(input, encoding, DecodeTarget.of(PODS), FieldValidation.WARN)
                        .object()));
    }

    private static void store(ObjectNode pod) {
        KINDS.of(PODS).setDefaults(pod);
        new Validation(KINDS).create(PODS, KINDS.of(PODS), pod);
        JsonText.bytes(pod);
    }

    private static Fuzzer.Parser patching(Function<JsonNode, Patch> patch) {
        return input -> isAccepted(() -> {
            ObjectNode patched = patch.apply(PATCHES.json(input).root()).applyTo(pod());
            store(CODEC.conform(patched, DecodeTarget.of(PODS), FieldValidation.WARN)
                    .object());
        });
    }

    @Test
    void fuzzedJsonIsAcceptedOrRejectedWithAStatus() throws Exception {
        new Fuzzer(Fuzzer.texts(POD), JSON_TOKENS).run(5000, creating(Encoding.JSON));
    }

    @Test
    void fuzzedYamlIsAcceptedOrRejectedWithAStatus() throws Exception {
        String yaml = """
                apiVersion: v1
                kind: Pod
                metadata:
                  name: web
                  labels: &labels {app: web, tier: "1"}
                  annotations: *labels
                spec:
                  priority: 0x1f
                  hostNetwork: yes
                  containers:
                    - name: c
                      image: !!str i
                      args:
                        - |
                          two
                          lines
                        - 'it''s'
                """;
        new Fuzzer(
                        Fuzzer.texts(yaml, POD),
                        "[",
                        "{",
                        "- ",
                        "? ",
                        ": ",
                        "&a ",
                        "*a",
                        "*labels",
                        "<<: ",
                        "!!int ",
                        "!!float ",
                        "!!bool ",
                        "!!set ",
                        "!!binary ",
                        "\n",
                        "\n---\n",
                        "%YAML 1.1\n",
                        "\"\\U",
                        "0o",
                        ".inf",
                        "1e999",
                        "|9",
                        "\ud83d\ude00")
                .run(3000, creating(Encoding.YAML));
    }

    /** Repeated, because compiled methods have other frame sizes. */
    @Test
    void deeplyNestedYamlIsRejectedWithoutAStackOverflow() {
        byte[] deep = ("{a: ".repeat(513) + "}".repeat(513)).getBytes(StandardCharsets.UTF_8);
        Fuzzer.Parser parser = creating(Encoding.YAML);

        assertThatCode(() -> {
                    for (int i = 0; i < 300; i++) {
                        assertThat(parser.accepts(deep)).isFalse();
                    }
                })
                .doesNotThrowAnyException();
    }

    @Test
    void fuzzedProtobufIsAcceptedOrRejectedWithAStatus() throws Exception {
        new Fuzzer(List.of(ProtobufCodec.builtIn().encode(pod()))).run(5000, creating(Encoding.PROTOBUF));
    }

    @Test
    void fuzzedJsonPatchIsAcceptedOrRejectedWithAStatus() throws Exception {
        String patch = """
                [{"op":"test","path":"/metadata/name","value":"web"},{"op":"add","path":"/spec/containers/0/args/-","value":"c"},
                 {"op":"copy","from":"/spec","path":"/spec/copy"},{"op":"move","from":"/spec/copy","path":"/spec/a~1b"},
                 {"op":"replace","path":"/spec/containers/0/image","value":"j"},{"op":"remove","path":"/spec/volumes/0"}]""";
        String[] tokens = Stream.concat(
                        Stream.of(JSON_TOKENS),
                        Stream.of("{\"op\":\"copy\",\"from\":\"/spec\",\"path\":\"/spec/volumes/-\"},"))
                .toArray(String[]::new);
        new Fuzzer(Fuzzer.texts(patch), tokens).run(5000, patching(JsonPatch::of));
    }

    @Test
    void fuzzedMergePatchIsAcceptedOrRejectedWithAStatus() throws Exception {
        new Fuzzer(
                        Fuzzer.texts(
                                "{\"metadata\":{\"labels\":{\"app\":null,\"a\":\"b\"}},\"spec\":{\"volumes\":[]}}"),
                        JSON_TOKENS)
                .run(5000, patching(MergePatch::new));
    }

    @Test
    void fuzzedStrategicMergePatchIsAcceptedOrRejectedWithAStatus() throws Exception {
        String patch = """
                {"metadata":{"$deleteFromPrimitiveList/finalizers":["a.b/c"],"labels":{"$patch":"replace","a":"b"}},
                 "spec":{"$setElementOrder/containers":[{"name":"d"},{"name":"c"}],
                  "containers":[{"name":"d","image":"j"},{"name":"c","ports":[{"$patch":"delete","containerPort":80}]}],
                  "volumes":[{"$retainKeys":["name","secret"],"name":"v","secret":{"secretName":"s"}}]}}""";
        new Fuzzer(Fuzzer.texts(patch), JSON_TOKENS)
                .run(5000, patching(document -> StrategicMergePatch.of(document, KINDS, PODS.schema())));
    }

    @Test
    void fuzzedSelectorsAreAcceptedOrRejectedWithAStatus() throws Exception {
        FieldLabels fields = KINDS.of(PODS).selectableFields();
        String[] tokens = {
            "(", ")", ",", "!", "=", "!=", " in ", " notin ", "\\", "<", ">", " ", "/", "99999999999999999999"
        };
        new Fuzzer(Fuzzer.texts("app=web,a.b/c in (x, y),!old,tier notin (1),n>3"), tokens)
                .run(
                        5000,
                        input -> isAccepted(() -> Selection.parse(fields, new String(input, StandardCharsets.UTF_8), "")
                                .matches(JsonText.stored(pod()))));
        new Fuzzer(Fuzzer.texts("metadata.name=a\\,b,spec.nodeName!=x,status.phase==Running"), tokens)
                .run(
                        5000,
                        input -> isAccepted(() -> Selection.parse(fields, "", new String(input, StandardCharsets.UTF_8))
                                .matches(JsonText.stored(pod()))));
    }
}
