package io.kvorum.testkit.run;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Adds the default cluster to the key of Spring's context cache, so that no class gets an application that is connected to another one.
 * It also rejects a client bean for another cluster before any bean can use it. Spring finds it in {@code spring.factories}. Stateless.
 */
public final class SpringContexts implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        return TestRun.current().defaultServer().map(OnCluster::new).orElse(null);
    }

    /** Checks the clients of a test's context, which another class may have loaded. */
    public static void checkBeans(ExtensionContext test, List<String> servers) {
        if (SpringExtension.getApplicationContext(test) instanceof ConfigurableApplicationContext context) {
            var guard = new ClientGuard(TestRun.current());
            for (String name : context.getBeanFactory().getSingletonNames()) {
                Optional.ofNullable(context.getBeanFactory().getSingleton(name)).ifPresent(bean -> {
                    guard.check("the bean " + name, bean);
                    guard.checkCluster("the bean " + name, bean, servers);
                });
            }
        }
    }

    private record OnCluster(String server) implements ContextCustomizer, BeanPostProcessor {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            if (LocalTestRun.INSTANCE.isChecked()
                    && ClusterSettings.of(configuration.getTestClass()).isPresent()) {
                context.getBeanFactory().addBeanPostProcessor(this);
            }
        }

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            new ClientGuard(TestRun.current()).check("the bean " + name, bean);
            return bean;
        }
    }
}
