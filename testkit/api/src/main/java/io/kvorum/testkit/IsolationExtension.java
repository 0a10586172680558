package io.kvorum.testkit;

import io.kvorum.testkit.run.Applications;
import io.kvorum.testkit.run.ClientGuard;
import io.kvorum.testkit.run.Isolation;
import io.kvorum.testkit.run.SpringContexts;
import io.kvorum.testkit.run.TestRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;

/**
 * Applies the {@link ClientGuard} wherever a field can have got a client. The first checks precede all callbacks, because JUnit runs the
 * clean-up of other extensions even after a callback has failed. Stateless.
 */
final class IsolationExtension
        implements ExecutionCondition,
                BeforeAllCallback,
                TestInstancePostProcessor,
                BeforeEachCallback,
                BeforeTestExecutionCallback {
    private final ClientGuard guard = new ClientGuard(TestRun.current());

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (context.getTestMethod().isEmpty() && isChecked(context)) {
            guard.checkEnvironment();
            // Reading another field would initialize the class.
            guard.checkFields(
                    context.getRequiredTestClass(), field -> field.isAnnotationPresent(RegisterExtension.class));
        }
        return ConditionEvaluationResult.enabled("no client uses another cluster");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        check(context);
    }

    @Override
    public void postProcessTestInstance(Object instance, ExtensionContext context) {
        if (isChecked(context)) {
            guard.checkFields(instance, field -> true);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        check(context);
        if (isChecked(context) && Applications.isSpringTest(context.getRequiredTestClass())) {
            SpringContexts.checkBeans(context, ContextClusters.servers(context));
        }
    }

    @Override
    public void beforeTestExecution(ExtensionContext context) {
        check(context);
    }

    private void check(ExtensionContext context) {
        if (!isChecked(context)) {
            return;
        }
        List<Object> owners = new ArrayList<>(List.of(context.getRequiredTestClass()));
        context.getTestInstances()
                .ifPresent(instances ->
                        instances.getAllInstances().forEach(each -> owners.add(Applications.actualInstance(each))));
        for (Object owner : owners) {
            guard.checkFields(owner, field -> true);
            guard.checkCluster(owner, ContextClusters.servers(context));
        }
    }

    private static boolean isChecked(ExtensionContext context) {
        Optional<String> value = context.getConfigurationParameter(Isolation.PARAMETER);
        return Isolation.parse(value)
                        .orElseThrow(() ->
                                new ExtensionConfigurationException("%s must be run, class or unchecked, got \"%s\""
                                        .formatted(Isolation.PARAMETER, value.orElse(""))))
                != Isolation.UNCHECKED;
    }
}
