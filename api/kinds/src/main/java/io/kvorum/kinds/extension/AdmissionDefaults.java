package io.kvorum.kinds.extension;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The defaults of admission webhooks and admission policies. */
final class AdmissionDefaults {
    private AdmissionDefaults() {}

    static void validatingWebhooks(ObjectNode configuration) {
        objects(configuration, "webhooks").forEach(AdmissionDefaults::webhook);
    }

    static void mutatingWebhooks(ObjectNode configuration) {
        for (ObjectNode webhook : objects(configuration, "webhooks")) {
            webhook(webhook);
            fillIfAbsent(webhook, "reinvocationPolicy", "Never");
        }
    }

    private static void webhook(ObjectNode webhook) {
        fillIfAbsent(webhook, "failurePolicy", "Fail");
        fill(webhook, "timeoutSeconds", 10);
        matching(webhook, "rules");
        objectAt(webhook, "clientConfig", "service").ifPresent(service -> fill(service, "port", 443));
    }

    static void policy(ObjectNode policy) {
        ObjectNode spec = ensureObject(policy, "spec");
        fillIfAbsent(spec, "failurePolicy", "Fail");
        objectAt(spec, "matchConstraints").ifPresent(AdmissionDefaults::resources);
    }

    static void mutatingPolicy(ObjectNode policy) {
        policy(policy);
        fillIfAbsent(ensureObject(policy, "spec"), "reinvocationPolicy", "Never");
    }

    static void policyBinding(ObjectNode binding) {
        objectAt(binding, "spec", "matchResources").ifPresent(AdmissionDefaults::resources);
    }

    /** Sets the field only if it is absent. An empty string is an invalid value of these fields, and is not replaced. */
    private static void fillIfAbsent(ObjectNode holder, String field, String value) {
        if (!Tree.has(holder, field)) {
            holder.put(field, value);
        }
    }

    private static void resources(ObjectNode match) {
        matching(match, "resourceRules");
        objects(match, "excludeResourceRules").forEach(rule -> fillIfAbsent(rule, "scope", "*"));
    }

    private static void matching(ObjectNode match, String rules) {
        fillIfAbsent(match, "matchPolicy", "Equivalent");
        for (String selector : List.of("namespaceSelector", "objectSelector")) {
            ensureObject(match, selector);
        }
        objects(match, rules).forEach(rule -> fillIfAbsent(rule, "scope", "*"));
    }
}
