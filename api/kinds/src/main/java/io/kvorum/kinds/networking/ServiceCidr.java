package io.kvorum.kinds.networking;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;

/** ServiceCIDRs: the ranges that cluster IPs are allocated from. */
public final class ServiceCidr implements Kind {
    @Override
    public KindRules rules() {
        return new ServiceCidrRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .text(String.join(",", Tree.texts(row.object(), "spec", "cidrs")))
                        .age(),
                Column.named(),
                Column.text("CIDRs", "The CIDRs from which Service IP addresses are allocated."),
                Column.age());
    }
}
