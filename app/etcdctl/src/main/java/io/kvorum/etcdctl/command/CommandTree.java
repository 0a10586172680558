package io.kvorum.etcdctl.command;

import io.grpc.StatusException;
import io.kvorum.etcdctl.command.auth.AuthDisableCommand;
import io.kvorum.etcdctl.command.auth.AuthEnableCommand;
import io.kvorum.etcdctl.command.auth.AuthStatusCommand;
import io.kvorum.etcdctl.command.auth.RoleAddCommand;
import io.kvorum.etcdctl.command.auth.RoleDeleteCommand;
import io.kvorum.etcdctl.command.auth.RoleGetCommand;
import io.kvorum.etcdctl.command.auth.RoleGrantPermissionCommand;
import io.kvorum.etcdctl.command.auth.RoleListCommand;
import io.kvorum.etcdctl.command.auth.RoleRevokePermissionCommand;
import io.kvorum.etcdctl.command.auth.UserAddCommand;
import io.kvorum.etcdctl.command.auth.UserDeleteCommand;
import io.kvorum.etcdctl.command.auth.UserGetCommand;
import io.kvorum.etcdctl.command.auth.UserGrantRoleCommand;
import io.kvorum.etcdctl.command.auth.UserListCommand;
import io.kvorum.etcdctl.command.auth.UserPasswdCommand;
import io.kvorum.etcdctl.command.auth.UserRevokeRoleCommand;
import io.kvorum.etcdctl.command.base.FlagErrors;
import io.kvorum.etcdctl.command.base.GoFlagSyntax;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.command.kv.CompactionCommand;
import io.kvorum.etcdctl.command.kv.DelCommand;
import io.kvorum.etcdctl.command.kv.GetCommand;
import io.kvorum.etcdctl.command.kv.PutCommand;
import io.kvorum.etcdctl.command.kv.TxnCommand;
import io.kvorum.etcdctl.command.lease.ElectCommand;
import io.kvorum.etcdctl.command.lease.LeaseGrantCommand;
import io.kvorum.etcdctl.command.lease.LeaseKeepAliveCommand;
import io.kvorum.etcdctl.command.lease.LeaseListCommand;
import io.kvorum.etcdctl.command.lease.LeaseRevokeCommand;
import io.kvorum.etcdctl.command.lease.LeaseTimetoliveCommand;
import io.kvorum.etcdctl.command.lease.LockCommand;
import io.kvorum.etcdctl.command.maintenance.AlarmDisarmCommand;
import io.kvorum.etcdctl.command.maintenance.AlarmListCommand;
import io.kvorum.etcdctl.command.maintenance.CheckPerfCommand;
import io.kvorum.etcdctl.command.maintenance.DefragCommand;
import io.kvorum.etcdctl.command.maintenance.EndpointHashkvCommand;
import io.kvorum.etcdctl.command.maintenance.EndpointHealthCommand;
import io.kvorum.etcdctl.command.maintenance.EndpointStatusCommand;
import io.kvorum.etcdctl.command.maintenance.SnapshotRestoreCommand;
import io.kvorum.etcdctl.command.maintenance.SnapshotSaveCommand;
import io.kvorum.etcdctl.command.maintenance.SnapshotStatusCommand;
import io.kvorum.etcdctl.command.member.MemberAddCommand;
import io.kvorum.etcdctl.command.member.MemberListCommand;
import io.kvorum.etcdctl.command.member.MemberPromoteCommand;
import io.kvorum.etcdctl.command.member.MemberRemoveCommand;
import io.kvorum.etcdctl.command.member.MemberUpdateCommand;
import io.kvorum.etcdctl.command.member.MoveLeaderCommand;
import io.kvorum.etcdctl.command.watch.WatchCommand;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.Session;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** All commands by name. To start quickly, a run builds only the commands whose names occur in its arguments. */
public final class CommandTree {
    private static final List<String> WITH_ALL = List.of("help", "completion", "--help", "-h");

    private CommandTree() {}

    /** Parses the arguments and runs the command they name. */
    public static int run(
            List<String> arguments, Map<String, String> environment, InputStream in, PrintStream out, PrintStream err)
            throws StatusException, InterruptedException {
        RootCommand root = new RootCommand(environment);
        try (Session session = new Session(root, environment, in, out, err, arguments)) {
            boolean all = arguments.stream().anyMatch(WITH_ALL::contains);
            CommandLine line = build(root, session, name -> all || arguments.contains(name));
            CommandLine leaf = parse(line, arguments, err);
            if (leaf.isUsageHelpRequested() || !(leaf.getCommand() instanceof Subcommand act)) {
                HelpPage.print(leaf.getParent() == null ? everything(root, session) : leaf, out);
                return 0;
            }
            act.act();
            return 0;
        }
    }

    /** Returns the full command tree, for help and completion. */
    static CommandLine everything(RootCommand root, Session session) {
        return build(root, session, name -> true);
    }

