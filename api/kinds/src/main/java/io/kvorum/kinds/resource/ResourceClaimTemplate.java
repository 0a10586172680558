package io.kvorum.kinds.resource;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The ResourceClaimTemplate kind. */
public final class ResourceClaimTemplate implements Kind {
    @Override
    public void setDefaults(ObjectNode object) {
        DeviceDefaults.claimTemplate(object);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public KindRules rules() {
        return ClaimRules::template;
    }

    @Override
    public List<String> fixedFields() {
        return List.of("spec");
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(row -> row.name().age(), Column.named(), Column.age());
    }
}
