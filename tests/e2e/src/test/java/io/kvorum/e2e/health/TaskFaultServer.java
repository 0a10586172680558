package io.kvorum.e2e.health;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The main class of a node with fault injection. Runs the real main class, and serves one command per connection on the Unix socket that
 * its first argument names. The launcher passes the node's own arguments in the environment.
 */
public final class TaskFaultServer {
    static final String DONE = "done";

    private final Map<String, TaskFault> faults = new HashMap<>();

    private TaskFaultServer() {}

    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        ServerSocketChannel listener =
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(arguments[0]));
        Thread.ofPlatform().daemon().name("task-faults").start(() -> new TaskFaultServer().serve(listener));
        Class.forName("io.kvorum.cli.Main").getMethod("main", String[].class).invoke(null, (Object) new String[0]);
    }

    private void serve(ServerSocketChannel listener) {
        while (listener.isOpen()) {
            try (SocketChannel connection = listener.accept()) {
                String[] words = new BufferedReader(Channels.newReader(connection, StandardCharsets.UTF_8))
                        .readLine()
                        .split(" ", 2);
                Channels.newOutputStream(connection)
                        .write(respond(words[0], words[1]).getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private String respond(String command, String name) {
        try {
            return command.equals("list") ? names() : change(command, name);
        } catch (ReflectiveOperationException | RuntimeException e) {
            return e.toString();
        }
    }

    private static String names() {
        return registry().all().stream().map(TaskHealth::name).distinct().collect(Collectors.joining("\n"));
    }

    private String change(String command, String name) throws ReflectiveOperationException {
        Optional<BackgroundTask> task = ((Collection<?>) TaskFault.read(registry(), "tasks"))
                .stream()
                        .map(BackgroundTask.class::cast)
                        .filter(each -> each.health().name().equals(name))
                        .findFirst();
        if (task.isPresent() && !faults.containsKey(name) && !command.equals("release")) {
            faults.put(name, new TaskFault(task.get()));
        }
        TaskFault fault = command.equals("release") ? faults.remove(name) : faults.get(name);
        if (fault == null) {
            return DONE; // The task has finished its work since it was listed.
        }
        switch (command) {
            case "fail" -> fault.fail();
            case "hang" -> fault.hang();
            case "release" -> fault.release();
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return DONE;
    }

    private static TaskRegistry registry() {
        return (TaskRegistry) Objects.requireNonNull(Thread.getDefaultUncaughtExceptionHandler());
    }
}
