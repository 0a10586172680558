package io.kvorum.kinds.resource;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** Validates ResourceSlices. Stateless. */
final class SliceRules {
    private static final List<String> NODE_SELECTIONS =
            List.of("nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection");
    private static final List<String> VALUE_TYPES =
            List.of("bool", "int", "string", "version", "bools", "ints", "strings", "versions");
    private static final String NUMBER = "(?:0|[1-9]\\d*+)";
    private static final String PRERELEASE = "(?:" + NUMBER + "|\\d*+[a-zA-Z-][0-9a-zA-Z-]*+)";
    private static final Pattern SEMANTIC_VERSION =
            Pattern.compile("%1$s\\.%1$s\\.%1$s(?:-%2$s(?:\\.%2$s)*)?(?:\\+[0-9a-zA-Z-]++(?:\\.[0-9a-zA-Z-]++)*)?"
                    .formatted(NUMBER, PRERELEASE));
    private static final int MAX_DEVICES = 128;
    private static final int MAX_VALUE_BYTES = 64;

    private SliceRules() {}

    static void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        DeviceRules.driver(spec.get("driver"));
        DeviceRules.pool(spec.get("pool", "name"));
        spec.get("pool", "generation").notNegative();
        if (spec.get("pool", "resourceSliceCount").number() <= 0) {
            spec.get("pool", "resourceSliceCount").invalid("must be greater than zero");
        }
        nodeSelection(spec);
        DeviceRules.list(spec.get("devices"), MAX_DEVICES, SliceRules::device);
        DeviceRules.unique(spec.get("devices"), device -> device.get("name"));
    }

    private static void nodeSelection(Field spec) {
        List<String> chosen = new ArrayList<>();
        for (String name : NODE_SELECTIONS) {
            Field field = spec.get(name);
            if (field.is("false") && field.value().isBoolean()) {
                field.invalid("must be either unset or set to true");
            } else if (field.value().isString() && field.isEmpty()) {
                field.invalid("must be either unset or set to a non-empty string");
            } else if (field.isPresent()) {
                chosen.add(name);
            }
        }
        spec.get("nodeName").checkUnlessEmpty(Names::dns1123Subdomain);
        spec.get("nodeSelector").ifPresent(selector -> {
            SelectorRules.nodeSelector(selector);
            if (selector.get("nodeSelectorTerms").size() != 1) {
                selector.get("nodeSelectorTerms").invalid("must have exactly one node selector term");
            }
        });
        String rule = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";
        if (chosen.isEmpty()) {
            spec.required(rule);
        } else if (chosen.size() > 1) {
            spec.problems().invalid(spec.place(), String.join(", ", chosen), rule + ", but multiple fields are set");
        }
    }

    private static void device(Field device) {
        device.get("name").check(Names::dns1123Label);
        int entries = device.get("attributes").size() + device.get("capacity").size();
        if (entries > DeviceRules.MAX_ITEMS) {
            device.problems()
                    .invalid(
                            device.place(),
                            entries,
                            "the total number of attributes and capacities must not exceed " + DeviceRules.MAX_ITEMS);
        }
        device.get("attributes").entries().forEach(DeviceRules::qualifiedName);
        device.get("attributes").entries().values().forEach(SliceRules::attribute);
        device.get("capacity").entries().forEach(DeviceRules::qualifiedName);
        for (Field taint : device.get("taints").items()) {
            taint.get("key").check(Names::qualified);
            if (taint.get("effect").require()) {
                effect(taint.get("effect"));
            }
        }
    }

    static void effect(Field effect) {
        if (!effect.isEmpty()) {
            effect.oneOf(List.of("NoExecute", "NoSchedule", "None"));
        }
    }

    private static void attribute(Field attribute) {
        attribute.get("string").maxBytes(MAX_VALUE_BYTES);
        attribute.get("version").ifPresent(version -> {
            if (!version.maxBytes(MAX_VALUE_BYTES)
                    || !SEMANTIC_VERSION.matcher(version.text()).matches()) {
                version.invalid("must be a string compatible with semver.org spec 2.0.0");
            }
        });
        long values = VALUE_TYPES.stream()
                .filter(type -> attribute.get(type).isPresent())
                .count();
        if (values == 0) {
            attribute.required("exactly one value must be specified");
        } else if (values > 1) {
            attribute.invalid("exactly one value must be specified");
        }
    }
}
