package io.kvorum.apiserver.fairness;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A parsed PriorityLevelConfiguration. Immutable.
 *
 * @param uid empty while the object has not been stored yet
 * @param isExempt whether the level's requests are never queued
 * @param shares the level's share of the server's seats, relative to the other levels
 * @param lendablePercent the percentage of the level's seats that other levels may borrow
 * @param borrowingPercent the additional seats that the level may borrow, as a percentage of its own seats; negative for no limit
 * @param maxWaiting maximum queued requests; 0 for no queue
 * @param maxWaitingPerFlow maximum queued requests of one flow
 */
record LevelSettings(
        String name,
        String uid,
        boolean isExempt,
        long shares,
        long lendablePercent,
        long borrowingPercent,
        int maxWaiting,
        int maxWaitingPerFlow) {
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