    private static CommandLine parse(CommandLine line, List<String> arguments, PrintStream err) {
        try {
            ParseResult result = line.parseArgs(arguments.toArray(String[]::new));
            while (result.hasSubcommand()) {
                result = result.subcommand();
            }
            return result.commandSpec().commandLine();
        } catch (ParameterException e) {
            String text = FlagErrors.text(e);
            if (text.startsWith("unknown command")) {
                err.println("Error: " + text);
                err.println("Run 'etcdctl --help' for usage.");
            } else {
                err.println("Error: " + text);
                HelpPage.print(e.getCommandLine(), err);
            }
            throw Failure.error(text);
        }
    }

    private static CommandLine build(RootCommand root, Session session, Predicate<String> wanted) {
        CommandLine line = new CommandLine(root);
        single().forEach((name, maker) -> {
            if (wanted.test(name)) {
                line.addSubcommand(name, maker.apply(session));
            }
        });
        for (CommandGroup group : CommandGroup.values()) {
            if (wanted.test(group.label())) {
                CommandLine under = new CommandLine(group.command());
                members(group).forEach((name, maker) -> {
                    CommandLine act = new CommandLine(maker.apply(session));
                    // the command is rejected before its flags are validated
                    boolean rejects = group == CommandGroup.SNAPSHOT && name.equals("restore");
                    under.addSubcommand(name, act.setUnmatchedArgumentsAllowed(rejects));
                });
                line.addSubcommand(group.label(), under);
            }
        }
        return GoFlagSyntax.applyTo(line);
    }

    private static Map<String, Function<Session, Subcommand>> single() {
        Map<String, Function<Session, Subcommand>> acts = new LinkedHashMap<>();
        acts.put("get", GetCommand::new);
        acts.put("put", PutCommand::new);
        acts.put("del", DelCommand::new);
        acts.put("txn", TxnCommand::new);
        acts.put("compaction", CompactionCommand::new);
        acts.put("watch", WatchCommand::new);
        acts.put("defrag", DefragCommand::new);
        acts.put("move-leader", MoveLeaderCommand::new);
        acts.put("lock", LockCommand::new);
        acts.put("elect", ElectCommand::new);
        acts.put("version", VersionCommand::new);
        acts.put("help", HelpCommand::new);
        acts.put("completion", CompletionCommand::new);
        return acts;
    }

    private static Map<String, Function<Session, Subcommand>> members(CommandGroup group) {
        Map<String, Function<Session, Subcommand>> acts = new LinkedHashMap<>();
        switch (group) {
            case ALARM -> {
                acts.put("disarm", AlarmDisarmCommand::new);
                acts.put("list", AlarmListCommand::new);
            }
            case AUTH -> {
                acts.put("disable", AuthDisableCommand::new);
                acts.put("enable", AuthEnableCommand::new);
                acts.put("status", AuthStatusCommand::new);
            }
            case CHECK -> acts.put("perf", CheckPerfCommand::new);
            case ENDPOINT -> {
                acts.put("hashkv", EndpointHashkvCommand::new);
                acts.put("health", EndpointHealthCommand::new);
                acts.put("status", EndpointStatusCommand::new);
            }
            case LEASE -> {
                acts.put("grant", LeaseGrantCommand::new);
                acts.put("keep-alive", LeaseKeepAliveCommand::new);
                acts.put("list", LeaseListCommand::new);
                acts.put("revoke", LeaseRevokeCommand::new);
                acts.put("timetolive", LeaseTimetoliveCommand::new);
            }
            case MEMBER -> {
                acts.put("add", MemberAddCommand::new);
                acts.put("list", MemberListCommand::new);
                acts.put("promote", MemberPromoteCommand::new);
                acts.put("remove", MemberRemoveCommand::new);
                acts.put("update", MemberUpdateCommand::new);
            }
            case ROLE -> {
                acts.put("add", RoleAddCommand::new);
                acts.put("delete", RoleDeleteCommand::new);
                acts.put("get", RoleGetCommand::new);
                acts.put("grant-permission", RoleGrantPermissionCommand::new);
                acts.put("list", RoleListCommand::new);
                acts.put("revoke-permission", RoleRevokePermissionCommand::new);
            }
            case SNAPSHOT -> {
                acts.put("restore", SnapshotRestoreCommand::new);
                acts.put("save", SnapshotSaveCommand::new);
                acts.put("status", SnapshotStatusCommand::new);
            }
            case USER -> {
                acts.put("add", UserAddCommand::new);
                acts.put("delete", UserDeleteCommand::new);
                acts.put("get", UserGetCommand::new);
                acts.put("grant-role", UserGrantRoleCommand::new);
                acts.put("list", UserListCommand::new);
                acts.put("passwd", UserPasswdCommand::new);
                acts.put("revoke-role", UserRevokeRoleCommand::new);
            }
        }
        return acts;
    }
}
