package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.cel.CompilationFailed;
import io.kvorum.cel.Expression;
import io.kvorum.cel.Expressions;
import io.kvorum.cel.Scope;
import io.kvorum.cel.ValueType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The compiled CEL expressions of an admission policy. Immutable.
 *
 * @param conditions the match conditions that a request must satisfy for the policy to apply
 * @param variables by name; each may use the preceding ones
 * @param notes the audit annotations, by key
 * @param mutations of a mutating policy
 */
public record PolicyExpressions(
        List<Condition> conditions,
        Map<String, Expression> variables,
        List<Validation> validations,
        Map<String, Expression> notes,
        List<Mutation> mutations) {
    private static final ValidationPath SPEC = ValidationPath.of("spec");

    /** The type of the admission request as a webhook receives it, without the objects. */
    private static final ValueType REQUEST =
            ValueType.of("AdmissionRequest", requestSchema(), false).orElseThrow();

    private static final ValueType NAMESPACE =
            ValueType.of("kubernetes.Namespace", namespaceSchema(), false).orElseThrow();

    /** A match condition. */
    public record Condition(String name, Expression test) {}

    /**
     * A validation that an object must pass.
     *
     * @param message computes the failure message; null for none
     */
    public record Validation(
            ObjectNode rule, Expression test, @Nullable Expression message) {}

    /**
     * A mutation of an object.
     *
     * @param isPatch true if it produces a JSON patch, false for an apply configuration
     */
    public record Mutation(boolean isPatch, Expression change) {}

    private static JsonNode requestSchema() {
        String texts = "{'type':'object','properties':{%s}}";
        String text = "'%s':{'type':'string'}";
        String kind = texts.formatted(
                String.join(",", text.formatted("group"), text.formatted("version"), text.formatted("kind")));
        String resource = texts.formatted(
                String.join(",", text.formatted("group"), text.formatted("version"), text.formatted("resource")));
        String schema = """
                {'type':'object','properties':{
                 'uid':{'type':'string'},'kind':KIND,'resource':RESOURCE,'subResource':{'type':'string'},
                 'requestKind':KIND,'requestResource':RESOURCE,'requestSubResource':{'type':'string'},
                 'name':{'type':'string'},'namespace':{'type':'string'},'operation':{'type':'string'},
                 'userInfo':{'type':'object','properties':{'username':{'type':'string'},'uid':{'type':'string'},
                  'groups':{'type':'array','items':{'type':'string'}},
                  'extra':{'type':'object','additionalProperties':{'type':'array','items':{'type':'string'}}}}},
                 'dryRun':{'type':'boolean'},'options':{'x-kubernetes-int-or-string':true}}}""";
        return JsonMapper.shared()
                .readTree(schema.replace("KIND", kind)
                        .replace("RESOURCE", resource)
                        .replace('\'', '"'));
    }

    private static JsonNode namespaceSchema() {
        String schema = """
                {'type':'object','properties':{
                 'metadata':{'type':'object','properties':{'name':TEXT,'generateName':TEXT,'namespace':TEXT,'UID':TEXT,'resourceVersion':TEXT,
                  'labels':MAP,'annotations':MAP,'creationTimestamp':TIME,'deletionTimestamp':TIME,'finalizers':LIST,
                  'deletionGracePeriodSeconds':{'type':'integer'},'generation':{'type':'integer'}}},
                 'spec':{'type':'object','properties':{'finalizers':LIST}},
                 'status':{'type':'object','properties':{'phase':TEXT,'conditions':{'type':'array','items':{'type':'object','properties':{
                  'type':TEXT,'status':TEXT,'reason':TEXT,'message':TEXT,'lastTransitionTime':TIME}}}}}}}""";
        return JsonMapper.shared()
                .readTree(schema.replace("MAP", "{'type':'object','additionalProperties':TEXT}")
                        .replace("LIST", "{'type':'array','items':TEXT}")
                        .replace("TIME", "{'type':'string','format':'date-time'}")
                        .replace("TEXT", "{'type':'string'}")
                        .replace('\'', '"'));
    }

    /** @param request in the form of an AdmissionReview request */
    public static Object request(JsonNode request) {
        return REQUEST.read(request);
    }

    /** The CEL types of the object and the parameters. */
    record Types(ValueType object, ValueType parameters) {
        static final Types ANY = new Types(ValueType.ANY, ValueType.ANY);
    }

    private static Scope scope(boolean hasParameters, Types types) {
        Scope scope = Scope.EMPTY
                .with("object", types.object)
                .with("oldObject", types.object)
                .with("request", REQUEST)
                .with("namespaceObject", NAMESPACE);
        return withAuthorizer(hasParameters ? scope.with("params", types.parameters) : scope);
    }

    private static Scope withAuthorizer(Scope scope) {
        return scope.with("authorizer", ValueType.PERMISSIONS).with("authorizer.requestResource", ValueType.QUESTION);
    }

    /** Compiles all expressions of a policy. An expression that does not compile is reported, and never yields a result. */
    public static PolicyExpressions of(ObjectNode policy, ValidationErrors problems) {
        return of(policy, Types.ANY, problems);
    }

    static PolicyExpressions of(ObjectNode policy, Types types, ValidationErrors problems) {
        JsonNode spec = Tree.at(policy, "spec");
        Scope scope = scope(Tree.has(spec, "paramKind"), types);
        List<Condition> conditions =
                conditions(Tree.objects(spec, "matchConditions"), scope, SPEC.field("matchConditions"), problems);
        Map<String, Expression> variables = new LinkedHashMap<>();
        Map<String, ValueType> declared = new TreeMap<>();
        List<ObjectNode> written = Tree.objects(spec, "variables");
        for (int i = 0; i < written.size(); i++) {
            ValidationPath at = SPEC.field("variables").index(i).field("expression");
            Scope known = scope.with("variables", ValueType.named("Variables", declared));
            Expression value = compile(written.get(i), "expression", known, ValueType.ANY, at, problems);
            if (!Tree.text(written.get(i), "expression").isBlank()) {
                variables.put(Tree.text(written.get(i), "name"), value);
                declared.put(Tree.text(written.get(i), "name"), value.resultType());
            }
        }
        Scope all = scope.with("variables", ValueType.named("Variables", declared));

        return new PolicyExpressions(
                conditions,
                variables,
                validations(spec, all, problems),
                notes(spec, all, problems),
                mutations(spec, all.withObjects(), problems));
    }

    private static List<Mutation> mutations(JsonNode spec, Scope scope, ValidationErrors problems) {
        List<Mutation> mutations = new ArrayList<>();
        List<ObjectNode> written = Tree.objects(spec, "mutations");
        for (int i = 0; i < written.size(); i++) {
            boolean isPatch = Tree.text(written.get(i), "patchType").equals("JSONPatch");
            String field = isPatch ? "jsonPatch" : "applyConfiguration";
            ValidationPath at = SPEC.field("mutations").index(i).fields(field, "expression");
            mutations.add(new Mutation(
                    isPatch,
                    compile(Tree.at(written.get(i), field), "expression", scope, ValueType.ANY, at, problems)));
        }
        return mutations;
    }

    /** @param conditions the named match conditions, for example of a webhook */
    public static List<Condition> conditions(
            List<ObjectNode> conditions, ValidationPath at, ValidationErrors problems) {
        return conditions(conditions, scope(false, Types.ANY), at, problems);
    }

    private static List<Condition> conditions(
            List<ObjectNode> written, Scope scope, ValidationPath at, ValidationErrors problems) {
        List<Condition> conditions = new ArrayList<>();
        for (int i = 0; i < written.size(); i++) {
            String name = Tree.text(written.get(i), "name");
            ValidationPath place = at.index(i).field("expression");
            conditions.add(new Condition(
                    name, compile(written.get(i), "expression", scope, ValueType.BOOLEAN, place, problems)));
        }
        return conditions;
    }

    private static List<Validation> validations(JsonNode spec, Scope scope, ValidationErrors problems) {
        List<Validation> validations = new ArrayList<>();
        List<ObjectNode> written = Tree.objects(spec, "validations");
        for (int i = 0; i < written.size(); i++) {
            ObjectNode rule = written.get(i);
            ValidationPath at = SPEC.field("validations").index(i);
            Expression message = Tree.text(rule, "messageExpression").isBlank()
                    ? null
                    : compile(
                            rule,
                            "messageExpression",
                            scope.without("authorizer").without("authorizer.requestResource"),
                            ValueType.TEXT,
                            at.field("messageExpression"),
                            problems);
            Expression test = compile(rule, "expression", scope, ValueType.BOOLEAN, at.field("expression"), problems);
            validations.add(new Validation(rule, test, message));
        }
        return validations;
    }

    private static Map<String, Expression> notes(JsonNode spec, Scope scope, ValidationErrors problems) {
        Map<String, Expression> notes = new LinkedHashMap<>();
        List<ObjectNode> written = Tree.objects(spec, "auditAnnotations");
        for (int i = 0; i < written.size(); i++) {
            String key = Tree.text(written.get(i), "key");
            ValidationPath at = SPEC.field("auditAnnotations").index(i).field("valueExpression");
            int before = problems.count();
            Expression value = compile(written.get(i), "valueExpression", scope, ValueType.ANY, at, problems);
            if (problems.count() == before && !value.isTextOrNull()) {
                problems.invalid(
                        at, Tree.text(written.get(i), "valueExpression"), "must evaluate to one of [string null_type]");
            }
            notes.put(key, value);
        }
        return notes;
    }

    private static Expression compile(
            JsonNode holder,
            String field,
            Scope scope,
            ValueType result,
            ValidationPath at,
            ValidationErrors problems) {
        String text = Tree.text(holder, field);
        if (text.isBlank()) {
            problems.required(at, field + " is not specified");
            return Expression.broken(field + " is not specified");
        }
        try {
            Expression compiled = Expressions.compile(text, scope, result);
            compiled.checkNew();
            return compiled;
        } catch (CompilationFailed e) {
            problems.invalid(at, text, String.valueOf(e.getMessage()));
            return compileStored(text, scope, result);
        }
    }

    /** Compiles an expression with fewer declared types, because a stored policy stays in force even if a new one would be rejected. */
    private static Expression compileStored(String text, Scope scope, ValueType result) {
        try {
            Scope untyped = withAuthorizer(scope).with("namespaceObject", ValueType.ANY);
            return Expressions.compile(
                    text,
                    scope.variables().containsKey("variables") ? untyped.with("variables", ValueType.ANY) : untyped,
                    result);
        } catch (CompilationFailed e) {
            return Expression.broken(String.valueOf(e.getMessage()));
        }
    }
}
