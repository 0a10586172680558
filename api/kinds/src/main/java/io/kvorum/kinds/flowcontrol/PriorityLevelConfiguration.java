package io.kvorum.kinds.flowcontrol;

import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The PriorityLevelConfiguration kind. */
public final class PriorityLevelConfiguration implements Kind {
    @Override
    public void setDefaults(ObjectNode level) {
        objectAt(level, "spec", "limited").ifPresent(limited -> {
            fill(limited, "nominalConcurrencyShares", 30);
            fill(limited, "lendablePercent", 0);
            objectAt(limited, "limitResponse", "queuing").ifPresent(queuing -> {
                fill(queuing, "queues", 64);
                fill(queuing, "handSize", 8);
                fill(queuing, "queueLengthLimit", 50);
            });
        });
        objectAt(level, "spec", "exempt").ifPresent(exempt -> {
            fill(exempt, "nominalConcurrencyShares", 0);
            fill(exempt, "lendablePercent", 0);
        });
    }

    @Override
    public KindRules rules() {
        return new PriorityLevelRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                PriorityLevelConfiguration::cells,
                Column.named(),
                Column.text("Type", "Limited or Exempt."),
                Column.text("NominalConcurrencyShares", "The nominal share of the concurrency limit."),
                Column.text("Queues", "Number of queues."),
                Column.text("HandSize", "Number of queues that one flow can use."),
                Column.text("QueueLengthLimit", "Maximum length of a queue."),
                Column.age());
    }

    private static void cells(Row row) {
        JsonNode spec = Tree.at(row.object(), "spec");
        JsonNode limited = Tree.has(spec, "limited") ? Tree.at(spec, "limited") : Tree.at(spec, "exempt");
        JsonNode queuing = Tree.at(limited, "limitResponse", "queuing");
        row.name().text(Tree.text(spec, "type"));
        for (JsonNode value : List.of(
                Tree.at(limited, "nominalConcurrencyShares"),
                Tree.at(queuing, "queues"),
                Tree.at(queuing, "handSize"),
                Tree.at(queuing, "queueLengthLimit"))) {
            if (value.isMissingNode()) {
                row.text(Row.NONE);
            } else {
                row.number(value.longValue());
            }
        }
        row.age();
    }
}
