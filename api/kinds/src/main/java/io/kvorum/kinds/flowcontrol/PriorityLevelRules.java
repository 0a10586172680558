package io.kvorum.kinds.flowcontrol;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates PriorityLevelConfigurations. Stateless. */
final class PriorityLevelRules extends FlowControlRules {
    private static final int MAX_QUEUES = 10_000_000;

    /** The number of bits of a flow's hash that shuffle sharding uses to select the flow's queues. */
    private static final int MAX_HASH_BITS = 60;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field root = Field.root(object, problems);
        Field spec = root.get("spec");
        Field type = spec.get("type");
        boolean isExempt = root.get("metadata", "name").is("exempt");
        if (isExempt != type.is("Exempt")) {
            type.invalid("must be 'Exempt' if and only if `name` is 'exempt'");
        }
        type.oneOf(List.of("Exempt", "Limited"));
        if (type.is("Exempt")) {
            spec.get("limited").ifPresent(limited -> limited.forbidden("must be nil if the type is not Limited"));
            shares(spec.get("exempt"));
        } else if (type.is("Limited")) {
            spec.get("exempt").ifPresent(exempt -> exempt.forbidden("must be nil if the type is Limited"));
            limited(spec.get("limited"));
        }
        if (!isExempt) {
            mandatory(root, StandardFlowControl::priorityLevels);
        }
    }

    private static void shares(Field level) {
        level.get("nominalConcurrencyShares").notNegative();
        level.get("lendablePercent").between(0, 100);
        level.get("borrowingLimitPercent").notNegative();
    }

    private static void limited(Field limited) {
        if (!limited.isPresent()) {
            limited.required("must not be empty when type is Limited");
            return;
        }
        shares(limited);
        Field type = limited.get("limitResponse", "type");
        Field queuing = limited.get("limitResponse", "queuing");
        type.oneOf(List.of("Queue", "Reject"));
        if (type.is("Reject") && queuing.isPresent()) {
            queuing.forbidden("must be nil if limited.limitResponse.type is not Queue");
        } else if (type.is("Queue") && !queuing.isPresent()) {
            queuing.required("must not be empty if limited.limitResponse.type is Queue");
        } else if (type.is("Queue")) {
            queuing(queuing);
        }
    }

    private static void queuing(Field queuing) {
        for (String name : List.of("queueLengthLimit", "queues", "handSize")) {
            if (queuing.get(name).number() <= 0) {
                queuing.get(name).invalid("must be positive");
            }
        }
        long queues = queuing.get("queues").number();
        if (queues > MAX_QUEUES) {
            queuing.get("queues").invalid("must not be greater than " + MAX_QUEUES);
        }
        Field handSize = queuing.get("handSize");
        if (handSize.number() > queues) {
            handSize.invalid("should not be greater than queues (%d)".formatted(queues));
        } else if (handSize.number() > 0
                && Math.pow((double) queues, (double) handSize.number()) > Math.pow(2, MAX_HASH_BITS)) {
            handSize.invalid("required entropy bits of deckSize %d and handSize %d should not be greater than %d"
                    .formatted(queues, handSize.number(), MAX_HASH_BITS));
        }
    }
}
