package io.kvorum.sql;

import io.kvorum.sql.dialect.Dialect;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A database whose connection fails during a commit of new rows, once for each request of the test. */
final class LostCommit {
    private final Dialect real;
    private final AtomicReference<@Nullable Moment> wanted = new AtomicReference<>();
    private final AtomicReference<@Nullable Moment> due = new AtomicReference<>();

    LostCommit(Dialect real) {
        this.real = real;
    }

    /** The point at which the connection fails. */
    enum Moment {
        REQUEST,
        ANSWER
    }

    void loseNext(Moment moment) {
        wanted.set(moment);
    }

    Dialect dialect() {
        return proxy(Dialect.class, (method, arguments) -> {
            if (method.getName().equals("added")) {
                due.set(wanted.getAndSet(null));
            }
            Object answer = invoke(real, method, arguments);
            return answer instanceof Connection connection ? breakable(connection) : answer;
        });
    }

    private Connection breakable(Connection connection) {
        return proxy(Connection.class, (method, arguments) -> {
            Moment moment = method.getName().equals("commit") ? due.getAndSet(null) : null;
            if (moment == null) {
                return invoke(connection, method, arguments);
            }
            if (moment == Moment.ANSWER) {
                connection.commit();
            }
            connection.close();
            throw new SQLException("the connection was lost", "08006");
        });
    }

    @FunctionalInterface
    private interface Call {
        @Nullable
        Object answer(Method method, Object @Nullable [] arguments) throws Throwable;
    }

    private static <T> T proxy(Class<T> type, Call call) {
        return type.cast(Proxy.newProxyInstance(
                LostCommit.class.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> call.answer(method, arguments)));
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
