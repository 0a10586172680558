package io.kvorum.apiserver.fairness;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.kinds.flowcontrol.StandardFlowControl;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The active FlowSchemas in matching order, and their priority levels. Immutable.
 *
 * @param levels by name
 */
record FlowConfiguration(List<FlowSchema> schemas, Map<String, LevelSettings> levels) {
    /** The configuration until the cluster's objects are loaded. */
    static final FlowConfiguration STANDARD = of(List.of(), List.of());

    /** The FlowSchema and priority level of a request. */
    record Match(FlowSchema schema, LevelSettings level) {}

    /** Skips schemas whose level does not exist. Missing default objects still apply, because they are recreated. */
    static FlowConfiguration of(Collection<ObjectNode> schemas, Collection<ObjectNode> levels) {
        Map<String, LevelSettings> byName = new LinkedHashMap<>();
        completed(levels, StandardFlowControl.priorityLevels()).stream()
                .map(LevelSettings::of)
                .forEach(level -> byName.put(level.name(), level));
        List<FlowSchema> acting = completed(schemas, StandardFlowControl.flowSchemas()).stream()
                .map(FlowSchema::of)
                .filter(schema -> byName.containsKey(schema.level()))
                .sorted(FlowSchema.ORDER)
                .toList();
        return new FlowConfiguration(acting, byName);
    }

    private static List<ObjectNode> completed(Collection<ObjectNode> given, List<ObjectNode> standard) {
        Set<String> names = given.stream().map(Fields::name).collect(Collectors.toSet());
        return Stream.concat(given.stream(), standard.stream().filter(each -> !names.contains(Fields.name(each))))
                .toList();
    }

    /** Returns the first matching schema; the last one matches every request. */
    Match match(RequestInfo request, Caller caller) {
        FlowSchema found = schemas.getLast();
        for (FlowSchema schema : schemas) {
            if (schema.matches(request, caller)) {
                found = schema;
                break;
            }
        }
        return new Match(found, Objects.requireNonNull(levels.get(found.level())));
    }
}
