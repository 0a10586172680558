package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.Samples;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StructuralSchemaTest {
    private static String problems(String schema) {
        ValidationErrors problems = new ValidationErrors();
        SchemaDefinition.check(Field.of(Samples.json(schema), ValidationPath.of("s"), problems), false);
        return String.join(
                "; ",
                problems.causes().stream()
                        .map(cause -> cause.field() + ": " + cause.message())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{'properties':{}}|s.type: Required value: must not be empty at the root",
                "{'type':'array','items':{'type':'string'}}|s.type: Invalid value: \"array\": must be object at the root",
                "{'type':'object','properties':{'a':{}}}|s.properties[a].type: Required value: must not be empty for specified object fields",
                "{'type':'object','properties':{'a':{'type':'array','items':{}}}}|s.properties[a].items.type: Required value: must not be empty for specified array items",
                "{'type':'object','properties':{'a':{'type':'int'}}}|s.properties[a].type: Unsupported value: \"int\": supported values: \"array\", \"boolean\", \"integer\", \"number\", \"object\", \"string\"",
                "{'type':'object','properties':{'a':{'type':'array'}}}|s.properties[a].items: Required value: must be specified",
                "{'type':'object','properties':{'a':{'x-kubernetes-embedded-resource':true,'x-kubernetes-preserve-unknown-fields':true}}}|s.properties[a].type: Required value: must be object if x-kubernetes-embedded-resource is true",
                "{'type':'object','properties':{'a':{'type':'array','uniqueItems':true,'items':{'type':'string'}}}}|s.properties[a].uniqueItems: Forbidden: uniqueItems cannot be set to true since the runtime complexity becomes quadratic",
                "{'type':'object','additionalProperties':false}|s.additionalProperties: Forbidden: must not be used at the root",
                "{'type':'object','properties':{'b':{'type':'object','properties':{'a':{'type':'string'}},'additionalProperties':false}}}|s.properties[b].additionalProperties: Forbidden: additionalProperties and properties are mutual exclusive",
                "{'type':'object','anyOf':[{'description':'d'}]}|s.anyOf[0].description: Forbidden: must be empty to be structural",
                "{'type':'object','properties':{'a':{'type':'string','pattern':'(a'}}}|s.properties[a].pattern: Invalid value: \"(a\": must be a valid regular expression, but isn't: error parsing regexp: missing closing ): `(a`",
            })
    void aSchemaThatIsNotStructuralIsRejected(String schema, String problem) {
        assertThat(problems(schema)).isEqualTo(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{'type':'object','x-kubernetes-preserve-unknown-fields':true}",
                "{'type':'object','properties':{'a':{'x-kubernetes-preserve-unknown-fields':true}}}",
                "{'type':'object','properties':{'a':{'x-kubernetes-int-or-string':true,'anyOf':[{'type':'integer'},{'type':'string'}]}}}",
                "{'type':'object','properties':{'a':{'x-kubernetes-int-or-string':true,'allOf':[{'anyOf':[{'type':'integer'},{'type':'string'}]}]}}}",
                "{'type':'object','properties':{'a':{'type':'string'},'b':{'type':'string'}},'oneOf':[{'required':['a']},{'required':['b']}]}",
                "{'type':'object','properties':{'a':{'type':'object','additionalProperties':{'type':'string'}}}}",
            })
    void structuralSchemaIsAccepted(String schema) {
        assertThat(problems(schema)).isEmpty();
    }
}
