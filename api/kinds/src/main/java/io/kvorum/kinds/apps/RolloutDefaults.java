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
     * @param strategyField the name of the kind's strategy field
     * @param pace defaults maxSurge and maxUnavailable of a rolling update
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
