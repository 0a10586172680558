package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.extension.PolicyTypeCheck;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Type-checks the expressions of each ValidatingAdmissionPolicy and writes the warnings to its status. Runs on every API server; the
 * first write wins. Start and close it once.
 */
public final class PolicyTypeChecks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PolicyTypeChecks.class);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final Registry registry;
    private final ClusterObjects objects;
    private final Map<String, ObjectNode> unchecked = new TreeMap<>();
    private boolean isRetryNeeded;
    private final BackgroundTask task = BackgroundTask.named("policy-type-checks")
            .every(() -> isRetryNeeded ? RETRY : ChronoUnit.FOREVER.getDuration())
            .build(this::checkAll);
    private ClusterObjects.@Nullable Following following;

    public PolicyTypeChecks(Registry registry, ClusterObjects objects) {
        this.registry = registry;
        this.objects = objects;
    }

    public void start() {
        following = objects.follow(KnownResources.VALIDATING_POLICIES, new Keeper());
        task.start();
    }

    @Override
    public void close() {
        if (following != null) {
            following.close();
        }
        task.cancel();
    }

    private static boolean isChecked(ObjectNode policy) {
        return Tree.number(policy, "status", "observedGeneration") >= Tree.number(policy, "metadata", "generation");
    }

    private void checkAll() {
        List<ObjectNode> policies;
        synchronized (unchecked) {
            policies = List.copyOf(unchecked.values());
        }
        isRetryNeeded = false;
        for (ObjectNode policy : policies) {
            try {
                write(policy);
            } catch (ApiException e) {
                isRetryNeeded |= e.status().code() != 404;
                continue;
            } catch (RuntimeException e) { // top-level handler for one policy, which is skipped until it changes
                log.atWarn()
                        .setCause(e)
                        .addKeyValue("policy", Fields.name(policy))
                        .log("failed to type-check the expressions of a policy");
            }
            synchronized (unchecked) {
                unchecked.remove(Fields.name(policy), policy);
            }
        }
    }

    private void write(ObjectNode policy) {
        ObjectNode findings = PolicyTypeCheck.of(policy, registry.kinds());
        var path = new ObjectPath(registry.type(KnownResources.VALIDATING_POLICIES), "", Fields.name(policy));
        registry.update(
                path, WriteScope.STATUS, current -> withFindings(current, policy, findings), WriteOptions.PLAIN);
    }

    /**
     * Returns the policy with the findings in its status. Skips a policy that has changed since the check, because it will be checked
     * again, and a policy that another server has already checked.
     */
    private static ObjectNode withFindings(ObjectNode current, ObjectNode checked, ObjectNode findings) {
        boolean isSame = Tree.at(current, "spec").equals(Tree.at(checked, "spec"));
        if (isSame && !isChecked(current)) {
            ObjectNode status = Tree.ensureObject(current, "status");
            status.put("observedGeneration", Tree.number(current, "metadata", "generation"));
            // Upstream removes the field when its last warning is resolved.
            if (findings.isEmpty() && !Tree.at(status, PolicyTypeCheck.FIELD).isEmpty()) {
                status.remove(PolicyTypeCheck.FIELD);
            } else {
                status.set(PolicyTypeCheck.FIELD, findings);
            }
        }

        return current;
    }

    private final class Keeper implements ClusterObjects.Listener {
        @Override
        public void replaced(List<ObjectNode> all) {
            all.forEach(this::changed);
        }

        @Override
        public void changed(ObjectNode policy) {
            synchronized (unchecked) {
                if (isChecked(policy)) {
                    unchecked.remove(Fields.name(policy));
                } else {
                    unchecked.put(Fields.name(policy), policy);
                }
            }
            task.wake();
        }

        @Override
        public void removed(ObjectNode policy) {
            synchronized (unchecked) {
                unchecked.remove(Fields.name(policy));
            }
        }
    }
}
