package io.kvorum.kinds.extension;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.custom.Definition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The CustomResourceDefinition kind. */
public final class CustomResourceDefinition implements Kind {
    /** The finalizer that keeps a definition until its custom resources are deleted. */
    public static final String CLEANUP = "customresourcecleanup.apiextensions.k8s.io";

    @Override
    public List<String> finalizersOfDeletion() {
        return List.of(CLEANUP);
    }

    @Override
    public void markDeleted(ObjectNode definition, Instant now) {
        ensureObject(definition, "status")
                .withArrayProperty("conditions")
                .addObject()
                .put("type", "Terminating")
                .put("status", "True")
                .put("lastTransitionTime", now.truncatedTo(ChronoUnit.SECONDS).toString())
                .put("reason", "InstanceDeletionPending")
                .put(
                        "message",
                        "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon");
    }

    @Override
    public void setDefaults(ObjectNode definition) {
        ObjectNode spec = ensureObject(definition, "spec");
        if (!Tree.has(spec, "conversion")) {
            spec.putObject("conversion").put("strategy", "None");
        }
        JsonNode webhook = Tree.at(spec, "conversion", "webhook");
        if (!Tree.has(webhook, "clientConfig")
                && Tree.list(webhook, "conversionReviewVersions").isEmpty()) {
            ensureObject(spec, "conversion").remove("webhook");
        }
        if (Tree.list(definition, "status", "storedVersions").isEmpty()) {
            addStorageVersion(definition);
        }
        objectAt(spec, "conversion", "webhook", "clientConfig", "service")
                .ifPresent(service -> fill(service, "port", 443));
        ObjectNode names = ensureObject(spec, "names");
        String kind = Tree.text(names, "kind");
        if (!kind.isEmpty()) {
            fill(names, "singular", kind.toLowerCase(Locale.ROOT));
            fill(names, "listKind", kind + "List");
        }
    }

    @Override
    public void prepareCreate(ObjectNode definition) {
        addStorageVersion(definition);
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        addStorageVersion(next);
    }

    private static void addStorageVersion(ObjectNode definition) {
        String storage = new Definition(definition).storageVersion();
        List<String> stored = Tree.texts(definition, "status", "storedVersions");
        boolean hasStorage =
                Tree.objects(definition, "spec", "versions").stream().anyMatch(each -> Tree.flag(each, "storage"));
        if (hasStorage && !stored.contains(storage)) {
            ArrayNode versions = ensureObject(definition, "status").putArray("storedVersions");
            stored.forEach(versions::add);
            versions.add(storage);
        }
    }

    @Override
    public KindRules rules() {
        return new DefinitionRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.NEEDS_VERSION_TO_UPDATE);
    }
}
