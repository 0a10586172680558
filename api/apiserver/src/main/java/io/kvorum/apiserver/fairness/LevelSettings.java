package io.kvorum.apiserver.fairness;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a PriorityLevelConfiguration says. Immutable.
 *
 * @param uid empty while the object has not been stored yet
 * @param isExempt whether its requests never wait
 * @param shares of the server's seats, in proportion to the other levels'
 * @param lendablePercent of its seats that others may use while it does not
 * @param borrowingPercent of its seats that it may use of others on top; negative for no limit
 * @param mostWaiting requests; 0 where none waits
 * @param mostWaitingPerFlow of them
 */
record LevelSettings(
        String name,
        String uid,
        boolean isExempt,
        long shares,
        long lendablePercent,
        long borrowingPercent,
        int mostWaiting,
        int mostWaitingPerFlow) {
    static LevelSettings of(ObjectNode object) {
        JsonNode spec = Tree.at(object, "spec");
        boolean isExempt = Tree.text(spec, "type").equals("Exempt");
        JsonNode limits = Tree.at(spec, isExempt ? "exempt" : "limited");
        JsonNode queuing = Tree.at(limits, "limitResponse", "queuing");
        long queueLength = Tree.number(queuing, "queueLengthLimit");
        return new LevelSettings(
                Fields.name(object),
                Fields.uid(object),
                isExempt,
                Tree.number(limits, "nominalConcurrencyShares"),
                Tree.number(limits, "lendablePercent"),
                Tree.numberOr(-1, limits, "borrowingLimitPercent"),
                bounded(Tree.number(queuing, "queues") * queueLength),
                bounded(Tree.number(queuing, "handSize") * queueLength));
    }

    private static int bounded(long number) {
        return Math.clamp(number, 0, Integer.MAX_VALUE);
    }
}
