package io.kvorum.apimachinery.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class NormalizerTest {
    private static final String CORE = "io.k8s.api.core.v1.";

    private static ObjectNode json(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "Probe|{'initialDelaySeconds':0,'terminationGracePeriodSeconds':0,'exec':{'command':[]}}|{'terminationGracePeriodSeconds':0,'exec':{}}",
                "Container|{'args':['a',null],'tty':false,'lifecycle':null}|{'name':'','args':['a',''],'resources':{}}",
                "NodeDaemonEndpoints|{}|{'kubeletEndpoint':{'Port':0}}",
                "NodeSelector|{'nodeSelectorTerms':[]}|{'nodeSelectorTerms':null}",
                "TypedLocalObjectReference|{}|{'apiGroup':null,'kind':'','name':''}",
                "TypedLocalObjectReference|{'apiGroup':''}|{'apiGroup':'','kind':'','name':''}",
                "ContainerStateRunning|{'startedAt':'0001-01-01T00:00:00Z'}|{'startedAt':null}",
                "Taint|{'timeAdded':'0001-01-01T00:00:00Z'}|{'effect':'','key':'','timeAdded':null}",
                "Taint|{'timeAdded':null}|{'effect':'','key':''}",
                "ResourceRequirements|{'limits':{'a':'100u','b':'1.125','c':null}}|{'limits':{'a':'1m','b':'1.125','c':'0'}}"
            })
    void anObjectTakesTheFormOfItsGoType(String type, String given, String expected) {
        ObjectNode object = json(given);

        Normalizer.normalize(CORE + type, object);

        assertThat(object).isEqualTo(json(expected));
    }

    @Test
    void aCustomResourceStoresWholeNumbersAsIntegers() {
        ObjectNode object = json("{'spec':{'a':1.0,'b':[2.5],'c':''}}");

        Normalizer.normalize("com.example.v1.Widget", object);

        assertThat(object).isEqualTo(json("{'spec':{'a':1,'b':[2.5],'c':''}}"));
    }

    @Test
    void aRequestKeepsAnEmptyListThatIsAlwaysWritten() {
        ObjectNode selector = json("{'nodeSelectorTerms':[]}");

        Normalizer.normalizeRequest(CORE + "NodeSelector", selector);

        assertThat(selector).isEqualTo(json("{'nodeSelectorTerms':[]}"));
    }

    @Test
    void aNestedSchemaLosesUnknownKeysAndZeros() {
        ObjectNode schema = json("{'items':{'type':'string','in this order.':null,'nullable':false,'minLength':0}}");

        Normalizer.normalize(NestedSchemas.SCHEMA, schema);

        assertThat(schema).isEqualTo(json("{'items':{'type':'string','minLength':0}}"));
    }

    /** Compares the protobuf tables' zeros.txt with go-fields.txt. */
    @Test
    void zerosMeanTheSameInProtobufAndJson() {
        ProtobufCodec protobuf = ProtobufCodec.builtIn();
        BuiltInCatalogue catalogue = BuiltInCatalogue.load();
        List<String> schemas = catalogue.schemaNames().stream()
                .filter(name -> name.startsWith("io.k8s.api.") && protobuf.knows(name))
                .toList();

        assertThat(schemas).isNotEmpty().allSatisfy(schema -> {
            ObjectNode zeros = json("{}");
            for (ObjectSchema.Field field :
                    catalogue.schema(schema).orElseThrow().fields()) {
                if (field.type() instanceof ObjectSchema.FieldType.Scalar scalar
                        && ScalarForm.isZero(ScalarForm.zero(scalar), scalar.form())) {
                    zeros.set(field.name(), ScalarForm.zero(scalar));
                }
            }
            ObjectNode decoded = protobuf.decode(protobuf.encode(zeros, schema), schema);
            Normalizer.normalize(schema, zeros);
            Normalizer.normalize(schema, decoded);
            assertThat(decoded).as(schema).isEqualTo(zeros);
        });
    }

    @Test
    void theTableNamesOnlyFieldsOfTheCatalogue() throws IOException {
        try (InputStream table = Objects.requireNonNull(GoFields.class.getResourceAsStream("go-fields.txt"))) {
            List<List<String>> lines = new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.replaceAll("[*!]", "").split(" ")))
                    .toList();

            assertThat(lines)
                    .isNotEmpty()
                    .allSatisfy(words -> assertThat(BuiltInCatalogue.load()
                                    .schema(words.getFirst())
                                    .orElseThrow()
                                    .fields())
                            .extracting(ObjectSchema.Field::name)
                            .containsAll(words.subList(1, words.size())));
        }
    }
}
