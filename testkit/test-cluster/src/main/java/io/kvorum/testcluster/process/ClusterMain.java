package io.kvorum.testcluster.process;

import io.kvorum.model.task.Threads;
import io.kvorum.testcluster.Commands;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs the requests on standard input, and exits when the test's JVM closes that pipe or dies. A message is a serialized array of strings
 * that begins with the request's ID.
 */
public final class ClusterMain {
    private ClusterMain() {}

    public static void main(String[] arguments) {
        System.setOut(System.err);
        try {
            var out = new ObjectOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
            out.flush();
            var in = new ObjectInputStream(System.in);
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter("java.lang.String;!*"));
            var commands = new Commands();
            ExecutorService workers =
                    Executors.newCachedThreadPool(Threads.platform("command")); // one per waiting thread of the test
            while (true) {
                List<String> request = List.of((String[]) in.readObject());
                workers.execute(() -> respond(commands, request, out));
            }
        } catch (IOException | ClassNotFoundException closed) {
            Runtime.getRuntime().halt(0);
        }
    }

    private static void respond(Commands commands, List<String> request, ObjectOutputStream out) {
        try {
            List<String> response = new ArrayList<>(commands.apply(request.subList(1, request.size())));
            response.addFirst(request.getFirst());
            synchronized (out) {
                out.reset();
                out.writeObject(response.toArray(String[]::new));
                out.flush();
            }
        } catch (IOException | Error e) { // without a response, the test would wait until its deadline
            System.err.println("kvorum-testkit: " + e);
            Runtime.getRuntime().halt(1);
        }
    }
}
