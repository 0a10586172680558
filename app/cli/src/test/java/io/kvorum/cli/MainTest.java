package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;

final class MainTest {
    /** Each run builds only the invoked command. */
    @Test
    void subcommandIsFoundByEachAlias() {
        Main.commandLine()
                .getSubcommands()
                .forEach((name, command) -> command.getSubcommands()
                        .keySet()
                        .forEach(below -> assertThat(Main.run(new String[] {name, below, "--help"}))
                                .as("%s %s", name, below)
                                .isZero()));
    }

    @Test
    void unknownCommandIsAUsageError() {
        assertThat(Main.run(new String[] {"token", "lst"})).isEqualTo(2);
        assertThat(Main.run(new String[] {"etcd-snapshot", "lst"})).isEqualTo(2);
    }

    @Command
    private static final class Broken implements Runnable {
        @Override
        public void run() {
            throw new NoClassDefFoundError("gone");
        }
    }

    @Test
    void javaErrorFailsTheCommandLikeAnException() {
        var output = new StringWriter();

        assertThat(Main.execute(new CommandLine(new Broken()).setErr(new PrintWriter(output))))
                .isEqualTo(1);

        assertThat(output.toString()).contains("NoClassDefFoundError: gone");
    }
}
