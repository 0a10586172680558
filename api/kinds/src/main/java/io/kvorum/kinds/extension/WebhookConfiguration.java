package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** MutatingWebhookConfigurations and ValidatingWebhookConfigurations. */
public final class WebhookConfiguration implements Kind {
    private final boolean isMutating;

    public WebhookConfiguration(boolean isMutating) {
        this.isMutating = isMutating;
    }

    @Override
    public KindRules rules() {
        return new WebhookRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public void setDefaults(ObjectNode configuration) {
        if (isMutating) {
            AdmissionDefaults.mutatingWebhooks(configuration);
        } else {
            AdmissionDefaults.validatingWebhooks(configuration);
        }
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .number(Tree.list(row.object(), "webhooks").size())
                        .age(),
                Column.named(),
                Column.number("Webhooks", "Number of webhooks."),
                Column.age());
    }
}
