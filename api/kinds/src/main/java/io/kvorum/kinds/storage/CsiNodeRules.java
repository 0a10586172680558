package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.core.volume.VolumeSourceRules;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** Validates CSINodes. */
final class CsiNodeRules implements KindRules {
    private static final int MAX_NODE_ID_LENGTH = 256;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Set<String> names = new HashSet<>();
        for (Field driver : Field.root(object, problems).get("spec", "drivers").items()) {
            Field name = driver.get("name");
            VolumeSourceRules.driverName(name);
            if (!names.add(name.text())) {
                name.duplicate();
            }
            Field nodeId = driver.get("nodeID");
            if (nodeId.require() && nodeId.text().length() > MAX_NODE_ID_LENGTH) {
                nodeId.invalid("must be %d characters or less".formatted(MAX_NODE_ID_LENGTH));
            }
            driver.get("allocatable", "count").notNegative();
            topologyKeys(driver);
        }
    }

    private static void topologyKeys(Field driver) {
        Set<String> keys = new HashSet<>();
        for (Field item : driver.get("topologyKeys").items()) {
            Field key = item.reportedAt(driver);
            key.require();
            if (!keys.add(key.text())) {
                key.duplicate();
            }
            key.check(Names::qualified);
        }
    }

    /** Drivers may be added and removed, but only the allocatable count of a registered driver may change. */
    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Map<String, ObjectNode> stored = new HashMap<>();
        Tree.objects(before, "spec", "drivers").forEach(driver -> stored.put(Tree.text(driver, "name"), driver));
        Field drivers = Field.root(object, problems).get("spec", "drivers");
        for (Field driver : drivers.items()) {
            ObjectNode old = stored.get(driver.get("name").text());
            if (old != null
                    && !(driver.get("nodeID").is(Tree.text(old, "nodeID"))
                            && driver.get("topologyKeys").texts().equals(Tree.texts(old, "topologyKeys")))) {
                driver.reportedAt(drivers).invalid(ValidationErrors.IMMUTABLE);
            }
        }
    }
}
