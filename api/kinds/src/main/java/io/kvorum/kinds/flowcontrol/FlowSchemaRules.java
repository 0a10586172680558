package io.kvorum.kinds.flowcontrol;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates FlowSchemas. Stateless. */
final class FlowSchemaRules extends FlowControlRules {
    private static final int LAST_PRECEDENCE = 10_000;
    private static final List<String> VERBS =
            List.of("create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch");
    private static final List<String> SUBJECT_KINDS = List.of("Group", "ServiceAccount", "User");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field root = Field.root(object, problems);
        Field spec = root.get("spec");
        mandatory(root, StandardFlowControl::flowSchemas);
        Field precedence = spec.get("matchingPrecedence");
        if (precedence.number() <= 0) {
            precedence.invalid("must be a positive value");
        } else if (precedence.number() > LAST_PRECEDENCE) {
            precedence.invalid("must not be greater than " + LAST_PRECEDENCE);
        } else if (precedence.number() == 1 && !root.get("metadata", "name").is("exempt")) {
            precedence.invalid("only the schema named 'exempt' may have matchingPrecedence 1");
        }
        spec.get("distinguisherMethod").ifPresent(method -> method.get("type").oneOf(List.of("ByNamespace", "ByUser")));
        spec.get("priorityLevelConfiguration", "name").requireAndCheck(Names::dns1123Subdomain);
        spec.get("rules").items().forEach(FlowSchemaRules::rule);
    }

    private static void rule(Field rule) {
        if (rule.get("subjects").isEmpty()) {
            rule.get("subjects").required("subjects must contain at least one value");
        }
        rule.get("subjects").items().forEach(FlowSchemaRules::subject);
        if (rule.get("resourceRules").isEmpty() && rule.get("nonResourceRules").isEmpty()) {
            rule.required("at least one of resourceRules and nonResourceRules has to be non-empty");
        }
        rule.get("resourceRules").items().forEach(FlowSchemaRules::resourceRule);
        for (Field each : rule.get("nonResourceRules").items()) {
            verbs(each.get("verbs"));
            Field urls = each.get("nonResourceURLs");
            if (urls.require() && !hasWildcard(urls)) {
                urls.items().forEach(url -> url.check(FlowSchemaRules::urlErrors));
            }
        }
    }

    private static void subject(Field subject) {
        Field kind = subject.get("kind");
        kind.oneOf(SUBJECT_KINDS);
        if (!SUBJECT_KINDS.contains(kind.text())) {
            return;
        }
        for (String each : SUBJECT_KINDS) {
            String name = Character.toLowerCase(each.charAt(0)) + each.substring(1);
            Field member = subject.get(name);
            if (!kind.is(each)) {
                member.ifPresent(
                        _ -> member.forbidden("%s is forbidden when subject kind is not '%s'".formatted(name, each)));
            } else if (!member.isPresent()) {
                member.required("%s is required when subject kind is '%s'".formatted(name, each));
            } else if (kind.is("ServiceAccount")) {
                member.get("name")
                        .requireAndCheck(account -> account.equals("*") ? List.of() : Names.dns1123Subdomain(account));
                member.get("namespace").requireAndCheck(Names::dns1123Label);
            } else {
                member.get("name").require();
            }
        }
    }

    private static void resourceRule(Field rule) {
        verbs(rule.get("verbs"));
        for (String name : List.of("apiGroups", "resources")) {
            if (rule.get(name).require()) {
                hasWildcard(rule.get(name));
            }
        }
        Field namespaces = rule.get("namespaces");
        if (namespaces.isEmpty() && !rule.get("clusterScope").flag()) {
            namespaces.required("resource rules that are not cluster scoped must supply at least one namespace");
        } else if (!hasWildcard(namespaces)) {
            namespaces.items().forEach(each -> each.check(Names::dns1123Label));
        }
    }

    private static void verbs(Field verbs) {
        if (verbs.require() && !hasWildcard(verbs) && !VERBS.containsAll(verbs.texts())) {
            verbs.problems().unsupported(verbs.place(), String.join(", ", verbs.texts()), VERBS);
        }
    }

    /** Returns true if the list contains a wildcard. Reports an error if the wildcard is not the only entry. */
    private static boolean hasWildcard(Field list) {
        boolean hasWildcard = list.texts().contains("*");
        if (hasWildcard && list.size() > 1) {
            list.invalid("if '*' is present, must not specify other values");
        }
        return hasWildcard;
    }

    private static List<String> urlErrors(String url) {
        int wildcard = url.indexOf('*');
        if (url.isEmpty()) {
            return List.of("must not be empty");
        } else if (!url.startsWith("/")) {
            return List.of("must start with slash");
        } else if (url.contains(" ") || url.contains("//")) {
            return List.of("must not contain white-space or double slash");
        }
        return (wildcard < 0 || (wildcard == url.length() - 1 && url.endsWith("/*")))
                ? List.of()
                : List.of("wildcard can only do suffix matching");
    }
}
