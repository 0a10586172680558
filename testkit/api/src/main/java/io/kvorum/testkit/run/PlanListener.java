package io.kvorum.testkit.run;

import io.kvorum.testkit.process.Session;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.SelectorResolutionResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.launcher.LauncherDiscoveryListener;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Sets the default cluster ahead of each class of one launcher session. JUnit initializes a class with a static extension before any
 * callback, so the end of a class prepares the next one in the plan. Thread-safe.
 */
final class PlanListener implements LauncherDiscoveryListener, TestExecutionListener {
    /** Ends the protection of the previous session, whose threads and shutdown hooks can still create clients. */
    private static final AtomicReference<Runnable> PREVIOUS_SESSION = new AtomicReference<>(() -> {});

    private final LocalTestRun run;
    private final Runnable closeRun;
    /** The classes that have not ended, by unique ID and in the order of the plan. */
    private final Map<String, PlannedClass> pending = new LinkedHashMap<>();

    private final Map<String, Runnable> prepared = new HashMap<>();
    private final Set<String> running = new HashSet<>();
    private Isolation isolation = Isolation.RUN;
    private @Nullable Runnable protection;
    /** The class whose settings serve classes without the annotation. Null until a plan includes a Kvorum test. */
    private @Nullable PlannedClass model;

    private boolean hasApplication;

    PlanListener(LocalTestRun run) {
        this.run = run;
        this.closeRun = run.open();
    }

    @Override
    public synchronized void launcherDiscoveryStarted(LauncherDiscoveryRequest request) {
        configure(request.getConfigurationParameters());
    }

    /** An invalid value has the strictest effect, and the extension reports it. */
    private void configure(ConfigurationParameters parameters) {
        isolation = Isolation.parse(parameters.get(Isolation.PARAMETER)).orElse(Isolation.RUN);
        if (isProtectionRequested()) {
            protect();
        }
    }

    /** The reserved name in {@code KUBECONFIG} also protects a fork without Kvorum tests, whose clients would skip a missing file. */
    private static boolean isProtectionRequested() {
        return !isInMaven() && Environment.reservedKubeconfig().isPresent();
    }

    /** With several forks, Surefire also discovers the tests in Maven's own JVM, and runs none there. */
    private static boolean isInMaven() {
        return System.getProperty("classworlds.conf") != null;
    }

    @Override
    public synchronized void selectorProcessed(
            UniqueId engine, DiscoverySelector selector, SelectorResolutionResult result) {
        if (!isInMaven()
                && selector instanceof ClassSelector type
                && result.getStatus() == SelectorResolutionResult.Status.RESOLVED) {
            ClusterSettings.of(type.getJavaClass()).ifPresent(settings -> {
                run.clusters().startEarly(settings);
                protect();
            });
        }
    }

    @Override
    public synchronized void testPlanExecutionStarted(TestPlan plan) {
        configure(plan.getConfigurationParameters());
        PlannedClass.in(plan).forEach(each -> pending.put(each.id(), each));
        if (model == null) {
            model = pending.values().stream()
                    .filter(each -> each.settings().isPresent())
                    .findFirst()
                    .orElse(null);
        }
        if (model == null) {
            pending.clear();
            if (!isProtectionRequested()) {
                endProtection(); // a filter has removed the discovered Kvorum tests
            }
        } else {
            protect();
        }
        PREVIOUS_SESSION.getAndSet(() -> {}).run();
        hasApplication |= pending.values().stream().anyMatch(each -> Applications.isApplicationTest(each.type()));
        run.setChecked(isolation != Isolation.UNCHECKED);
        prepareNext();
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        PlannedClass started = pending.get(test.getUniqueId());
        if (started != null) {
            running.add(started.id());
            // In a parallel run, a class without the annotation must not change the default of the others.
            if (started.settings().isPresent() || prepared.isEmpty()) {
                prepare(started);
            }
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        ended(test);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        ended(test);
    }

    private synchronized void ended(TestIdentifier test) {
        if (!test.isContainer()) {
            return;
        }
        String ended = test.getUniqueId();
        for (String id : List.copyOf(pending.keySet())) {
            if (id.equals(ended) || id.startsWith(ended + "/")) {
                pending.remove(id);
                running.remove(id);
                Optional.ofNullable(prepared.remove(id)).ifPresent(Runnable::run);
            }
        }
        prepareNext();
    }

    private void prepareNext() {
        if (prepared.isEmpty()) {
            running.stream()
                    .findAny()
                    .map(pending::get)
                    .or(() -> pending.values().stream().findFirst())
                    .ifPresent(this::prepare);
        }
    }

    /** If the cluster does not start, default clients are rejected. The extension then tries again, and reports the failure. */
    private void prepare(PlannedClass next) {
        try {
            if (next.settings().isPresent()) {
                prepared.computeIfAbsent(next.id(), run::enter);
                if (!next.has(ClusterSettings.Lifetime.PER_TEST)) {
                    run.clusterOf(next.id(), next.type());
                }
            } else if (isolation == Isolation.RUN) {
                prepared.put(next.id(), run.defaults().use(clusterOfOtherClasses()));
            }
        } catch (RuntimeException | AssertionError e) {
            System.getLogger(PlanListener.class.getName())
                    .log(System.Logger.Level.DEBUG, "failed to start a cluster", e);
        }
    }

    /** Chooses the cluster of the next class that shares one, which may reuse this class's application. */
    private Session clusterOfOtherClasses() {
        PlannedClass chosen = pending.values().stream()
                .filter(each -> each.has(ClusterSettings.Lifetime.SHARED))
                .findFirst()
                .orElse(Objects.requireNonNull(model));
        model = chosen;
        return run.clusters().shared(chosen.settings().orElseThrow().asShared(), chosen.type());
    }

    private void protect() {
        if (protection == null && isolation == Isolation.RUN) {
            protection = run.defaults().reject();
        }
    }

    private synchronized void endProtection() {
        if (protection != null) {
            protection.run();
        }
        protection = null;
    }

    /** A cached application stops only when the JVM exits, and needs its cluster until then. */
    synchronized void close() {
        if (model == null) {
            endProtection();
            closeRun.run();
        } else if (hasApplication) {
            PREVIOUS_SESSION
                    .getAndSet(() -> {
                        endProtection();
                        closeRun.run();
                    })
                    .run();
        } else {
            PREVIOUS_SESSION.getAndSet(this::endProtection).run();
            closeRun.run();
        }
    }
}
