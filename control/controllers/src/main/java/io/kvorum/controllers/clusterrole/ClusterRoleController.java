package io.kvorum.controllers.clusterrole;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** Sets the rules of aggregated ClusterRoles to those of the ClusterRoles that they select. Reads and writes ClusterRoles. */
public final class ClusterRoleController extends KeyedController {
    private static final String AGGREGATED = "aggregated";
    /** GitOps tools ignore the rules of an aggregated role by this field manager. */
    private static final String MANAGER = "clusterrole-aggregation-controller";

    private final ControllerContext context;
    private final Informer<ClusterRole> roles;

    public ClusterRoleController(ControllerContext context) {
        super("clusterrole-aggregation", 1);
        this.context = context;
        this.roles = context.informers().of(ClusterRole.class);
        roles.addIndex(AGGREGATED, role -> role.getAggregationRule() == null ? List.of() : List.of(AGGREGATED));
        roles.onChange((_, _) -> roles.byIndex(AGGREGATED, AGGREGATED).forEach(role -> enqueue(ObjectKey.of(role))));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<ClusterRole> found = roles.find(key).filter(role -> role.getAggregationRule() != null);
        if (found.isEmpty()) {
            return Result.done();
        }
        ClusterRole role = found.get();
        Set<PolicyRule> rules = new LinkedHashSet<>();
        List<ClusterRole> others = roles.all().stream()
                .filter(other -> !other.getMetadata().getName().equals(key.name()))
                .sorted(Comparator.comparing(other -> other.getMetadata().getName()))
                .toList();
        for (LabelSelector selector : role.getAggregationRule().getClusterRoleSelectors()) {
            others.stream()
                    .filter(other ->
                            LabelSelectors.matches(selector, other.getMetadata().getLabels()))
                    .forEach(other -> rules.addAll(other.getRules()));
        }
        List<PolicyRule> wanted = new ArrayList<>(rules);
        if (!wanted.equals(role.getRules())) {
            // With the UID, the request cannot create a role again that was just deleted.
            ObjectNode applied = Json.of(new ClusterRoleBuilder()
                    .withNewMetadata()
                    .withName(key.name())
                    .withUid(role.getMetadata().getUid())
                    .endMetadata()
                    .withRules(wanted)
                    .build());
            applied.withArrayProperty("rules");
            context.api().applyAt(ApiResource.of(ClusterRole.class).path(key), applied, MANAGER, false);
        }
        return Result.done();
    }
}
