package io.kvorum.kinds.apps;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;

import io.kvorum.apimachinery.tree.Tree;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/** The default update strategy of workloads: a rolling update, with a history of ten revisions. */
final class RolloutDefaults {
    private static final String ROLLING_UPDATE = "RollingUpdate";
    static final int KEPT_REVISIONS = 10;

    private RolloutDefaults() {}

    /**
     * @param strategyField what the kind calls the strategy
     * @param pace fills in, for a rolling update, how many pods go at a time
     */
    static void fill(ObjectNode spec, String strategyField, Consumer<ObjectNode> pace) {
        ObjectNode strategy = ensureObject(spec, strategyField);
        Tree.fill(strategy, "type", ROLLING_UPDATE);
        if (Tree.text(strategy, "type").equals(ROLLING_UPDATE)) {
            pace.accept(ensureObject(strategy, "rollingUpdate"));
        }
        Tree.fill(spec, "revisionHistoryLimit", KEPT_REVISIONS);
    }
}
