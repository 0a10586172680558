package io.kvorum.etcdctl.command;

import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.Session;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** The command {@code completion}: prints a shell completion script. The bash script also works for zsh. */
@Command(
        name = "completion",
        customSynopsis = "completion [bash|zsh]",
        description = "Generate the autocompletion script for the specified shell")
final class CompletionCommand extends Subcommand {
    CompletionCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        String shell = arguments().isEmpty() ? "" : argument(0);
        switch (shell) {
            case "bash", "zsh" ->
                session.out()
                        .println(AutoComplete.bash(
                                "etcdctl", CommandTree.everything(new RootCommand(session.environment()), session)));
            case "" ->
                HelpPage.print(CommandTree.everything(new RootCommand(session.environment()), session), session.out());
            default ->
                throw new Failure(
                        Failure.Code.BAD_FEATURE, "no completion for the shell \"" + shell + "\": bash or zsh");
        }
    }
}
