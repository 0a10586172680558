package io.kvorum.kinds.custom.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.custom.SchemaDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class ExpressionRulesTest {
    private static final String SCHEMA = """
            {'type':'object',RULES 'properties':{'spec':{'type':'object',RULES_OF_SPEC 'properties':{
             'least':{'type':'integer'},'most':{'type':'integer'},
             'name':{'type':'string',RULES_OF_NAME 'maxLength':9},
             'since':{'type':'string',RULES_OF_TIME 'format':'date-time'},
             'limits':{'type':'object','additionalProperties':{'type':'integer',RULES_OF_LIMIT 'minimum':0}},
             'ports':{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['name'],'items':{'type':'object',
              RULES_OF_PORT 'required':['name'],'properties':{'name':{'type':'string'},'port':{'type':'integer'}}}},
             'words':{'type':'array','items':{'type':'string',RULES_OF_WORD 'maxLength':9}}}}}}""";

    private static ObjectNode json(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    /** @param place empty for the root, or one of SPEC, NAME, TIME, LIMIT, PORT and WORD */
    private static ObjectNode schema(String place, String rule) {
        String mark = place.isEmpty() ? "RULES " : "RULES_OF_" + place + " ";
        return json(SCHEMA.replace(mark, "'x-kubernetes-validations':[%s],".formatted(rule))
                .replaceAll("RULES(_OF_[A-Z]+)? ", ""));
    }

    private static List<String> texts(ValidationErrors problems) {
        return problems.causes().stream()
                .map(cause -> cause.field() + ": " + cause.message())
                .toList();
    }

    private static List<String> check(String place, String rule, String spec, @Nullable String before) {
        ValidationErrors problems = new ValidationErrors();
        ExpressionRules.of(schema(place, rule), true)
                .orElseThrow()
                .check(object(spec), before == null ? null : object(before), ValidationPath.ROOT, problems);
        return texts(problems);
    }

    private static ObjectNode object(String spec) {
        return json("{'apiVersion':'example.com/v1','kind':'Thing','metadata':{'name':'a','labels':{}},'spec':{%s}}"
                .formatted(spec));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "SPEC|{'rule':'self.least <= self.most'}|'least':2,'most':1|spec: Invalid value: failed rule: self.least <= self.most",
                "SPEC|{'rule':'self.least <= self.most','message':'too many'}|'least':2,'most':1|spec: Invalid value: too many",
                "SPEC|{'rule':'false','messageExpression':'string(self.least) + \\\" is too many\\\"'}|'least':2|spec: Invalid value: 2 is too many",
                "SPEC|{'rule':'false','message':'m','messageExpression':'string(self.most)'}|'least':2|spec: Invalid value: m",
                "SPEC|{'rule':'false','message':'m','reason':'FieldValueForbidden','fieldPath':'.least'}|'least':2|spec.least: Forbidden: m",
                "SPEC|{'rule':'false','message':'m','reason':'FieldValueRequired','fieldPath':'.limits.cpu'}|'least':2|spec.limits[cpu]: Required value: m",
                "SPEC|{'rule':'self.most > 1'}|'least':2|spec: Invalid value: no such key: most evaluating rule: self.most > 1",
                "NAME|{'rule':'self.startsWith(\\\"x\\\")','message':'no x'}|'name':'y'|spec.name: Invalid value: \"y\": no x",
                "LIMIT|{'rule':'self % 2 == 0','message':'odd'}|'limits':{'a':2,'b':3}|spec.limits[b]: Invalid value: 3: odd",
                "WORD|{'rule':'self != \\\"no\\\"','message':'no'}|'words':['yes','no']|spec.words[1]: Invalid value: \"no\": no",
                "~~|{'rule':'self.metadata.name == \\\"b\\\"','message':'wrong name'}|'least':1|: Invalid value: wrong name",
            })
    void ruleViolationIsReportedWithItsPath(String place, String rule, String spec, String problem) {
        assertThat(check(place, rule, spec, null)).containsExactly(problem);
    }

    @Test
    void transitionRuleIsSkippedWithoutAnOldValue() {
        String rule = "{'rule':'self == oldSelf','message':'fixed'}";

        assertThat(check("NAME", rule, "'name':'y'", null)).isEmpty();
        assertThat(check("NAME", rule, "'name':'y'", "'least':1")).isEmpty();
        assertThat(check("NAME", rule, "'name':'y'", "'name':'y'")).isEmpty();
        assertThat(check("NAME", rule, "'name':'y'", "'name':'x'"))
                .containsExactly("spec.name: Invalid value: \"y\": fixed");
    }

    @Test
    void listElementIsComparedWithTheOldElementWithTheSameKeys() {
        String rule = "{'rule':'self.port >= oldSelf.port','message':'lower'}";
        String before = "'ports':[{'name':'a','port':5},{'name':'b','port':1}]";

        assertThat(check("PORT", rule, "'ports':[{'name':'b','port':2},{'name':'a','port':4}]", before))
                .containsExactly("spec.ports[1]: Invalid value: lower");
    }

    @Test
    void ruleCanTestWhetherAnOldValueExists() {
        String rule =
                "{'rule':'oldSelf.hasValue() || self == \\\"new\\\"','optionalOldSelf':true,'message':'begin with new'}";

        assertThat(check("NAME", rule, "'name':'new'", null)).isEmpty();
        assertThat(check("NAME", rule, "'name':'y'", null)).hasSize(1);
        assertThat(check("NAME", rule, "'name':'y'", "'name':'new'")).isEmpty();
    }

    @Test
    void unchangedValuesAreNotValidatedAgain() {
        String rule = "{'rule':'self.startsWith(\\\"x\\\")','message':'no x'}";

        assertThat(check("NAME", rule, "'name':'y','least':1", "'name':'y','least':2"))
                .isEmpty();
        assertThat(check("NAME", rule, "'name':'z'", "'name':'y'")).hasSize(1);
        assertThat(check("WORD", rule, "'words':['y'],'least':1", "'words':['y'],'least':2"))
                .isEmpty();
        assertThat(check("WORD", rule, "'words':['y','x']", "'words':['y']")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"TIME,self", "SPEC,self.since"})
    void malformedFormattedStringIsAnErrorThatAnUpdateCanFix(String place, String time) {
        String rule = "{'rule':'%s > timestamp(\\\"2026-01-01T00:00:00Z\\\")'}".formatted(time);

        assertThat(check(place, rule, "'since':'soon'", null))
                .singleElement()
                .asString()
                .contains("Invalid value: invalid date-time: Text 'soon' could not be parsed", "evaluating rule");
        assertThat(check(place, rule, "'since':'2026-05-01T00:00:00Z'", "'since':'soon'"))
                .isEmpty();
        assertThat(check(place, rule, "'since':'soon'", "'since':'soon'"))
                .as("it did not change")
                .isEmpty();
    }

    @Test
    void errorNamesTheRuleThatExceedsTheCostLimit() {
        String rule = "{'rule':'lists.range(9999).all(a, lists.range(9999).all(b, a + b >= 0))'}";

        assertThat(check("SPEC", rule + "," + rule, "'least':1", null))
                .containsExactly(
                        "spec: Invalid value: 'operation cancelled: actual cost limit exceeded': no further validation"
                                + " rules will be run due to call cost exceeds limit for rule: lists.range(9999).all(a,"
                                + " lists.range(9999).all(b, a + b >= 0))");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "SPEC|{'rule':'self.least > '}|[0].rule: Invalid value: .*compilation failed: ERROR: <input>:1:14: mismatched input.*",
                "SPEC|{'rule':'self.lest > 1'}|[0].rule: Invalid value: .*undefined field 'lest'.*",
                "SPEC|{'rule':'self.least'}|[0].rule: Invalid value: .*: cel expression must evaluate to a bool",
                "SPEC|{'rule':''}|[0].rule: Required value: rule is not specified",
                "SPEC|{'rule':'true','messageExpression':'1'}|[0].messageExpression: Invalid value: .*: messageExpression must evaluate to a string",
                "SPEC|{'rule':'true','reason':'Other'}|[0].reason: Unsupported value: \"Other\": supported values: .*",
                "SPEC|{'rule':'true','fieldPath':'.none'}|[0].fieldPath: Invalid value: \".none\": must be a valid path",
                "SPEC|{'rule':'true','optionalOldSelf':true}|[0].optionalOldSelf: Invalid value: true: may not be set if oldSelf is not used in rule",
                "WORD|{'rule':'self == oldSelf'}|[0].rule: Invalid value: \"self == oldSelf\": oldSelf cannot be used on the uncorrelatable portion of the schema within schema.properties\\[spec\\].properties\\[words\\]",
            })
    void aDefinitionIsRejectedForARuleThatCannotWork(String place, String rule, String problem) {
        ValidationErrors problems = new ValidationErrors();
        SchemaDefinition.check(Field.of(schema(place, rule), ValidationPath.of("schema"), problems), false);

        assertThat(texts(problems))
                .singleElement()
                .asString()
                .matches("(?s)schema.*x-kubernetes-validations\\Q" + problem.substring(0, 3) + "\\E"
                        + problem.substring(3));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "|'type':'string'|schema.properties[words].x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds"
                        + " budget by factor of more than 100x (try simplifying the rule, or adding maxItems, maxProperties, and"
                        + " maxLength where arrays, maps, and strings are declared)",
                "'maxItems':1000,|'type':'string'|schema.properties[words].x-kubernetes-validations[0].rule: Forbidden: estimated"
                        + " rule cost exceeds budget by factor of more than 100x.*",
                "'maxItems':100,|'type':'string','maxLength':60|",
            })
    void aRuleThatCouldCostTooMuchIsRejectedUntilItsValuesHaveBounds(String ofList, String ofWord, String problem) {
        ObjectNode schema = json("""
                {'type':'object','properties':{'words':{'type':'array',%s'items':{%s},'x-kubernetes-validations':[
                 {'rule':'self.all(a, !self.exists(b, a != b && a.startsWith(b)))'}]}}}""".formatted(ofList == null ? "" : ofList, ofWord));
        ValidationErrors problems = new ValidationErrors();

        RuleDefinitions.check(schema, ValidationPath.of("schema"), problems);

        if (problem == null) {
            assertThat(texts(problems)).isEmpty();
        } else {
            assertThat(texts(problems)).first().asString().startsWith(problem.replace(".*", ""));
        }
    }
}
