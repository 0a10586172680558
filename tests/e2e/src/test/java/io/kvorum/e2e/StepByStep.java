package io.kvorum.e2e;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** An extension for tests that build on each other: after a failure, the remaining tests fail at once and name it. */
final class StepByStep implements InvocationInterceptor {
    private @Nullable String failed;

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation,
            ReflectiveInvocationContext<Method> invocationContext,
            ExtensionContext extensionContext)
            throws Throwable {
        if (failed != null) {
            invocation.skip();
            throw new AssertionError("not tried, since " + failed + " failed");
        }
        try {
            invocation.proceed();
        } catch (Throwable e) {
            failed = extensionContext.getDisplayName();
            throw e;
        }
    }
}
