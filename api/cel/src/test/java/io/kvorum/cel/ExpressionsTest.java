package io.kvorum.cel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class ExpressionsTest {
    private static final JsonNode SCHEMA = json("""
            {'type':'object','properties':{
             'name':{'type':'string'},'replicas':{'type':'integer'},'share':{'type':'number'},'since':{'type':'string','format':'date-time'},
             'every':{'type':'string','format':'duration'},'port':{'x-kubernetes-int-or-string':true},
             'my-field':{'type':'string'},'namespace':{'type':'string'},
             'tags':{'type':'array','items':{'type':'string'}},'labels':{'type':'object','additionalProperties':{'type':'string'}},
             'parts':{'type':'array','items':{'type':'object','properties':{'name':{'type':'string'},'size':{'type':'integer'}}}}}}""");
    private static final JsonNode OBJECT = json("""
            {'name':'web','replicas':3,'share':1,'since':'2026-01-02T03:04:05Z','every':'1h30m','port':8080,'my-field':'x','namespace':'n',
             'tags':['a','b'],'labels':{'a.b/c':'d'},'parts':[{'name':'one','size':1},{'name':'two','size':2}],
             'unknown':1}""");

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    private static Object evaluate(String text) throws Exception {
        ValueType self = ValueType.of("self", SCHEMA, false).orElseThrow();
        return Expressions.compile(text, Scope.EMPTY.with("self", self).with("any", ValueType.ANY), ValueType.ANY)
                .evaluate(Map.of("self", self.read(OBJECT), "any", ValueType.ANY.read(OBJECT)), CostBudget.ofRequest());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "self.name == 'web' && self.replicas >= 3 && self.replicas < 3.5",
                "self.share == 1.0 && self.share / 2.0 == 0.5",
                "self.since < timestamp('2027-01-01T00:00:00Z') && self.since.getFullYear() == 2026",
                "self.every == duration('90m') && self.every > duration('1h')",
                "type(self.port) == int ? self.port < 9000 : self.port.matches('^[a-z]+$')",
                "self.my__dash__field == 'x' && self.__namespace__ == 'n'",
                "has(self.name) && !has(self.parts[0].size) == false",
                "self.tags.all(tag, tag.size() == 1) && 'a' in self.tags && size(self.tags) == 2",
                "self.labels['a.b/c'] == 'd' && 'a.b/c' in self.labels && self.labels.all(key, key.startsWith('a'))",
                "self.labels.exists(key, self.labels[key] == 'd') && self.labels == {'a.b/c': 'd'}",
                "self.parts.map(part, part.size).sum() == 3 && self.parts.exists_one(part, part.name == 'one')",
                "self.parts.filter(part, part.size > 1)[0].name == 'two'",
                "self == self && self.parts[0] != self.parts[1] && self.tags == ['a', 'b']",
                "self.?name.orValue('') == 'web' && self.labels[?'none'].orValue('x') == 'x'",
                "self.?name.hasValue() && !optional.none().hasValue()",
                "any.name == 'web' && any.replicas == 3 && any.parts[1].size == 2 && any.namespace == 'n'",
                "any.name.indexOf('b') == 2 && any.tags.indexOf('b') == 1 && any.tags.join(',') == 'a,b'",
                "has(any.name) && !has(any.none) && any.?none.?deeper.orValue(1) == 1 && any.parts.all(p, has(p.size))",
                "any.labels.all(key, value, key == 'a.b/c' && value == 'd')",
                "'a-b'.split('-') == ['a', 'b'] && 'abc'.substring(1) == 'bc' && ' A '.trim().lowerAscii() == 'a'",
                "'aXbX'.replace('X', '-') == 'a-b-' && 'aXbX'.replace('X', '', 1) == 'abX' && 'ab'.replace('', '.') == '.a.b.'",
                "'%s has %d of %.1f'.format(['a', 2, 1.5]) == 'a has 2 of 1.5' && 'abc'.reverse() == 'cba'",
                "'abc 123 45'.find('[0-9]+') == '123' && 'a1b22'.findAll('[0-9]+') == ['1', '22']",
                "'a1b22'.findAll('[0-9]+', 1) == ['1'] && 'x'.find('y') == '' && 'a12'.matches('[0-9]')",
                "[1, 2, 2].isSorted() && ![2, 1].isSorted() && [3, 1].min() == 1 && ['a', 'b'].max() == 'b'",
                "[1.5, 1.5].sum() == 3.0 && [1, 2, 2].lastIndexOf(2) == 2 && [2, 1].sort() == [1, 2]",
                "[duration('1m'), duration('1s')].sum() == duration('61s') && [].sum() == 0",
                "[[1], [2]].flatten() == [1, 2] && [1, 1].distinct() == [1] && lists.range(3) == [0, 1, 2]",
                "sets.contains([1, 2, 3], [2]) && sets.intersects([1], [1, 2]) && sets.equivalent([1, 2], [2, 1])",
                "url('https://[::1]:80/a b?k=1&k=2#f').getHost() == '[::1]:80' && isURL('/path') && !isURL('path')",
                "url('https://h:80/a?k=1&k=2').getQuery() == {'k': ['1', '2']} && url('https://h/').getPort() == ''",
                "quantity('1Gi').isGreaterThan(quantity('1G')) && quantity('1') == quantity('1000m')",
                "quantity('1k').add(quantity('1')).sub(1).asInteger() == 1000 && !isQuantity('1x') && isQuantity('1')",
                "quantity('50k').compareTo(quantity('50M')) == -1 && !quantity('0.5').isInteger()",
                "ip('10.0.0.1').family() == 4 && isIP('::1') && !isIP('010.0.0.1') && !isIP('::ffff:1.2.3.4')",
                "ip('127.0.0.1').isLoopback() && ip('fe80::1').isLinkLocalUnicast() && ip('8.8.8.8').isGlobalUnicast()",
                "ip.isCanonical('2001:db8::1') && !ip.isCanonical('2001:DB8::1') && string(ip('1.2.3.4')) == '1.2.3.4'",
                "cidr('10.0.0.0/8').containsIP('10.1.2.3') && !cidr('10.0.0.0/8').containsIP(ip('11.0.0.1'))",
                "cidr('10.0.0.0/8').containsCIDR('10.1.0.0/16') && cidr('10.1.2.3/8').masked() == cidr('10.0.0.0/8')",
                "cidr('10.1.2.3/8').ip() == ip('10.1.2.3') && cidr('::/48').prefixLength() == 48 && !isCIDR('10.0.0.0')",
                "!format.dns1123Label().validate('my-name').hasValue() && format.named('uuid').hasValue()",
                "format.dns1035Label().validate('1').value()[0].startsWith('a DNS-1035 label')",
                "semver('1.2.3').isGreaterThan(semver('1.2.3-rc.1')) && semver('v1.02', true).minor() == 2",
                "string(1) == '1' && int('2') == 2 && string(self.replicas) == '3' && string(any.replicas) == '3'",
                "lists.range(50000).map(a, a + 1).size() == 50000 && lists.range(50000).filter(a, a < 9).size() == 9",
                "self.parts.transformList(i, part, i).size() == 2 && b'a'.size() == 1",
            })
    void rulesEvaluateCorrectly(String rule) throws Exception {
        assertThat(evaluate(rule)).isEqualTo(true);
    }

    @Test
    void invalidRuleIsRejectedWithItsPosition() {
        assertThatThrownBy(() -> evaluate("self.nane == 'a'"))
                .isInstanceOf(CompilationFailed.class)
                .hasMessage(
                        "compilation failed: ERROR: <input>:1:5: undefined field 'nane'\n | self.nane == 'a'\n | ....^");
        assertThatThrownBy(() -> evaluate("self.unknown == 1")).hasMessageContaining("undefined field 'unknown'");
        assertThatThrownBy(() -> evaluate("self.name > 1"))
                .hasMessageContaining("found no matching overload for '_>_'");
        assertThatThrownBy(() -> evaluate("self.name ==")).hasMessageContaining("mismatched input");
        assertThatThrownBy(() -> Expressions.compile("1", Scope.EMPTY, ValueType.BOOLEAN))
                .hasMessage("must evaluate to a bool");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "any.none == 1|no such key: none",
                "any.none.deeper == 1|no such key: none",
                "any.labels['x'] == 'a'|no such key: x",
                "any.tags[5] == 'a'|index out of bounds: 5",
                "quantity('x').sign() == 1|quantities must match the regular expression",
                "any.name.find('((a{1000}){1000})' + '{1000}') == ''|Illegal regex",
                "any.name.findAll('((a{1000}){1000})' + '{1000}') == []|Illegal regex",
                "any.name.matches('((a{1000}){1000})' + '{1000}')|Illegal regex",
                "matches('a', '((a{1000}){1000}){1000}')|Illegal regex",
                "any.name > 1|no such overload",
                "1 / (self.replicas - 3) == 1|division by zero",
            })
    void evaluationErrorsAreReported(String rule, String reason) {
        assertThatThrownBy(() -> evaluate(rule))
                .isInstanceOf(EvaluationFailed.class)
                .hasMessageStartingWith(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lists.range(2000).all(a, lists.range(2000).all(b, a + b >= 0))",
                "[lists.range(50000)].all(list, list.all(a, a in list))",
                "[lists.range(20000)].map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a).size() == 1",
                "[lists.range(20000)].map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a).size() == 1",
                "lists.range(2000).exists(a, lists.range(2000).exists(b, a + b < 0)) || true",
                "['0123456789'].map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a)"
                        + ".map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a).map(a, a+a+a+a+a+a+a+a).size() == 1",
            })
    @Timeout(30)
    void costLimitAbortsEvaluation(String rule) {
        assertThatThrownBy(() -> evaluate(rule)).isInstanceOf(EvaluationFailed.TooExpensive.class);
    }

    @Test
    @Tag("thorough")
    void totalCostOfARequestIsLimitedByItsBudget() throws Exception {
        Expression dear = Expressions.compile("lists.range(50000).all(a, a >= 0)", Scope.EMPTY, ValueType.BOOLEAN);
        CostBudget budget = CostBudget.ofRequest();
        int evaluated = 0;
        while (budget.allowance() > 0 && evaluated < 100) {
            try {
                dear.evaluate(Map.of(), budget);
            } catch (EvaluationFailed.TooExpensive e) {
                break;
            }
            evaluated++;
        }
        assertThat(evaluated).isBetween(10, 60);
    }

    @Test
    void expressionCanQueryTheAuthorizer() throws Exception {
        Permissions permissions = new Permissions() {
            @Override
            public Verdict judge(Act act) {
                boolean isAllowed = act.equals(new Act("get", "", "apps", "deployments", "scale", "web", "a"))
                        || act.path().equals("/healthz")
                        || act.fieldSelector().equals("spec.nodeName=h1");
                return new Verdict(isAllowed, "so");
            }

            @Override
            public Permissions of(String namespace, String serviceAccount) {
                return this;
            }
        };
        Scope scope = Scope.EMPTY
                .with("authorizer", ValueType.PERMISSIONS)
                .with("authorizer.requestResource", ValueType.QUESTION)
                .with("variables", ValueType.named("variables", Map.of("a", ValueType.ANY, "b", ValueType.ANY)));
        Map<String, Object> values = Map.of(
                "authorizer",
                permissions,
                "authorizer.requestResource",
                ValueType.question(
                        permissions, new Permissions.Act("", "", "apps", "deployments", "scale", "web", "a")),
                "variables",
                new LazyValues(name -> name.equals("a") ? 1L : null));
        for (String rule : List.of(
                "authorizer.group('apps').resource('deployments').subresource('scale').namespace('web').name('a').check('get').allowed()",
                "authorizer.group('').resource('pods').fieldSelector('spec.nodeName=h1').labelSelector('a=b').check('list').allowed()",
                "authorizer.requestResource.check('get').allowed() && !authorizer.requestResource.check('put').allowed()",
                "authorizer.serviceAccount('web', 'a').path('/healthz').check('get').reason() == 'so'",
                "variables.a == 1")) {
            assertThat(Expressions.compile(rule, scope, ValueType.BOOLEAN).isTrue(values, CostBudget.ofRequest()))
                    .as(rule)
                    .isTrue();
        }
        assertThatThrownBy(() -> Expressions.compile("variables.c", scope, ValueType.ANY))
                .hasMessageContaining("undefined field 'c'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "Object{spec: Object.spec{replicas: 1 + 1, list: [Object.spec.list{name: 'a'}]}}|{\"spec\":{\"replicas\":2,\"list\":[{\"name\":\"a\"}]}}",
                "Object{metadata: Object.metadata{labels: {'a.b/c': any.name}}}|{\"metadata\":{\"labels\":{\"a.b/c\":\"web\"}}}",
                "[JSONPatch{op: 'add', path: '/data/' + jsonpatch.escapeKey('a/b'), value: any.tags}]|[{\"op\":\"add\",\"path\":\"/data/a~1b\",\"value\":[\"a\",\"b\"]}]",
            })
    void expressionCanBuildObjectsAndPatches(String text, String made) throws Exception {
        Scope scope = Scope.EMPTY.with("any", ValueType.ANY).withObjects();

        assertThat(Expressions.compile(text, scope, ValueType.ANY)
                        .json(Map.of("any", ValueType.ANY.read(OBJECT)), CostBudget.ofRequest()))
                .isEqualTo(JsonMapper.shared().readTree(made));
    }
}
