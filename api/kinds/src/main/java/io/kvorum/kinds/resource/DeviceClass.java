package io.kvorum.kinds.resource;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;

/** The DeviceClass kind: a named set of devices that claims can request. */
public final class DeviceClass implements Kind {
    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public KindRules rules() {
        return DeviceRules::deviceClass;
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(row -> row.name().age(), Column.named(), Column.age());
    }
}
