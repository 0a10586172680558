package io.kvorum.cli;

import io.kvorum.crictl.Crictl;
import io.kvorum.etcdctl.Etcdctl;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/**
 * Runs many commands of one tool in one process to train the tool's AOT cache. Only {@code dist/train} calls it, with the tool's name as
 * the argument and one command per line on standard input, such as {@code member list}. The last command runs through the tool's {@code
 * main} method and exits the process.
 */
final class CommandTraining {
    private CommandTraining() {}

    public static void main(String[] args) throws Exception {
        List<String[]> commands = new String(System.in.readAllBytes(), System.out.charset())
                .lines()
                .map(line -> line.split(" "))
                .toList();
        for (String[] command : commands.subList(0, commands.size() - 1)) {
            int exitCode = run(args[0], command, System.getenv(), System.out, System.err);
            if (exitCode != 0) {
                System.err.println("exited with code " + exitCode + ": " + args[0] + " " + String.join(" ", command));
            }
        }
        switch (args[0]) {
            case "etcdctl" -> Etcdctl.main(commands.getLast());
            case "crictl" -> Crictl.main(commands.getLast());
            default -> Main.main(commands.getLast());
        }
    }

    private static int run(
            String tool, String[] arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        return switch (tool) {
            case "etcdctl" -> Etcdctl.run(arguments, environment, InputStream.nullInputStream(), out, err);
            case "crictl" -> Crictl.run(arguments, environment, InputStream.nullInputStream(), out, err);
            default -> Main.run(arguments);
        };
    }
}
