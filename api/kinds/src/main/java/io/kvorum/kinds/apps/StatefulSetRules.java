package io.kvorum.kinds.apps;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.pod.PodWarnings;
import io.kvorum.kinds.pod.TemplateRules;
import io.kvorum.kinds.pod.volume.ClaimSpecRules;
import io.kvorum.kinds.pod.volume.VolumeWarnings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates StatefulSets. Stateless. */
final class StatefulSetRules extends WorkloadRules {
    private static final List<String> MUTABLE = List.of(
            "replicas",
            "ordinals",
            "template",
            "updateStrategy",
            "revisionHistoryLimit",
            "persistentVolumeClaimRetentionPolicy",
            "minReadySeconds");

    StatefulSetRules() {
        super(
                List.of("replicas", "collisionCount"),
                List.of("readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"));
    }

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("replicas").notNegative();
        spec.get("minReadySeconds").notNegative();
        spec.get("ordinals", "start").notNegative();
        Field management = spec.get("podManagementPolicy");
        if (!management.is("OrderedReady") && !management.is("Parallel")) {
            management.invalid("must be 'OrderedReady' or 'Parallel'");
        }
        strategy(spec.get("updateStrategy"));
        for (String event : List.of("whenDeleted", "whenScaled")) {
            spec.get("persistentVolumeClaimRetentionPolicy", event).oneOf(List.of("Retain", "Delete"));
        }
        selectorAndTemplate(
                spec,
                Field.of(effectiveTemplate(spec.value()), spec.get("template").place(), problems),
                "StatefulSet");
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("serviceName").checkUnlessEmpty(Names::dns1123Label);
        spec.get("volumeClaimTemplates").items().forEach(claim -> ClaimSpecRules.check(claim.get("spec")));
    }

    private static void strategy(Field strategy) {
        Field rolling = strategy.get("rollingUpdate");
        switch (strategy.get("type").text()) {
            case "OnDelete" ->
                rolling.ifPresent(_ -> rolling.invalid("only allowed for updateStrategy 'RollingUpdate'"));
            case "RollingUpdate" -> {
                rolling.get("partition").notNegative();
                Field unavailable = rolling.get("maxUnavailable");
                TemplateRules.countOrShare(unavailable);
                if (unavailable.isPresent() && TemplateRules.isZero(unavailable)) {
                    unavailable.invalid("cannot be 0");
                }
            }
            default -> strategy.invalid("must be 'RollingUpdate' or 'OnDelete'");
        }
    }

    /** Returns a shallow copy of the template as the controller uses it: with a volume for each claim, and its own host name. */
    private static ObjectNode effectiveTemplate(JsonNode spec) {
        ObjectNode template = Tree.object();
        Tree.objectAt(spec, "template").ifPresent(template::setAll);
        ObjectNode podSpec = template.putObject("spec");
        Tree.objectAt(spec, "template", "spec").ifPresent(podSpec::setAll);
        podSpec.remove(List.of("hostname", "subdomain"));
        ArrayNode volumes = podSpec.putArray("volumes");
        Set<String> claims = new HashSet<>();
        for (JsonNode claim : Tree.list(spec, "volumeClaimTemplates")) {
            String name = Tree.text(claim, "metadata", "name");
            if (claims.add(name)) {
                volumes.addObject()
                        .put("name", name)
                        .putObject("persistentVolumeClaim")
                        .put("claimName", name);
            }
        }
        Tree.list(spec, "template", "spec", "volumes").stream()
                .filter(volume -> !claims.contains(Tree.text(volume, "name")))
                .forEach(volumes::add);
        return template;
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        if (!immutablePart(object).equals(immutablePart(before))) {
            problems.forbidden(
                    ValidationPath.of("spec"),
                    "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template',"
                            + " 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and"
                            + " 'minReadySeconds' are forbidden");
        }
    }

    private static ObjectNode immutablePart(ObjectNode statefulSet) {
        ObjectNode spec = Tree.object();
        Tree.objectAt(statefulSet, "spec").ifPresent(spec::setAll);
        return spec.remove(MUTABLE);
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        PodWarnings.template(object, before, warnings, "spec", "template");
        Field spec = Field.root(object, new ValidationErrors()).get("spec");
        spec.get("volumeClaimTemplates")
                .items()
                .forEach(claim -> VolumeWarnings.claim(claim.get("spec").reportedAt(claim), warnings));
        if (spec.get("revisionHistoryLimit").number() < 0) {
            warnings.add(
                    "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended");
        }
    }
}
