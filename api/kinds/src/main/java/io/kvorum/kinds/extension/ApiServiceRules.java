package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.core.ConfigMapRules;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates APIServices. */
final class ApiServiceRules implements KindRules {
    private static final ValidationPath SPEC = ValidationPath.of("spec");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        JsonNode spec = Tree.at(object, "spec");
        String group = Tree.text(spec, "group");
        String version = Tree.text(spec, "version");
        String name = Tree.text(object, "metadata", "name");
        if (!name.isEmpty() && !name.equals(version + "." + group)) {
            problems.invalid(
                    ValidationPath.of("metadata", "name"),
                    name,
                    "must be `spec.version+\".\"+spec.group`: \"%s.%s\"".formatted(version, group));
        }
        if (group.isEmpty() && !version.equals("v1")) {
            problems.required(SPEC.field("group"), "only v1 may have an empty group and it better be legacy kube");
        } else if (!group.isEmpty()) {
            problems.invalid(SPEC.field("group"), group, Names.dns1123Subdomain(group));
        }
        problems.invalid(SPEC.field("version"), version, Names.dns1035Label(version));
        priority("groupPriorityMinimum", 20_000, spec, problems);
        priority("versionPriority", 1000, spec, problems);
        service(spec, problems);
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        for (Field condition :
                Field.root(object, problems).get("status", "conditions").items()) {
            condition.get("status").oneOf(List.of("True", "False", "Unknown"));
        }
    }

    private static void priority(String field, int most, JsonNode spec, ValidationErrors problems) {
        long value = Tree.number(spec, field);
        if (value <= 0 || value > most) {
            problems.invalid(SPEC.field(field), value, "must be positive and less than " + most);
        }
    }

    private static void service(JsonNode spec, ValidationErrors problems) {
        String bundle = Tree.text(spec, "caBundle");
        boolean skips = Tree.flag(spec, "insecureSkipTLSVerify");
        ValidationPath skip = SPEC.field("insecureSkipTLSVerify");
        if (Tree.has(spec, "service")) {
            Field service = Field.of(spec, SPEC, problems).get("service");
            service.get("namespace").require();
            service.get("name").require();
            service.get("port").port();
            if (skips && !bundle.isEmpty()) {
                problems.invalid(
                        skip, Tree.at(spec, "insecureSkipTLSVerify"), "may not be true if caBundle is present");
            }
            return;
        }
        if (!bundle.isEmpty()) {
            long bytes = ConfigMapRules.decodedLength(bundle);
            problems.invalid(SPEC.field("caBundle"), bytes + " bytes", "local APIServices may not have a caBundle");
        }
        if (skips) {
            problems.invalid(
                    skip,
                    Tree.at(spec, "insecureSkipTLSVerify"),
                    "local APIServices may not have insecureSkipTLSVerify");
        }
    }
}
