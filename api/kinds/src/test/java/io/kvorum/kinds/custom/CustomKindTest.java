package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.FieldValidation;
import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.ObjectCodec;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.kinds.CustomResource;
import io.kvorum.kinds.Defaults;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.Samples;
import io.kvorum.kinds.Validation;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Tests the decoding and validation of custom resources against the schema of the field {@code spec.a}. */
final class CustomKindTest {
    private static CustomResource resource(String ofSpec, String more) {
        ObjectNode definition = Samples.json("""
                {'metadata':{'name':'tills.shop.example'},'spec':{'group':'shop.example','scope':'Cluster',%s
                 'names':{'plural':'tills','kind':'Till'},'versions':[{'name':'v1','served':true,'storage':true,
                 'schema':{'openAPIV3Schema':{'type':'object','properties':{'spec':{'type':'object','properties':{'a':%s}}}}}}]}}""".formatted(more, ofSpec));
        return new Definition(definition)
                .resources(new RegexCache(), (objects, _) -> objects)
                .getFirst();
    }

    /** Clusters have hundreds of definitions with unused versions. */
    @Test
    void schemaIsCompiledOnFirstUse() {
        ObjectNode whole = Samples.json("""
                {'metadata':{'name':'tills.shop.example'},'spec':{'group':'shop.example','names':{'plural':'tills','kind':'Till'},
                 'versions':[{'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object',
                 'properties':{'spec':{'type':'object','properties':{'a':{'type':'string'}}}}}}}]}}""");
        var reads = new AtomicInteger();
        CustomResource resource = new Definition(Definition.outline(whole.deepCopy()))
                .resources(new RegexCache(), (objects, _) -> objects, () -> {
                    reads.incrementAndGet();
                    return whole;
                })
                .getFirst();
        Kinds kinds = Samples.KINDS.with(List.of(resource));
        kinds.contentHash(resource.type().groupVersion());
        assertThat(reads).hasValue(0);

        assertThat(kinds.schema("example.shop.v1.Till.spec").orElseThrow().field("a"))
                .isPresent();
        assertThat(kinds.schema("example.shop.v1.TillList")).isPresent();
        assertThat(kinds.schema("example.shop.v1.Tiller")).isEmpty();
        assertThat(reads).hasValue(1);
    }

    private static ObjectNode read(CustomResource resource, String value) {
        Kinds kinds = Samples.KINDS.with(List.of(resource));
        String json = "{'apiVersion':'shop.example/v1','kind':'Till','metadata':{'name':'t'},'spec':{'a':%s}}"
                .formatted(value);
        ObjectNode object = new ObjectCodec(kinds, Limits.UPSTREAM)
                .decode(
                        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        Encoding.JSON,
                        DecodeTarget.of(resource.type()),
                        FieldValidation.IGNORE)
                .object();
        Defaults.apply(resource.type(), resource.kind(), object);
        return object;
    }

