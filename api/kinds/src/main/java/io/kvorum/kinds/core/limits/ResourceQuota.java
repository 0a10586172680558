package io.kvorum.kinds.core.limits;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The ResourceQuota kind. */
public final class ResourceQuota implements Kind {
    @Override
    public KindRules rules() {
        return new QuotaRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                ResourceQuota::cells,
                Column.named(),
                Column.text("Request", "Usage and quota of resources other than limits."),
                Column.text("Limit", "Usage and quota of resource limits."),
                Column.age());
    }

    private static void cells(Row row) {
        List<String> requests = new ArrayList<>();
        List<String> limits = new ArrayList<>();
        Tree.textMap(row.object(), "status", "hard").forEach((resource, hard) -> {
            String used = Row.orElse(Tree.text(row.object(), "status", "used", resource), "0");
            (resource.startsWith("limits.") ? limits : requests).add(resource + ": " + used + "/" + hard);
        });
        row.name()
                .text(String.join(", ", requests))
                .text(String.join(", ", limits))
                .age();
    }
}
