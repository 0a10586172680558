package io.kvorum.kinds.core.limits;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.objectAt;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The LimitRange kind. */
public final class LimitRange implements Kind {
    /** Defaults a container's default limit to the maximum, and its default request to the default limit or else the minimum. */
    @Override
    public void setDefaults(ObjectNode range) {
        for (ObjectNode limit : objects(range, "spec", "limits")) {
            if (Tree.text(limit, "type").equals("Container")) {
                fillFrom(limit, "default", "max");
                fillFrom(limit, "defaultRequest", "default");
                fillFrom(limit, "defaultRequest", "min");
            }
        }
    }

    private static void fillFrom(ObjectNode limit, String field, String source) {
        objectAt(limit, source).ifPresent(values -> {
            ObjectNode target = ensureObject(limit, field);
            values.properties().forEach(entry -> target.putIfAbsent(entry.getKey(), entry.getValue()));
        });
    }

    /** A LimitRange without a name gets a UUID as its name. */
    @Override
    public void prepareCreate(ObjectNode object) {
        Tree.fill(ensureObject(object, "metadata"), "name", Tree.text(object, "metadata", "uid"));
    }

    @Override
    public KindRules rules() {
        return new LimitRangeRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.CREATED_BY_UPDATE);
    }
}