    private static List<String> problems(CustomResource resource, ObjectNode object) {
        List<Cause> causes =
                new Validation(Samples.KINDS.with(List.of(resource))).create(resource.type(), resource.kind(), object);
        return causes.stream()
                .map(cause -> cause.field() + ": " + cause.message())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{'type':'integer'}|'x'|spec.a: Invalid value: \"string\": spec.a in body must be of type integer: \"string\"",
                "{'type':'integer'}|true|spec.a: Invalid value: \"boolean\": spec.a in body must be of type integer: \"boolean\"",
                "{'type':'object'}|[]|spec.a: Invalid value: \"array\": spec.a in body must be of type object: \"array\"",
                "{'type':'array','items':{'type':'string'}}|['x',null]|spec.a[1]: Invalid value: \"null\": spec.a[1] in body must be of type string: \"null\"",
                "{'type':'object','additionalProperties':{'type':'string'}}|{'b':1}|spec.a.b: Invalid value: \"integer\": spec.a.b in body must be of type string: \"integer\"",
                "{'x-kubernetes-int-or-string':true}|0.5|spec.a: Invalid value: \"number\": spec.a in body must be of type integer,string: \"number\"",
                "{'type':'string','enum':['x','y']}|'z'|spec.a: Unsupported value: \"z\": supported values: \"x\", \"y\"",
                "{'type':'array','x-kubernetes-list-type':'set','items':{'type':'string'}}|['x','x']|spec.a[1]: Duplicate value: \"x\"",
                "{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k','p'],'items':{'type':'object','properties':{'k':{'type':'integer'},'p':{'type':'string','default':'TCP'}}}}|[{'k':1},{'k':2},{'k':1,'p':'TCP'}]|spec.a[2]: Duplicate value: {\"k\":1,\"p\":\"TCP\"}",
                "{'type':'object','x-kubernetes-embedded-resource':true}|{'kind':'Pod'}|spec.a.apiVersion: Required value",
                "{'type':'object','minProperties':1}|{}|spec.a: Invalid value: 0: spec.a in body should have at least 1 properties",
                "{'type':'string','maxLength':2}|'\uD83D\uDE00\uD83D\uDE00\uD83D\uDE00'|spec.a: Too long: may not be more than 2 bytes",
                "{'type':'string','pattern':'(?=x)'}|'x'|spec.a: Invalid value: \"x\": spec.a in body should match '(?=x)', but pattern is invalid: error parsing regexp: invalid or unsupported Perl syntax: `(?=`",
            })
    void invalidValueIsRejectedWithItsPath(String schema, String value, String problem) {
        CustomResource resource = resource(schema, "");

        assertThat(problems(resource, read(resource, value))).containsExactly(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{'type':'array','items':{'type':'object','properties':{'b':{'type':'integer','default':7}}}}|[{},{'b':1}]|[{'b':7},{'b':1}]",
                "{'type':'object','additionalProperties':{'type':'object','properties':{'b':{'type':'integer','default':7}}}}|{'x':{}}|{'x':{'b':7}}",
                "{'type':'object','additionalProperties':{'type':'string'}}|{'x':null,'y':'z'}|{'y':'z'}",
                "{'type':'string','default':'d'}|null|'d'",
                "{'type':'string','default':'d','nullable':true}|null|null",
                "{'type':'object','nullable':true,'properties':{'b':{'type':'string'}}}|{'b':'x','c':1}|{'b':'x'}",
                "{'type':'object','nullable':true,'properties':{'b':{'type':'string'}}}|{'b':null}|{}",
                "{'x-kubernetes-int-or-string':true}|'25%'|'25%'",
                "{'x-kubernetes-int-or-string':true,'anyOf':[{'type':'integer'},{'type':'string'}]}|25|25",
                "{'x-kubernetes-preserve-unknown-fields':true}|[{'b':null}]|[{'b':null}]",
                "{'type':'object','x-kubernetes-preserve-unknown-fields':true,'properties':{'b':{'type':'object'}}}|{'b':{'c':1},'d':{'e':1}}|{'b':{},'d':{'e':1}}",
                "{'type':'object','x-kubernetes-embedded-resource':true}|{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'},'spec':{}}|{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'}}",
                "{'type':'string','maxLength':3}|'\uD83D\uDE00\uD83D\uDE00\uD83D\uDE00'|'\uD83D\uDE00\uD83D\uDE00\uD83D\uDE00'",
            })
    void valueIsPrunedAndDefaultedByItsSchema(String schema, String value, String stored) {
        CustomResource resource = resource(schema, "");
        ObjectNode object = read(resource, value);

        assertThat(problems(resource, object)).isEmpty();
        assertThat(object.at("/spec/a")).hasToString(stored.replace('\'', '"'));
    }

    @Test
    void errorsOfALongInvalidListAreTruncated() {
        CustomResource resource = resource("{'type':'array','items':{'type':'string'}}", "");
        String numbers = String.join(",", Collections.nCopies(10_000, "1"));

        assertThat(problems(resource, read(resource, "[" + numbers + "]"))).hasSize(100);
    }

    @Test
    void definitionWithoutASchemaKeepsAllFields() {
        CustomResource resource = resource("{'type':'string'}", "'preserveUnknownFields':true,");
        ObjectNode object = read(resource, "'x','b':{'c':1}");

        assertThat(object.path("spec")).hasToString("{\"a\":\"x\",\"b\":{\"c\":1}}");
    }
}
