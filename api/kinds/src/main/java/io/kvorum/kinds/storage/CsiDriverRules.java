package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** Validates CSIDrivers. */
final class CsiDriverRules implements KindRules {
    private static final long MIN_TOKEN_SECONDS = 600;
    private static final long MAX_TOKEN_SECONDS = 1L << 32;
    private static final long MIN_UPDATE_PERIOD_SECONDS = 10;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("fsGroupPolicy").oneOfIfPresent(List.of("File", "None", "ReadWriteOnceWithFSType"));
        Field modes = spec.get("volumeLifecycleModes");
        modes.items().forEach(mode -> mode.reportedAt(modes).oneOf(List.of("Persistent", "Ephemeral")));
        Field period = spec.get("nodeAllocatableUpdatePeriodSeconds");
        if (period.isPresent() && period.number() < MIN_UPDATE_PERIOD_SECONDS) {
            period.invalid("must be greater than or equal to 10 seconds");
        }
        Set<String> audiences = new HashSet<>();
        for (Field request : spec.get("tokenRequests").items()) {
            Field audience = request.get("audience");
            if (audiences.add(audience.text())) {
                request.get("expirationSeconds").ifPresent(CsiDriverRules::expiration);
            } else {
                audience.duplicate();
            }
        }
        Field inSecrets = spec.get("serviceAccountTokenInSecrets");
        if (inSecrets.isPresent() && audiences.isEmpty()) {
            inSecrets.invalid("serviceAccountTokenInSecrets is set but no tokenRequests are specified");
        }
    }

    private static void expiration(Field seconds) {
        if (seconds.number() < MIN_TOKEN_SECONDS) {
            seconds.invalid("may not specify a duration less than 10 minutes");
        } else if (seconds.number() > MAX_TOKEN_SECONDS) {
            seconds.invalid("may not specify a duration larger than 2^32 seconds");
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("attachRequired")
                .reportedAt("spec.attachedRequired")
                .unchanged(Tree.at(before, "spec", "attachRequired"));
        spec.get("volumeLifecycleModes").unchanged(Tree.at(before, "spec", "volumeLifecycleModes"));
    }
}
