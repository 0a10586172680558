package io.kvorum.testkit.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.platform.commons.JUnitException;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * A class of a test plan. Immutable.
 *
 * @param settings empty without {@code KvorumTest}
 */
record PlannedClass(String id, Class<?> type, Optional<ClusterSettings> settings) {
    /** Returns the top-level test classes, and the nested ones with their own annotation, in the order of execution. */
    static List<PlannedClass> in(TestPlan plan) {
        List<PlannedClass> classes = new ArrayList<>();
        plan.getRoots().forEach(root -> collect(plan, root, false, classes));
        return classes;
    }

    private static void collect(TestPlan plan, TestIdentifier node, boolean isNested, List<PlannedClass> classes) {
        Optional<PlannedClass> found = of(node);
        found.filter(each -> !isNested || each.settings().isPresent()).ifPresent(classes::add);
        plan.getChildren(node).forEach(child -> collect(plan, child, isNested || found.isPresent(), classes));
    }

    private static Optional<PlannedClass> of(TestIdentifier node) {
        if (!node.isContainer()
                || !(node.getSource().orElse(null) instanceof ClassSource source)
                || node.getUniqueIdObject().getLastSegment().getType().equals("suite")) {
            return Optional.empty();
        }
        try {
            return Optional.of(new PlannedClass(
                    node.getUniqueId(), source.getJavaClass(), ClusterSettings.of(source.getJavaClass())));
        } catch (JUnitException e) { // other engines can name a class that does not exist
            return Optional.empty();
        }
    }

    boolean has(ClusterSettings.Lifetime lifetime) {
        return settings.filter(each -> each.lifetime() == lifetime).isPresent();
    }
}
