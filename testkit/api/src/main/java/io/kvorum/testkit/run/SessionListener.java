package io.kvorum.testkit.run;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Attaches a {@link PlanListener} to each launcher session. JUnit finds it as a service. Thread-safe. */
public final class SessionListener implements LauncherSessionListener {
    private final Map<LauncherSession, PlanListener> listeners = new ConcurrentHashMap<>();

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        var listener = new PlanListener(LocalTestRun.INSTANCE);
        listeners.put(session, listener);
        session.getLauncher().registerLauncherDiscoveryListeners(listener);
        session.getLauncher().registerTestExecutionListeners(listener);
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        Optional.ofNullable(listeners.remove(session)).ifPresent(PlanListener::close);
    }
}
